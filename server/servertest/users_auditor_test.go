//go:build integration

package servertest_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestOnlyAnAuditorsReadsOfSystemStreamsAreAudited(t *testing.T) {
	t.Parallel()
	c, ctx := servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.Audit = true }), t.Context()
	put(t, c.Dial(), "order-1")
	boss := as(t, c.Addresses, defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	auditor := as(t, c.Addresses, userWith(t, boss, "auditor", `{"allow":["read","backup"]}`))
	var failed error
	for _, q := range []firn.Query{{Stream: "order-1"}, {Stream: firn.DefinitionsStream}} {
		for _, err := range auditor.Read(ctx, q) {
			failed = errors.Join(failed, err)
		}
	}
	for _, err := range auditor.Streams(ctx, firn.StreamQuery{System: true}) {
		failed = errors.Join(failed, err)
	}
	if failed != nil {
		t.Fatal(failed)
	}
	var reads []string
	for m, err := range boss.Subscribe(ctx, firn.Query{Stream: firn.AuditStream, Types: []string{"Read"}}) {
		if err != nil {
			t.Fatal(err)
		}
		var entry struct{ User, Detail string }
		if m.Mark == nil && json.Unmarshal(m.Event.Data, &entry) == nil && entry.User == "auditor" {
			reads = append(reads, entry.Detail)
		}
		if len(reads) == 2 {
			break
		}
	}
	if slices.Sort(reads); !slices.Equal(reads, []string{"names of streams (all)", "stream $definitions"}) {
		t.Errorf("audited: %q", reads)
	}
}
