//go:build integration

package servertest_test

import (
	"fmt"
	"iter"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

// Each event is appended right after a change, so a coordinator that is late with the new filter would pass it.
func TestAChangedFilterKeepsTheProgress(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testAChangedFilterKeepsTheProgress)
}

func testAChangedFilterKeepsTheProgress(t *testing.T) {
	ctx, c := t.Context(), servertest.Start(t, 3)
	db := c.Dial()
	g := firn.Group{Name: "g", Category: "order", Types: []string{"T0"}}
	succeeds(db.CreateGroup(ctx, g))(t)
	consumer := succeeds(db.Consume(ctx, g.Name, 10))(t)
	defer consumer.Close()
	next, stop := iter.Pull2(consumer.Deliveries(ctx))
	defer stop()
	take := func() firn.Delivery {
		d, err, _ := next()
		return succeeds(d, err)(t)
	}
	for round := 1; round <= 20; round++ {
		typ := fmt.Sprint("T", round)
		g.Types = []string{typ}
		succeeds(db.UpdateGroupFilter(ctx, g))(t)
		succeeds(db.Append(ctx, firn.To("order-1", firn.Any, firn.Draft{Type: "T0"}, firn.Draft{Type: typ})))(t)
		d := take()
		if d.Event.Type != typ {
			t.Fatalf("the filter selects %s, and %s was delivered", typ, d.Event.Type)
		}
		if err := consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.Ack}); err != nil {
			t.Fatal(err)
		}
	}
	g.Types = nil
	_, err := db.UpdateGroup(ctx, g)
	wantKind(t, "UpdateGroup with another filter", err, firn.ErrInvalid)
	succeeds(db.UpdateGroupFilter(ctx, g))(t)
	last := succeeds(db.Append(ctx, firn.To("order-1", firn.Any, firn.Draft{Type: "T0"})))(t)
	if p := take().Event.Position; p != last.Position {
		t.Errorf("the wider group has gone back to position %d; the new event is at %d", p, last.Position)
	}
}

func TestAConsumerEndsWhenItsGroupFollowsMoreThanItMay(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Addresses, defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	worker := as(t, c.Addresses, userWith(t, boss, "worker", `{"allow":["consume:order-"]}`))
	succeeds(worker.CreateGroup(ctx, firn.Group{Name: "g", Category: "order"}))(t)
	consumer := succeeds(worker.Consume(ctx, "g", 10))(t)
	defer consumer.Close()
	wider := firn.Group{Name: "g", All: true}
	_, err := worker.UpdateGroupFilter(ctx, wider)
	wantKind(t, "widening one's own group", err, firn.ErrForbidden)
	succeeds(boss.UpdateGroupFilter(ctx, wider))(t)
	put(t, boss, "secret-1")
	for d, err := range consumer.Deliveries(ctx) {
		if err == nil {
			t.Fatalf("the worker has got an event of %s", d.Event.Stream)
		}
	}
}

func TestTwoPatchesOfAGroupAtOnce(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 1)
	db := c.Dial()
	succeeds(db.CreateGroup(t.Context(), firn.Group{Name: "g", All: true}))(t)
	d := &doing{ctx: t.Context(), http: "http://" + c.HTTP(0), t: t}
	for round := range 10 {
		var patches sync.WaitGroup
		for _, part := range []string{"types", "stream_prefixes"} {
			patches.Go(func() {
				if _, err := d.get("PATCH", "/v1/groups/g", "", fmt.Sprintf(`{%q:["x%d"]}`, part, round)); err != nil {
					t.Error(err)
				}
			})
		}
		patches.Wait()
		g := succeeds(db.GroupInfo(t.Context(), "g"))(t).Group
		if got, want := fmt.Sprint(g.Types, g.StreamPrefixes), fmt.Sprintf("[x%d] [x%[1]d]", round); got != want {
			t.Fatalf("the filter is %s, want %s", got, want)
		}
	}
}

func TestPausingKeepsWhatAGroupHasPassedSinceARewind(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		ctx, db := t.Context(), servertest.Start(t, 1).Dial()
		succeeds(db.CreateGroup(ctx, firn.Group{Name: "g", Category: "order", Types: []string{"A"}}))(t)
		unselected := firn.To("order-1", firn.Any, firn.Draft{Type: "B"})
		first := succeeds(db.Append(ctx, unselected))(t)
		succeeds(db.Rewind(ctx, "g", firn.PositionPoint(first.Position), false))(t)
		last := succeeds(db.Append(ctx, firn.To("order-2", firn.Any, firn.Draft{Type: "B"})))(t)
		succeeds(db.PauseGroup(ctx, "g"))(t)
		if passed := succeeds(db.GroupInfo(ctx, "g"))(t).Passed; passed < last.Position {
			t.Errorf("the group is back at %d; it had passed %d", passed, last.Position)
		}
	})
}

func TestPausingKeepsTheRewindBeforeIt(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		ctx, db := t.Context(), servertest.Start(t, 1).Dial()
		succeeds(db.CreateGroup(ctx, firn.Group{Name: "g", Category: "order", Types: []string{"A"}}))(t)
		succeeds(db.Append(ctx, firn.To("order-1", firn.Any, firn.Draft{Type: "B"}, firn.Draft{Type: "B"})))(t)
		rewound := succeeds(db.Rewind(ctx, "g", firn.PositionPoint(1), false))(t)
		succeeds(db.PauseGroup(ctx, "g"))(t)
		if passed := succeeds(db.GroupInfo(ctx, "g"))(t).Passed; passed != rewound.To {
			t.Errorf("the group is at %d; it was rewound to %d", passed, rewound.To)
		}
	})
}
