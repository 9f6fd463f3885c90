//go:build integration

package servertest_test

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestReadOnlyClient(t *testing.T) {
	t.Parallel()
	cluster, ctx := servertest.Start(t, 1), t.Context()
	writer, reader := cluster.Dial(), servertest.Dial(t, cluster.Address(0), client.Options{ReadOnly: true})
	write := firn.To("a-1", firn.Any, firn.Draft{Type: "A"})
	if _, err := writer.Deploy(ctx, firn.Deployment{Groups: []firn.Group{{Name: "g", Category: "a"}}}); err != nil {
		t.Fatal(err)
	}
	appended, err := writer.Append(ctx, write)
	if err != nil {
		t.Fatal(err)
	}
	for dryRun, want := range map[bool]error{true: nil, false: firn.ErrForbidden} {
		for name, err := range map[string]error{
			"Deploy":    errorOf(reader.Deploy(ctx, firn.Deployment{Groups: []firn.Group{{Name: "h", Category: "a"}}, DryRun: dryRun})),
			"Rewind":    errorOf(reader.Rewind(ctx, "g", firn.PositionPoint(1), dryRun)),
			"Redeliver": errorOf(reader.Redeliver(ctx, "g", firn.Redelivery{Streams: []string{"a-1"}, DryRun: dryRun})),
		} {
			if !errors.Is(err, want) {
				t.Errorf("%s, dry run %v: %v", name, dryRun, err)
			}
		}
	}
	if _, err := reader.Append(ctx, write); !errors.Is(err, firn.ErrForbidden) {
		t.Errorf("Append: %v", err)
	}
	if head, _, err := reader.Head(ctx, firn.Consistency{}); err != nil || head != appended.Position {
		t.Errorf("the head is %d, want %d: %v", head, appended.Position, err)
	}
}
