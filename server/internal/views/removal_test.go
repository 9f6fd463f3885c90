//go:build integration

package views_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/snapshot"
)

// Slow states and queries meet a truncation and a scavenge. Whichever is first, each answer is that
// from before or that from after them.
func TestRemovalDuringComputation(t *testing.T) {
	t.Parallel()
	n := start(t)
	ctx, db := t.Context(), n.dial()
	n.append("acct-1", slices.Repeat([]string{"Paid {}"}, 1000)...)
	must(db.Scavenge(ctx, firn.NewID(), nil)) // moves the events out of memory
	const fold = `{fold: count, category: acct, initial: {n: 0}, on: {Paid: '.n += ([range(6000)] | length / 6000)'}}`
	must(n.store.Define(ctx, firn.FoldDefinition, "count", []byte(fold), firn.Any))

	of := firn.StateQuery{Stream: "acct-1"}
	state := func() (string, error) {
		s, err := n.store.State(ctx, of)
		return fmt.Sprint(string(s.State), s.Partial), err
	}
	expect := func(what string, ask func() (string, error), answers ...string) {
		if got, err := ask(); err != nil || !slices.Contains(answers, got) {
			t.Errorf("%s: %s, %v; want one of %v", what, got, err, answers)
		}
	}
	var asking sync.WaitGroup
	asking.Go(func() { expect("the state", state, `{"n":1000}false`, `{"n":100}true`) })
	asking.Go(func() {
		expect("blame", func() (string, error) {
			b, err := n.store.Blame(ctx, firn.BlameQuery{StateQuery: of})
			if err != nil {
				return "", err
			}
			return fmt.Sprint(string(b.Fields[0].Value), b.State.Partial), nil
		}, "1000false", "100true")
	})
	for _, where := range []string{"stream = 'acct-1'", "category = 'acct'"} {
		asking.Go(func() {
			expect(where, func() (string, error) {
				r, err := n.views.SQL(ctx, firn.SQLQuery{SQL: "SELECT count(*) / 2000 FROM events CROSS JOIN generate_series(1, 2000) WHERE " + where})
				return fmt.Sprint(r.Rows), err
			}, "[[1000]]", "[[100]]")
		})
	}
	time.Sleep(30 * time.Millisecond)
	n.change("acct-1", firn.Truncate{Before: 900})
	must(db.Scavenge(ctx, firn.NewID(), nil))
	asking.Wait()
	expect("the state from snapshots", state, `{"n":1000}false`, `{"n":100}true`)
}

func TestVerifyCountsUncheckedSnapshots(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("acct-1", "Paid {}", "Paid {}")
	check(n.store.SaveSnapshot(t.Context(), firn.Snapshot{Stream: "acct-1", Fold: "own", Version: firn.FoldVersion{1}, Revision: 1, State: []byte("2")}))
	for want := range uint64(2) {
		if got := must(n.dial().Verify(t.Context(), n.config.Listen.Client, nil)).NeededSnapshots; got != want {
			t.Errorf("%d needed snapshots, want %d", got, want)
		}
		n.change("acct-1", firn.Truncate{Before: 1})
	}
}

// Truncations and erasures that never pause must not keep a computation from ending.
func TestRemovalsStarveNothing(t *testing.T) {
	views.LowerLimits(t, firn.SQLTimeMax, 1<<30)
	n := start(t)
	n.append("acct-1", slices.Repeat([]string{"Paid {}"}, 1000)...)
	n.append("other-1", slices.Repeat([]string{"Paid {}"}, 1000)...)
	const fold = `{fold: count, category: acct, initial: {n: 0}, on: {Paid: '.n += 1'}}`
	must(n.store.Define(t.Context(), firn.FoldDefinition, "count", []byte(fold), firn.Any))
	saved := firn.Snapshot{Stream: "acct-1", Fold: "count", Version: must(snapshot.Parse([]byte(fold), firn.DecimalNumbers)).Version(nil), Revision: 899, State: []byte(`{"n":900}`)}
	check(n.store.SaveSnapshot(t.Context(), saved))

	done := make(chan struct{})
	go func() {
		defer close(done)
		slow := "([range(2000)] | length > 0) and .n > 990"
		b, err := n.store.Bisect(t.Context(), firn.BisectQuery{StateQuery: firn.StateQuery{Stream: "acct-1"}, Where: slow})
		if err != nil || !b.Found || b.Event.Revision != 990 {
			t.Errorf("the scan finds %+v, %v", b.Event, err)
		}
		for _, where := range []string{"stream = 'other-1'", "category = 'other'"} {
			r, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT count(*) / 500 FROM events CROSS JOIN generate_series(1, 500) WHERE " + where})
			if err != nil || fmt.Sprint(r.Rows) != "[[1000]]" {
				t.Errorf("%s: %v, %v", where, r.Rows, err)
			}
		}
	}()
	for i := firn.Revision(1); ; i++ {
		select {
		case <-done:
			return
		default:
		}
		person := fmt.Sprint("person-", i)
		n.append(person, `Named {"name":"n"}`)
		check(n.erase(firn.EraseRequest{Stream: person}))
		n.change("acct-1", firn.Truncate{Before: min(i, 900)})
	}
}
