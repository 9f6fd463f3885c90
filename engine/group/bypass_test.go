//go:build integration

package group_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/group"
)

var sagaGroup = firn.Group{Name: "g", All: true, MaxAttempts: 2, BypassTypes: []string{"Timeout"}}

func (w *world) appendTypes(stream string, types ...string) (events []engine.Place) {
	w.t.Helper()
	for _, typ := range types {
		done, err := w.s.Append(w.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: typ, Data: []byte("{}")}))
		if err != nil {
			w.t.Fatal(err)
		}
		r, err := w.s.Engine().RecordAt(w.t.Context(), done.Position)
		if err != nil {
			w.t.Fatal(err)
		}
		events = append(events, engine.Place{Stream: stream, Revision: uint64(eventOf(w.t, r).Revision), Position: done.Position})
	}
	return events
}

// handle expects deliveries one after the other, and answers each.
func (w *world) handle(u *group.Consumer, outcome firn.Outcome, want string) {
	w.t.Helper()
	for one := range strings.FieldsSeq(want) {
		got := w.next(u, 10)
		expect(w.t, got, one+" ")
		w.settle(u, outcome, got...)
	}
}

func (w *world) expectStates(events []engine.Place, want string) {
	w.t.Helper()
	synctest.Wait()
	all, err := w.c.Statuses(events)
	var got []string
	for _, e := range all {
		got = append(got, string(e.State))
	}
	if strings.Join(got, " ") != want || err != nil {
		w.t.Fatalf("the states are %v, want %s; %v", got, want, err)
	}
}

func (w *world) replayAll() {
	w.t.Helper()
	if _, err := w.c.Replay(w.t.Context(), firn.ParkedSelection{All: true}); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) changeLeader() *group.Consumer {
	w.depose()
	w.lead()
	return w.join(0)
}

func TestTimeoutBypassesParkedEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "Request", "Timeout", "Note") // @2 to @4
		u := w.join(0)
		w.handle(u, firn.RetryLater, "a@2#1")
		w.expectStates(events, "retrying waiting waiting")
		time.Sleep(time.Second)
		w.handle(u, firn.RetryLater, "a@2#2")
		w.handle(u, firn.Ack, "a@3#1")
		u = w.changeLeader()
		events = append(events, w.appendTypes("a", "Timeout", "Timeout")...)
		w.handle(u, firn.RetryLater, "a@5#1")
		w.expectStates(events, "parked handled waiting retrying waiting")
		if i, err := w.c.Info(t.Context()); i.WaitingEvents != 1 || i.Lag != 2 || i.Passed != 4 || err != nil {
			t.Errorf("%+v, %v", i, err)
		}
		time.Sleep(time.Second)
		w.handle(u, firn.Ack, "a@5#2 a@6#1")
		w.replayAll()
		w.handle(u, firn.Ack, "a@2#1! a@4#1!")
		expect(t, w.next(u, 10), "")
		w.expectStates(events, "handled handled handled handled handled")
	})
}

func TestParkedTimeoutKeepsItsPlace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "Request", "Note", "Timeout", "Note")
		u := w.join(0)
		w.handle(u, firn.Park, "a@2#1 a@4#1")
		w.replayAll()
		w.handle(u, firn.Park, "a@2#1! a@4#1!")
		w.redeliver(events[0])
		w.handle(u, firn.Ack, "a@2#1! a@3#1!")
		w.expectStates(events, "handled handled parked waiting")
		if _, err := w.c.Drop(t.Context(), firn.ParkedSelection{All: true}); err != nil {
			t.Fatal(err)
		}
		w.handle(u, firn.Ack, "a@5#1!")
		w.expectStates(events, "handled handled dropped handled")
	})
}

