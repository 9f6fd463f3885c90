//go:build integration

package servertest_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// customer is a person with a secret in every kind of place.
type customer struct {
	t      *testing.T
	db     *client.Client
	secret map[string]string // by where it is
	hashes [][]byte          // digests of the records with secrets
	stored firn.Position     // at which nothing was deleted or erased yet
}

func (p *customer) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *customer) hide(where string) string {
	p.secret[where] = rand.Text() // tables are compressed, but not what is random
	return p.secret[where]
}

func (p *customer) order(where string) firn.Draft {
	return firn.Draft{
		Type: "Placed", Data: fmt.Appendf(nil, `{"customer":78,"name":%q,"cents":5}`, p.hide(where)),
		Metadata: fmt.Appendf(nil, `{"ip":%q}`, p.hide(where+", metadata")), Tags: []string{"mail:" + p.hide(where+", tag")},
	}
}

// newCustomer stores the person 78. The order 3 is another person's, and is deleted.
func newCustomer(t *testing.T, db *client.Client) *customer {
	p, ctx := &customer{t: t, db: db, secret: map[string]string{}}, t.Context()
	_, err := db.Define(ctx, firn.ViewDefinition, "orders", []byte("view: orders\ncategory: order\non: {Placed: .name = $event.data.name}\ncolumns: {name: text}"), firn.None)
	p.check(err)
	_, err = db.CreateGroup(ctx, firn.Group{Name: "billing", Stream: "order-1"})
	p.check(err)
	done, err := db.Append(ctx,
		firn.To("order-1", firn.None, p.order("an order")),
		firn.To("order-2", firn.None, p.order("a deleted order")),
		firn.To("order-3", firn.None, firn.Draft{Type: "Placed", Data: []byte(`{"customer":79,"name":"Bo"}`)}),
		firn.To("person-78", firn.None, firn.Draft{Type: "Noted", ContentType: "text/plain", Data: []byte(p.hide("a stream")), CorrelationID: p.hide("a correlation id")}),
		firn.ScheduleIn("renewal", time.Hour, firn.To("order-4", firn.Any, p.order("a schedule"))),
		firn.ScheduleIn("birthday", time.Hour, firn.To("person-78", firn.Any, firn.Draft{Type: "Greeted", Data: fmt.Appendf(nil, "%q", p.hide("a stream's schedule"))})),
	)
	p.check(err)
	_, err = db.Append(ctx, firn.ScheduleIn("unverified", time.Hour, firn.To("reminder-1", firn.Any, firn.Draft{Type: "Reminded"}),
		firn.Unless(firn.Match{{Types: []string{"Verified"}, Tags: []string{"mail:" + p.secret["an order, tag"]}}})))
	p.check(err)
	p.stored = done.Position
	for e, err := range db.Read(ctx, firn.Query{All: true}) {
		if p.check(err); e.Stream != "order-3" {
			digest := record.DigestOf(record.EncodeDraft(&e))
			p.hashes = append(p.hashes, digest[:])
		}
	}
	p.check(db.SaveSnapshot(ctx, firn.Snapshot{Stream: "order-1", Fold: "own", Version: firn.FoldVersion{1}, State: []byte(p.hide("a snapshot"))}))
	consumer, err := db.Consume(ctx, "billing", 1)
	p.check(err)
	defer consumer.Close()
	for d, err := range consumer.Deliveries(ctx) {
		p.check(err)
		p.check(consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: p.hide("a reason")}))
		break
	}
	for _, stream := range []string{"order-2", "order-3"} {
		_, err = db.Change(ctx, stream, firn.Exists, firn.Delete{})
		p.check(err)
	}
	// The rules come after the events, as they do in a real store.
	_, err = db.Define(ctx, firn.UpcasterDefinition, "personal", []byte(`upcaster: personal
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/name: ""}, metadata: {/ip: null}, tags: [mail]}]`), firn.None)
	p.check(err)
	return p
}

// found returns where the secrets were of which a text has a part.
func (p *customer) found(text []byte) (where []string) {
	for place, secret := range p.secret {
		if testenv.HasRemnant(text, secret) {
			where = append(where, place)
		}
	}
	return where
}

// answers returns what a node says when it is asked in many ways.
func (p *customer) answers() []byte {
	ctx, db, past := p.t.Context(), p.db, firn.PositionPoint(p.stored)
	var all []byte
	add := func(answer any, err error) {
		p.check(err)
		all = fmt.Appendf(all, "%s\n", answer)
	}
	for _, q := range []firn.Query{{All: true, System: true}, {All: true, Bound: past}, {All: true, Raw: true, Backwards: true}, {Stream: "order-2", Bound: past}} {
		for e, err := range db.Read(ctx, q) {
			add(e, err)
		}
	}
	add(db.State(ctx, firn.StateQuery{Stream: "order-1", Fold: firn.MergeFold}))
	add(db.SQL(ctx, firn.SQLQuery{SQL: "SELECT name FROM orders_history UNION ALL SELECT data FROM events"}))
	loaded, err := db.Load(ctx, firn.LoadQuery{Stream: "order-1", Fold: "own", Version: firn.FoldVersion{1}})
	add(loaded.Snapshot, err)
	for e, err := range loaded.Events {
		add(e, err)
	}
	for _, key := range []string{"renewal", "birthday", "unverified"} {
		s, err := db.Schedule(ctx, key)
		add(s, err)
		for _, w := range s.Writes {
			add(w.Condition, nil)
		}
	}
	for parked, err := range db.Parked(ctx, "billing") {
		add(parked, err)
	}
	return all
}

