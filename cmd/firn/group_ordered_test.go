//go:build integration

package main

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

func TestMakingAGroupOrderedNotesReplays(t *testing.T) {
	t.Parallel()
	ctx, o := t.Context(), startNodes(t, 1)
	db, err := client.Dial(ctx, o.addr, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for _, group := range []string{"quiet", "busy"} {
		o.want(exitDone, "", "group", "create", group, "--category", "order", "--unordered", "--lease", "10m")
	}
	if _, err := db.Append(ctx, firn.To("order-1", firn.Any, firn.Draft{Type: "Placed"}, firn.Draft{Type: "Paid"})); err != nil {
		t.Fatal(err)
	}
	consumer, err := db.Consume(ctx, "busy", 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = consumer.Close() })
	for d, err := range consumer.Deliveries(ctx) {
		if err != nil {
			t.Fatal(err)
		}
		if d.Event.Type == "Paid" {
			if err := consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.Ack}); err != nil {
				t.Fatal(err)
			}
			break
		}
	}
	for group, want := range map[string]bool{"quiet": false, "busy": true} {
		if r := o.run("", "group", "update", group, "--unordered=false", "--yes"); strings.Contains(r.err, "come again, as replays") != want {
			t.Errorf("%s: %s", group, r.err)
		}
	}
}
