//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// keepSubscribed sends the positions of a query's events, and resumes when new permissions or tag
// rules end the subscription.
func keepSubscribed(ctx context.Context, t *testing.T, db *client.Client, q firn.Query, positions chan<- firn.Position) {
	defer close(positions)
	for ctx.Err() == nil {
		for m, err := range db.Subscribe(ctx, q) {
			switch {
			case ctx.Err() != nil, errors.Is(err, firn.ErrForbidden), errors.Is(err, firn.ErrUnauthenticated), errors.Is(err, firn.ErrUnavailable):
			case err != nil:
				t.Errorf("%+v: %v", q, err)
				return
			case m.Mark != nil:
				q.From = firn.PositionPoint(m.Mark.At + 1)
			default:
				q.From = firn.PositionPoint(m.Event.Position + 1)
				positions <- m.Event.Position
			}
		}
	}
}

// Each round makes a change, and appends an event that the subscribers select only because of it.
// Other appends move the head meanwhile.
func TestSubscribersRaceWithDefinitions(t *testing.T) {
	t.Parallel()
	const rounds = 9
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	c := servertest.Start(t, 3)
	admin := as(t, c.Addresses, defineUser(t, c.Dial(), "root", firn.RoleAdmin))
	team := as(t, c.Addresses, userWith(t, admin, "team", `{"allow":["all:order-0-"]}`))
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	running.Go(func() {
		for ctx.Err() == nil {
			_, _ = admin.Append(ctx, firn.To("other-1", firn.Any, draft()))
			time.Sleep(time.Millisecond)
		}
	})
	inRoom := firn.Query{Match: firn.Match{{Tags: []string{"room:1"}}}}
	queries := []firn.Query{
		inRoom, {Category: "order"}, {All: true, Types: []string{"Paid"}}, {All: true, TypePrefixes: []string{"Pa"}},
		{Match: firn.Match{{Types: []string{"Paid"}}}},
	}
	var received []chan firn.Position
	for _, q := range queries {
		for _, db := range []*client.Client{admin, team} {
			positions := make(chan firn.Position, rounds)
			received = append(received, positions)
			running.Go(func() { keepSubscribed(ctx, t, db, q, positions) })
		}
	}

	stream, event := "order-0-a", firn.Draft{Type: "Paid", Tags: []string{"room:1"}}
	for _, n := range random.Perm(rounds) {
		define := func(body string) {
			source := fmt.Appendf(nil, "{upcaster: orders, category: order, %s}", body)
			succeeds(admin.Define(ctx, firn.UpcasterDefinition, "orders", source, firn.Any))(t)
		}
		switch n % 3 {
		case 0:
			event = firn.Draft{Type: fmt.Sprint("Old", n), Tags: []string{"room:1"}}
			define(fmt.Sprintf("steps: [{type: %s, from: 1, to: 1, renameType: Paid}]", event.Type))
		case 1:
			event = firn.Draft{Type: "Paid", Data: fmt.Appendf(nil, `{"room%d":1}`, n)}
			define(fmt.Sprintf("tags: [{type: Paid, key: room, value: /room%d}]", n))
		default:
			stream = fmt.Sprintf("order-%d-a", n)
			changeUser(t, admin, "team", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.StreamRights, Prefix: stream}}})
		}
		time.Sleep(time.Duration(random.IntN(3)) * time.Millisecond)
		want := succeeds(admin.Append(ctx, firn.To(stream, firn.Any, event)))(t).Writes[0].LastPosition
		for i, positions := range received {
			if got := <-positions; got != want {
				t.Fatalf("after change %d, subscriber %d (%+v) got position %d, want %d", n, i, queries[i/2], got, want)
			}
		}
	}
}

// On an empty store, no mark gives the subscription a position to start again from.
func TestSubscriberFromTheEndOfAnEmptyStoreGetsRenamedEvents(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 1)
	db := c.Dial()
	appended := false
	var want firn.Position
	for m, err := range c.Node(0).Store().Subscribe(t.Context(), firn.Query{All: true, Types: []string{"Paid"}, From: firn.EndPoint()}) {
		switch {
		case err != nil:
			t.Fatal(err)
		case !appended: // the subscription does not read meanwhile
			source := "{upcaster: orders, category: order, steps: [{type: Old, from: 1, to: 1, renameType: Paid}]}"
			succeeds(db.Define(t.Context(), firn.UpcasterDefinition, "orders", []byte(source), firn.Any))(t)
			want = succeeds(db.Append(t.Context(), firn.To("order-1", firn.Any, firn.Draft{Type: "Old"})))(t).Position
			appended = true
		case m.Mark == nil && m.Event.Position == want:
			return
		case m.Mark == nil || m.Mark.At >= want:
			t.Fatalf("got the mark %+v or the event %+v, want the event at %d", m.Mark, m.Event, want)
		}
	}
}

func TestSubscriberFromAFutureTimeKeepsItWhenUpcastersChange(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 1)
	db := c.Dial()
	paid := firn.Draft{Type: "Paid"}
	succeeds(db.Append(t.Context(), firn.To("order-1", firn.Any, paid)))(t)
	var last firn.Position
	q := firn.Query{All: true, Types: []string{"Paid"}, From: firn.MomentPoint(time.Now().Add(time.Hour))}
	for m, err := range c.Node(0).Store().Subscribe(t.Context(), q) {
		switch {
		case err != nil:
			t.Fatal(err)
		case m.Mark == nil:
			t.Fatalf("got the event at %d, which is before the subscription's start", m.Event.Position)
		case last == 0:
			source := "{upcaster: orders, category: order, steps: [{type: Old, from: 1, to: 1, renameType: Paid}]}"
			succeeds(db.Define(t.Context(), firn.UpcasterDefinition, "orders", []byte(source), firn.Any))(t)
			last = succeeds(db.Append(t.Context(), firn.To("order-1", firn.Any, paid)))(t).Position
		case m.Mark.At >= last:
			return
		}
	}
}

// A change of upcasters opens the subscription again, which must not start it anew.
func TestSubscriberKeepsItsBeginningWhenUpcastersChange(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 1)
	db := c.Dial()
	for _, stream := range []string{"order-1", "order-2"} {
		succeeds(db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Old"})))(t)
	}
	succeeds(db.Change(t.Context(), "order-1", firn.Any, firn.Delete{}))(t)
	changed := false
	for m, err := range c.Node(0).Store().Subscribe(t.Context(), firn.Query{All: true, Types: []string{"Paid"}}) {
		switch {
		case err != nil:
			t.Fatal(err)
		case !changed: // the subscription does not read meanwhile
			source := "{upcaster: orders, category: order, steps: [{type: Old, from: 1, to: 1, renameType: Paid}]}"
			succeeds(db.Define(t.Context(), firn.UpcasterDefinition, "orders", []byte(source), firn.Any))(t)
			succeeds(db.Change(t.Context(), "order-2", firn.Any, firn.Delete{}))(t)
			changed = true
		case m.Mark == nil && m.Event.Stream == "order-2":
			return
		case m.Mark == nil || m.Mark.Kind == firn.CaughtUp:
			t.Fatalf("got the mark %+v or the event %+v, want the event of order-2", m.Mark, m.Event)
		}
	}
}
