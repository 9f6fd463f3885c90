//go:build integration

package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/group"
)

// inBacklog asks a new backlog about an event.
func (w *world) inBacklog(e engine.Place) (unhandled, parked bool) {
	w.t.Helper()
	event := firn.Event{Stream: e.Stream, Revision: firn.Revision(e.Revision), Position: e.Position, Type: "T"}
	unhandled, parked, err := group.NewBacklog(w.s.Engine(), w.group, false, time.Now()).Has(&event)
	if err != nil {
		w.t.Fatal(err)
	}
	return unhandled, parked
}

func TestBacklogLeavesOutADroppedEventOfAHeldStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true})
		events := w.appendTypes("a", "T", "T")
		u := w.join(0)
		w.settle(u, firn.Park, w.next(u, 2)[1])
		if _, err := w.c.Drop(t.Context(), firn.ParkedSelection{All: true}); err != nil {
			t.Fatal(err)
		}
		w.group.Unordered = false
		w.handle(w.changeLeader(), firn.Park, "a@2#1")
		w.expectStates(events, "parked dropped")
		if unhandled, _ := w.inBacklog(events[1]); unhandled {
			t.Error("the dropped event is in the backlog")
		}
	})
}

// After a drop, the aside that continues a stream has the next position, whose event may be of another stream.
func TestBacklogTellsStreamsApartAtOnePosition(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.appendTypes("a", "T")
		u := w.join(0)
		w.handle(u, firn.Park, "a@2#1")
		other := w.appendTypes("b", "T")
		w.handle(u, firn.Ack, "b@3#1")
		next := w.appendTypes("a", "T")
		if _, err := w.c.Drop(t.Context(), firn.ParkedSelection{All: true}); err != nil {
			t.Fatal(err)
		}
		w.expectStates(append(other, next...), "handled pending")
		if unhandled, _ := w.inBacklog(other[0]); unhandled {
			t.Error("the handled event is in the backlog")
		}
		if unhandled, _ := w.inBacklog(next[0]); !unhandled {
			t.Error("the pending event is not in the backlog")
		}
	})
}

func TestEventsBehindAParkedOneAreCountedAlike(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Types: []string{"T", "Timeout"}, BypassTypes: []string{"Timeout"}})
		w.appendTypes("a", "T", "T", "Other", "Timeout", "T")
		u := w.join(0)
		w.handle(u, firn.Park, "a@2#1")
		w.handle(u, firn.Ack, "a@5#1")
		holder, _, err := w.s.Engine().HeldBy("g", "a")
		if err != nil {
			t.Fatal(err)
		}
		expectBehind := func(want uint64) {
			t.Helper()
			if p, err := group.Parked(t.Context(), w.s.Engine(), &w.group, &holder, time.Now()); p.Behind != want || err != nil {
				t.Errorf("%d events wait for the parked one, want %d; %v", p.Behind, want, err)
			}
		}
		expectBehind(2)
		if i, err := w.c.Info(t.Context()); i.WaitingEvents != 2 || err != nil {
			t.Errorf("%d events of the group wait, want 2; %v", i.WaitingEvents, err)
		}
		w.change("a", firn.Delete{})
		expectBehind(2)
		w.change("a", firn.Tombstone{})
		expectBehind(0)
	})
}

func TestRewindCountsWhatItDelivers(t *testing.T) {
	t.Parallel()
	for withDeleted, want := range map[bool]int{false: 1, true: 3} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, SkipHidden: true})
			w.withDeleted = withDeleted
			u := w.changeLeader()
			w.appendTypes("a", "T", "T")
			w.appendTypes("b", "T")
			w.settle(u, firn.Ack, w.next(u, 10)...)
			w.change("a", firn.Delete{})
			synctest.Wait()
			done, err := w.c.Rewind(t.Context(), 0, false)
			if delivered := len(w.next(u, 10)); done.Redelivered != uint64(want) || delivered != want || err != nil {
				t.Errorf("with deleted events %t: counted %d and delivered %d, want %d; %v", withDeleted, done.Redelivered, delivered, want, err)
			}
		})
	}
}