// More streams are parked than one page of the search has.
func TestNewBypassTypesFreeWaitingEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const streams = 300
		w := newWorld(t, firn.Group{Name: "g", All: true, InFlight: 2 * streams})
		var writes []firn.Write
		for i := range streams {
			writes = append(writes, firn.To(fmt.Sprint("s-", i), firn.Any, firn.Draft{Type: "Request", Data: []byte("{}")}, firn.Draft{Type: "Timeout", Data: []byte("{}")}))
		}
		if _, err := w.s.Append(t.Context(), writes...); err != nil {
			t.Fatal(err)
		}
		u := w.join(0)
		w.settle(u, firn.Park, w.next(u, streams)...)
		if i, err := w.c.Info(t.Context()); i.WaitingEvents != streams || i.WaitingEstimated || i.Lag != 0 || err != nil {
			t.Errorf("%+v, %v", i, err)
		}
		w.group.BypassTypes = []string{"Timeout"}
		w.c.Update(w.group)
		if i, err := w.c.Info(t.Context()); i.Passed > 2 || err != nil {
			t.Errorf("the group has passed %d before it delivered the timeouts, %v", i.Passed, err)
		}
		got := w.next(u, 2*streams)
		if len(got) != streams {
			t.Fatalf("%d timeouts were delivered", len(got))
		}
		w.settle(u, firn.Park, got...)
		if events, more, err := w.c.Unhandled(t.Context(), "s-299", 2); len(events) != 2 || more || err != nil {
			t.Errorf("unhandled: %v, %t, %v", events, more, err)
		}
	})
}

func TestRewindAndBypassedEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "Request", "Timeout", "Timeout")
		u := w.join(0)
		w.handle(u, firn.Park, "a@2#1")
		w.handle(u, firn.Ack, "a@3#1 a@4#1")
		rewind := func(to firn.Position) {
			if _, err := w.c.Rewind(t.Context(), to, false); err != nil {
				t.Fatal(err)
			}
		}
		rewind(3)
		w.handle(u, firn.Ack, "a@4#1!")
		skipped := append(w.appendTypes("a", "Timeout"), w.appendTypes("b", "Note")...)
		synctest.Wait()
		rewind(6)
		w.expectStates(append(skipped, events[0]), "pending passed parked")
		w.handle(u, firn.Ack, "a@5#1!") // it waits for a parked event, so no rewind skips it
	})
}

func TestUnhandledTimeoutsRejoinTheirStream(t *testing.T) {
	t.Parallel()
	for _, failed := range []string{"", "a@4#1"} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, sagaGroup)
			w.appendTypes("a", "Request", "Note", "Timeout", "Timeout")
			u := w.join(0)
			w.handle(u, firn.Park, "a@2#1")
			w.handle(u, firn.RetryLater, failed)
			synctest.Wait()
			w.replayAll()
			w.handle(u, firn.Ack, "a@2#1! a@3#1! a@4#1! a@5#1!")
			expect(t, w.next(u, 10), "")
		})
	}
}

func TestEventDroppedWhileUnorderedStaysDropped(t *testing.T) {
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
		u = w.changeLeader()
		w.handle(u, firn.Park, "a@2#1")
		w.replayAll()
		w.handle(u, firn.Ack, "a@2#1!")
		expect(t, w.next(u, 10), "")
		w.expectStates(events, "handled dropped")
	})
}

func TestRewindKeepsAReplayedTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "Opened", "Request", "Timeout", "Note")
		u := w.join(0)
		w.handle(u, firn.Ack, "a@2#1")
		w.handle(u, firn.Park, "a@3#1 a@4#1")
		if n, err := w.c.Replay(t.Context(), firn.ParkedSelection{Position: 4}); n != 1 || err != nil {
			t.Fatal(n, err)
		}
		w.redeliver(events[0])
		if got, err := w.c.Rewind(t.Context(), 5, false); got.From != 5 || err != nil {
			t.Fatal(got, err)
		}
		w.expectStates(events, "handled parked pending waiting")
		w.replayAll()
		w.handle(u, firn.Ack, "a@3#1! a@4#1! a@5#1!")
	})
}
