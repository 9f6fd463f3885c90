//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestAggregateKnowsThatItIsPartial(t *testing.T) {
	_, db := startOneNode(t)
	ctx, model := t.Context(), firn.Memory()
	kind := aggregate.Type[int]{Category: "s", Version: "1", Apply: func(n int, _ firn.Event) (int, error) { return n + 1, nil }}
	for i, step := range []struct {
		change  firn.Life
		appends int
		state   int
		partial bool
	}{
		{nil, 4, 4, false},
		{firn.Truncate{Before: 1}, 0, 3, true},
		{firn.Truncate{Before: 4}, 0, 0, true},
		{firn.Delete{}, 0, 0, false},
		{nil, 3, 3, false},
		{firn.Limits{MaxCount: 2}, 0, 2, true},
		{firn.Delete{}, 2, 2, false},
	} {
		for _, store := range []firn.Store{db, model} {
			if step.change != nil {
				if _, err := store.Change(ctx, "s-1", firn.Any, step.change); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := store.Append(ctx, firn.To("s-1", firn.Any, slices.Repeat([]firn.Draft{{Type: "T"}}, step.appends)...)); err != nil {
				t.Fatal(err)
			}
			if store == db && step.change == (firn.Delete{}) {
				if _, err := db.Scavenge(ctx, firn.NewID(), nil); err != nil {
					t.Fatal(err)
				}
			}
			for _, every := range []int{-1, 100} {
				a, err := aggregate.New(store, kind, aggregate.Options{SnapshotEvery: every}).Load(ctx, "1")
				if err != nil || a.State != step.state || a.Partial != step.partial {
					t.Errorf("step %d on %T, snapshots every %d: %+v, %v", i, store, every, a, err)
				}
			}
		}
	}
}

func TestAGroupParksWhatCannotBeUpcast(t *testing.T) {
	t.Parallel()
	db := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
	define := func(jq string) {
		source := "{upcaster: s, category: s, steps: [{type: T, from: 1, to: 2, renameType: U, jq: '" + jq + "'}]}"
		succeeds(db.Define(t.Context(), firn.UpcasterDefinition, "s", []byte(source), firn.Any))(t)
	}
	define("tonumber")
	done := succeeds(db.Append(t.Context(), firn.To("s-1", firn.None, firn.Draft{Type: "T", Data: []byte(`"x"`)}, firn.Draft{Type: "T", Data: []byte(`"7"`)})))(t)
	handle := func(group string) (handled string, parked uint64) {
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() {
			ended <- client.Handle(ctx, db, group, client.HandleOptions{}, func(_ context.Context, d firn.Delivery) error {
				handled += fmt.Sprintf("%s/%d ", d.Event.Data, d.Attempt)
				return nil
			})
		}()
		parked, err := db.WaitGroup(ctx, group, done.Position)
		stop()
		if err := errors.Join(err, <-ended); err != nil {
			t.Fatal(err)
		}
		return handled, parked
	}
	for _, c := range []struct {
		group   firn.Group
		handled string
		parked  uint64
	}{
		{firn.Group{Name: "ordered"}, "", 1},
		{firn.Group{Name: "unordered", Unordered: true}, "7/1 ", 1},
		{firn.Group{Name: "pinned", Unordered: true, Strategy: firn.PinnedByStream}, "7/1 ", 1},
		{firn.Group{Name: "new-name", Types: []string{"U"}, OnPark: firn.ParkContinues}, "7/1 ", 1},
		{firn.Group{Name: "other", Types: []string{"V"}}, "", 0},
	} {
		c.group.Category = "s"
		succeeds(db.CreateGroup(t.Context(), c.group))(t)
		if handled, parked := handle(c.group.Name); handled != c.handled || parked != c.parked {
			t.Errorf("%s: handled %q, %d parked", c.group.Name, handled, parked)
		}
	}
	for p, err := range db.Parked(t.Context(), "ordered") {
		if err != nil || p.Attempts != 1 || !strings.Contains(p.Reason, "could not be upcast") {
			t.Errorf("parked: %+v, %v", p, err)
		}
	}

	define("tonumber? // 0")
	succeeds(db.Replay(t.Context(), "ordered", firn.ParkedSelection{All: true}))(t)
	if handled, parked := handle("ordered"); handled != "0/1 7/1 " || parked != 0 {
		t.Errorf("after the correction: handled %q, %d parked", handled, parked)
	}
}

func TestARenameStopsNobodyInAnotherCategory(t *testing.T) {
	t.Parallel()
	db, ctx := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial()), t.Context()
	for name, step := range map[string]string{"a": "renameType: New", "c": "jq: error"} {
		source := fmt.Appendf(nil, "{upcaster: %s, category: %[1]s, steps: [{type: Old, from: 1, to: 2, %s}]}", name, step)
		succeeds(db.Define(ctx, firn.UpcasterDefinition, name, source, firn.Any))(t)
	}
	// b-1 loses its event of the old type, c-1 cannot upcast it, and only in a-1 would it be selected.
	var first firn.Position
	for _, stream := range []string{"b-1", "c-1", "a-1"} {
		done := succeeds(db.Append(ctx, firn.To(stream, firn.None, firn.Draft{Type: "Old", Data: []byte("{}")}, firn.Draft{Type: "New"})))(t)
		if first == 0 {
			first = done.Position - 1
		}
	}
	succeeds(db.Change(ctx, "b-1", firn.Any, firn.Truncate{Before: 1}))(t)
	succeeds(db.Change(ctx, "a-1", firn.Any, firn.Truncate{Before: 1}))(t)
	for _, state := range []string{"truncated", "scavenged"} {
		for want, q := range map[string]firn.Query{
			"b-1 c-1 missed a-1": {All: true, Types: []string{"New"}},
			"b-1":                {Category: "b", TypePrefixes: []string{"N"}},
			"b-1 ":               {Stream: "b-1", Types: []string{"New"}},
			"missed b-1":         {All: true, Types: []string{"Old"}},
		} {
			q.From = firn.PositionPoint(first)
			var got []string
			for m, err := range db.Subscribe(ctx, q) {
				if e, ok := errors.AsType[*firn.Error](err); ok {
					got = append(got, e.Kind.String(), e.Stream)
				} else if m.Mark == nil {
					got = append(got, m.Event.Stream)
				} else if m.Mark.Kind == firn.CaughtUp {
					break
				}
			}
			if !slices.Equal(got, strings.Fields(want)) {
				t.Errorf("%s: got %v, want %s", state, got, want)
			}
		}
		succeeds(db.Scavenge(ctx, firn.NewID(), nil))(t)
	}
	for e, err := range db.Read(ctx, firn.Query{Category: "c", Types: []string{"New"}}) {
		if err != nil || e.Type != "New" {
			t.Errorf("a read gets %+v, %v", e, err)
		}
	}
}
