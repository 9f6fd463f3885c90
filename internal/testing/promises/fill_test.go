//go:build integration && released

package promises

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// filler fills a store. Its first error ends the test.
type filler struct {
	*client.Client
	t *testing.T
}

func (f *filler) must(_ any, err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// fill gives a new store something of every kind, and in the end users, after whom
// it asks for tokens.
func fill(t *testing.T, db *client.Client) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	for i := range 15 {
		w := firn.To(fmt.Sprint("order-", i%5), firn.Any, firn.Draft{Type: "Placed", Schema: 1, Data: []byte(`{"cust":"größer","n":1e2}`), Metadata: []byte(`{"by":"release"}`)})
		if i%5 == 1 {
			w.Drafts = append(w.Drafts, firn.Draft{Type: "Noted", ContentType: "text/plain", Data: []byte("note"), CorrelationID: "c-1", CausationID: "c-0", Occurred: time.Unix(1, 0)})
		}
		f.must(f.Append(ctx, w))
	}
	f.must(f.Define(ctx, firn.FoldDefinition, "cart", []byte("fold: cart\ncategory: order\non: {\"*\": merge}\n"), firn.None))
	f.must(f.Define(ctx, firn.FoldDefinition, "cart", []byte("fold: cart\ncategory: order\ninitial: {events: 0}\non: {Placed: \".events += 1 | .customer = $event.data.customer\"}\n"), firn.At(1)))
	f.must(f.Define(ctx, firn.UpcasterDefinition, "shape", []byte("upcaster: shape\ncategory: order\nsteps: [{type: Placed, from: 1, to: 2, rename: {/cust: /customer}}]\n"), firn.None))
	f.must(f.Define(ctx, firn.SchemaDefinition, "invoice.Billed.1", []byte(`{"category":"invoice","type":"Billed","version":1,"schema":{"properties":{"total":{"type":"number"}}}}`), firn.None))
	f.must(f.Append(ctx, firn.To("invoice-1", firn.None, firn.Draft{Type: "Billed", Schema: 1, Data: []byte(`{"total":10.10}`)}), firn.To("plain", firn.None, firn.Draft{Type: "T"}), firn.Check("order-0", firn.Exists)))

	f.must(f.Change(ctx, "order-1", firn.Any, firn.Truncate{Before: 2}))
	f.must(f.Change(ctx, "order-2", firn.Any, firn.Limits{MaxCount: 2, MaxAge: 200 * 365 * 24 * time.Hour}))
	f.must(f.Change(ctx, "order-2", firn.Any, firn.Metadata{Data: []byte(`{"owner":"release"}`)}))
	f.must(f.Change(ctx, "order-3", firn.Any, firn.Delete{}))
	f.must(f.Change(ctx, "order-4", firn.Any, firn.Tombstone{}))
	f.must(f.Change(ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "log", MaxCount: 3}))
	for range 5 {
		f.must(f.Append(ctx, firn.To("log-1", firn.Any, firn.Draft{Type: "Logged"})))
	}

	f.must(f.CreateGroup(ctx, firn.Group{Name: "mail", Category: "order"}))
	f.must(f.CreateGroup(ctx, firn.Group{Name: "audit", All: true, Types: []string{"Billed"}, Unordered: true}))
	f.must(f.CreateGroup(ctx, firn.Group{Name: "gone", Stream: "plain"}))
	f.must(f.DeleteGroup(ctx, "gone"))
	f.settle(firn.Ack, firn.Park, firn.RetryLater)
	f.saveSnapshot(1)
	f.must(f.Scavenge(ctx, firn.NewID(), nil))

	admin, reader := firn.TokenHash(adminToken), firn.TokenHash(firn.NewToken())
	change := firn.UserChange{Role: firn.RoleAdmin, Token: &admin}
	f.must(f.Define(ctx, firn.UserDefinition, "admin", change.Source(), firn.None))
	f.Client = servertest.Dial(t, f.Connected()[0].Address, client.Options{Token: adminToken})
	change = firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"order-"}, Token: &reader}
	f.must(f.Define(ctx, firn.UserDefinition, "reader", change.Source(), firn.None))
}

// fillMore changes a store by most sorts of command. After a start, only the Raft
// log has them.
func fillMore(t *testing.T, db *client.Client) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	f.must(f.Append(ctx, firn.To("order-3", firn.Any, firn.Draft{Type: "Placed", Schema: 2, Data: []byte(`{"customer":"ann"}`)}),
		firn.To("late-1", firn.Any, firn.Draft{Type: "Late"}), firn.To("order-3", firn.Any, firn.Draft{Type: "Late"})))
	_, last, err := f.Head(ctx, firn.Consistency{})
	f.must(nil, err)
	f.must(f.AppendAt(ctx, last, firn.To("late-2", firn.Any, firn.Draft{Type: "Moved"})))
	f.must(f.Change(ctx, "late-1", firn.Exists, firn.Delete{}))
	f.must(f.Define(ctx, firn.FoldDefinition, "late", []byte("fold: late\ncategory: late\non: {\"*\": merge}\n"), firn.Any))
	f.settle(firn.Ack)
	f.saveSnapshot(2)
}

// settle answers the next deliveries of the group mail.
func (f *filler) settle(outcomes ...firn.Outcome) {
	f.t.Helper()
	c, err := f.Consume(f.t.Context(), "mail", 1)
	f.must(nil, err)
	defer c.Close()
	for d, err := range c.Deliveries(f.t.Context()) {
		f.must(nil, err)
		f.must(nil, c.Settle(f.t.Context(), firn.Settlement{Token: d.Token, Outcome: outcomes[0], Reason: "no stock", Delay: time.Minute}))
		if outcomes = outcomes[1:]; len(outcomes) == 0 {
			return
		}
	}
}

func (f *filler) saveSnapshot(revision firn.Revision) {
	f.t.Helper()
	loaded, err := f.Load(f.t.Context(), firn.LoadQuery{Stream: "order-0", Fold: keptFold, Version: keptVersion})
	f.must(nil, err)
	f.must(nil, f.SaveSnapshot(f.t.Context(), firn.Snapshot{Stream: "order-0", Fold: keptFold, Version: loaded.Version, Revision: revision, State: fmt.Appendf(nil, `{"n":%d}`, revision)}))
}