// inFiles returns what the files of a node hold, as they are and decoded. The node must be stopped.
func (p *customer) inFiles(dir string) (where []string) {
	for place, secret := range p.secret {
		if inFiles(p.t, dir, secret) {
			where = append(where, place)
		}
	}
	for _, hash := range p.hashes {
		if inFiles(p.t, dir, string(slices.Concat(hash, hash))) {
			where = append(where, "a digest")
		}
	}
	p.check(server.DumpDir(p.t.Context(), dir, server.DumpOptions{Engine: true, Raft: true, PayloadMax: 1 << 20}, func(l *dump.Line) error {
		where = append(where, p.found(l.AppendText(nil))...)
		return nil
	}))
	return where
}

func (p *customer) erase(r firn.EraseRequest) firn.Erasure {
	p.t.Helper()
	e, err := p.db.Erase(p.t.Context(), r)
	p.check(err)
	return e
}

// awaitPurged waits until all nodes have confirmed all erasures.
func (p *customer) awaitPurged() {
	p.t.Helper()
	for end, waiting := time.Now().Add(2*time.Minute), true; waiting; time.Sleep(50 * time.Millisecond) {
		waiting = false
		for e, err := range p.db.Erasures(p.t.Context(), firn.Consistency{}) {
			p.check(err)
			if waiting = waiting || !e.Purged(); waiting && time.Now().After(end) {
				p.t.Fatalf("not purged: %+v", e)
			}
		}
	}
}

// TestErase erases a person while a node is down. No answer has the values from then on. The purge
// names that node, which cleans its files by itself when it returns.
func TestErase(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testErase)
}

func testErase(t *testing.T) {
	c := servertest.Start(t, 3)
	db := c.Dial()
	p := newCustomer(t, db)
	if shown := p.found(p.answers()); len(shown) != len(p.secret) {
		t.Fatalf("of %d secrets, the answers had only %q", len(p.secret), shown)
	}
	down := (c.AwaitLeader() + 1) % 3
	awaitApplied(t, db, c.Address(down))
	c.Stop(down)

	if e := p.erase(firn.EraseRequest{Subject: "customer:78"}); e.Events != 2 || e.Schedules != 2 || e.Purged() {
		t.Errorf("the subject: %+v", e)
	}
	if e := p.erase(firn.EraseRequest{Stream: "person-78"}); e.Events != 1 || e.Schedules != 1 {
		t.Errorf("the stream: %+v", e)
	}
	unchanged := func(when string) {
		t.Helper()
		answers := p.answers()
		if shown := p.found(answers); shown != nil {
			t.Errorf("%s the answers have the secrets of %q", when, shown)
		}
		if !strings.Contains(string(answers), `"name":"Bo"`) || !strings.Contains(string(answers), `{"customer":78,"name":"","cents":5}`) {
			t.Errorf("%s the other fields, or the past of another deleted stream, are lost:\n%s", when, answers)
		}
	}
	unchanged("before the purge")
	for key, want := range map[string]firn.ScheduleState{"renewal": firn.SchedulePending, "birthday": firn.ScheduleCancelled} {
		if s, err := db.Schedule(t.Context(), key); err != nil || s.State != want {
			t.Errorf("the schedule %s: %v, %v", key, s.State, err)
		}
	}

	e := p.erase(firn.EraseRequest{Stream: "person-78", Purge: true})
	for i, n := range e.Nodes {
		if n.Purged.IsZero() != (i == down) || !e.Repeated {
			t.Errorf("node %d is down: %+v", down, e)
		}
	}
	if held := p.inFiles(c.Dir(down)); !slices.Contains(held, "a digest") || !slices.Contains(held, "an order") {
		t.Fatalf("the search finds only %q on the node that is down", held)
	}
	c.Run(down)
	p.awaitPurged()
	unchanged("after the purge")
	servertest.Agree(t, db, c.Address(0), c.Address(1), c.Address(2))
	for i := range 3 {
		c.Stop(i)
		if held := p.inFiles(c.Dir(i)); held != nil {
			t.Errorf("the files of node %d hold the secrets of %q", i, held)
		}
	}
}

func TestErasedFilesAreCleanedUnasked(t *testing.T) {
	t.Parallel()
	c := servertest.StartWith(t, 1, func(_ int, config *server.Config) { config.PurgeWithin = time.Second })
	p := newCustomer(t, c.Dial())
	p.erase(firn.EraseRequest{Subject: "customer:78"})
	p.erase(firn.EraseRequest{Stream: "person-78"})
	p.awaitPurged()
	c.Stop(0)
	if held := p.inFiles(c.Dir(0)); held != nil {
		t.Errorf("the files hold the secrets of %q", held)
	}
}
