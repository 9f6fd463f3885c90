//go:build integration

package group_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

func (w *world) change(stream string, life firn.Life) {
	w.t.Helper()
	if r := w.s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte(stream), Expect: firn.Any, Life: life})[0]; r.Err != nil {
		w.t.Fatal(r.Err)
	}
}

func (w *world) scavenge() {
	w.t.Helper()
	w.s.Apply(&command.Scavenge{ID: firn.NewID()})
	if _, err := w.s.Engine().Sweep(w.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) restart() {
	synctest.Wait()
	w.depose()
	w.lead()
}

// drain acknowledges all that is delivered, and returns the revisions of a stream.
func (w *world) drain(stream string) (revisions []firn.Revision) {
	u := w.join(0)
	defer u.Close()
	for got := w.next(u, 1); len(got) > 0; got = w.next(u, 1) {
		if got[0].Stream == stream {
			revisions = append(revisions, eventOf(w.t, got[0].Stored).Revision)
		}
		w.settle(u, firn.Ack, got...)
	}
	return revisions
}

func (w *world) wantHidden(when string, want uint64) {
	w.t.Helper()
	synctest.Wait()
	if i, err := w.c.Info(w.t.Context()); err != nil || i.Hidden != want {
		w.t.Errorf("%s: %d events are counted as hidden, %v; want %d", when, i.Hidden, err, want)
	}
}

// Wherever the events of a stream wait when they are hidden, a group that skips them does not deliver
// them, and counts each once.
func TestHiddenEvents(t *testing.T) {
	t.Parallel()
	const events = 40 // more than a layer
	fail := func(outcome firn.Outcome) func(*world) {
		return func(w *world) {
			u := w.join(1)
			w.settle(u, outcome, w.next(u, 1)...)
			u.Close()
		}
	}
	waits := map[string]func(*world){
		"read ahead": func(*world) { synctest.Wait() },
		"unread":     func(w *world) { w.depose() },
		"delivered":  func(w *world) { w.next(w.join(1), 1) },
		"retried":    fail(firn.RetryLater),
		"parked":     fail(firn.Park),
	}
	hides := []struct {
		name   string
		hide   func(*world)
		hidden uint64
	}{
		{"deleted", func(w *world) { w.change("a-1", firn.Delete{}) }, events},
		{"count", func(w *world) { w.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: 2}) }, events - 2},
		{"age", func(w *world) {
			w.change("a-1", firn.Limits{MaxAge: time.Hour})
			w.ahead.Add(int64(100 * 365 * 24 * time.Hour))
		}, events},
		{"scavenged", func(w *world) { w.change("a-1", firn.Truncate{Before: 35}); w.scavenge() }, 35},
	}
	groups := []firn.Group{{All: true}, {Stream: "a-1"}, {Category: "a", Unordered: true}}
	for where, wait := range waits {
		for _, h := range hides {
			for i, g := range groups {
				t.Run(fmt.Sprint(where, "/", h.name, "/", i), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						g.Name, g.SkipHidden = "g", true
						w := newWorld(t, g)
						w.append("a-1", events)
						wait(w)
						h.hide(w)
						if where == "unread" {
							w.lead()
						}
						if where != "read ahead" {
							time.Sleep(time.Minute) // for the lease and the retry
						}
						if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{All: true}); err != nil {
							t.Fatal(err)
						}
						var want []firn.Revision
						for r := h.hidden; r < events; r++ {
							want = append(want, firn.Revision(r))
						}
						if got := w.drain("a-1"); !slices.Equal(got, want) {
							t.Errorf("delivered %v, want %v", got, want)
						}
						w.wantHidden("after consuming", h.hidden)
						w.restart()
						w.wantHidden("under the next leader", h.hidden)
					})
				})
			}
		}
	}
}

// Without a consumer, a group counts what it selects and misses, and not again after a
// rewind.
func TestHiddenWithoutConsumer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", SkipHidden: true, Category: "a", Types: []string{"T"}})
		w.append("a-open", 1)
		w.append("a-1", 3)
		w.append("b-1", 3)
		if _, err := w.s.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "Other", Data: []byte("1")})); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		w.change("a-1", firn.Tombstone{})
		w.change("b-1", firn.Tombstone{})
		time.Sleep(3 * time.Second)
		w.wantHidden("after the tombstone", 3)
		w.restart()
		w.wantHidden("under the next leader", 3)
		if _, err := w.c.Rewind(t.Context(), 0, false); err != nil {
			t.Fatal(err)
		}
		if got := w.drain("a-open"); len(got) != 1 {
			t.Errorf("delivered %v of the other stream", got)
		}
		w.wantHidden("after a rewind", 3)
	})
}

// A consumer that has taken events ahead learns which of them it may still start.
func TestStillDue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", SkipHidden: true, All: true})
		w.append("a-1", 1)
		w.append("b-1", 1)
		u := w.join(0)
		got := w.next(u, 2)
		w.change("a-1", firn.Tombstone{})
		if due, err := u.StillDue(); err != nil || !slices.Equal(due, []firn.Token{got[1].Token}) {
			t.Errorf("still due are %v, %v; want %v", due, err, got[1].Token)
		}
		w.settle(u, firn.Skip, got...)
		w.wantHidden("after both were skipped", 1)
	})
}

func TestReasonOfHiddenEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", SkipHidden: true, All: true})
		w.append("a-1", 2)
		u := w.join(0)
		w.settle(u, firn.Park, w.next(u, 1)...)
		w.change("a-1", firn.Delete{})
		page, err := w.s.Engine().Asides("g", command.AsideParked, nil, 1)
		if err != nil {
			t.Fatal(err)
		}
		if p, err := group.Parked(t.Context(), w.s.Engine(), &w.group, &page.Asides[0], time.Now()); err != nil || p.Reason != "" {
			t.Errorf("parked is %+v, %v; want no reason", p, err)
		}
	})
}

// A limit hides events while an earlier one is delivered, and is lifted before the next leader retries that.
func TestRevealedEventsAreCountedOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", SkipHidden: true, All: true})
		w.append("a", 1)
		w.next(w.join(1), 1)
		w.change("a", firn.Limits{MaxCount: 1})
		w.append("a", 3)
		synctest.Wait()
		w.depose()
		w.change("a", firn.Limits{})
		w.lead()
		u := w.join(1)
		w.settle(u, firn.RetryLater, w.next(u, 1)...)
		w.change("a", firn.Delete{})
		time.Sleep(time.Minute)
		w.wantHidden("after the delete", 4)
	})
}
