//go:build integration

package group_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/testing/testenv"
)

func (w *world) redeliver(events ...engine.Place) firn.Redelivered {
	w.t.Helper()
	synctest.Wait()
	counted, err := w.c.Redeliver(w.t.Context(), events, true)
	if err != nil {
		w.t.Fatal(err)
	}
	done, err := w.c.Redeliver(w.t.Context(), events, false)
	if err != nil || done != counted || done.Count() != uint64(len(events)) {
		w.t.Fatalf("of %d events, counted %+v and redelivered %+v; %v", len(events), counted, done, err)
	}
	return done
}

func TestRedeliveryKeepsTheOrderOfItsStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "T", "T", "T", "T", "T") // @2 to @6
		u := w.join(0)
		w.handle(u, firn.Ack, "a@2#1 a@3#1 a@4#1")
		running := w.next(u, 10)
		if got := w.redeliver(events[0], events[2], events[3]); got != (firn.Redelivered{Handled: 2, Pending: 1}) {
			t.Errorf("%+v", got)
		}
		expect(t, w.next(u, 10), "")
		w.settle(u, firn.Ack, running...)
		w.handle(u, firn.RetryLater, "a@2#1!")
		u = w.changeLeader()
		w.expectStates(events, "retrying handled waiting handled waiting")
		if got := info(t, w); got != "passed 1 of 6, lag 3 false, in flight 0, retrying 1, parked 0, waiting 0" {
			t.Error(got)
		}
		time.Sleep(time.Second)
		w.handle(u, firn.Ack, "a@2#2! a@4#1! a@6#1")
	})
}

func TestRedeliveryOfAWholeStuckStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "Opened", "Request", "Note", "Timeout")
		u := w.join(0)
		w.handle(u, firn.Ack, "a@2#1")
		w.handle(u, firn.Park, "a@3#1")
		w.handle(u, firn.Ack, "a@5#1")
		w.redeliver(events...)
		w.handle(u, firn.Ack, "a@2#1! a@3#1! a@4#1! a@5#1!")
		expect(t, w.next(u, 10), "")
	})
}

func TestLongRedeliveryBesideTimeoutAndRewind(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		var old []engine.Place
		for i := range 520 { // more than are loaded at once
			old = append(old, w.appendTypes(fmt.Sprint("s-", i), "T")...)
		}
		w.appendTypes("a", "Request")
		if _, err := w.c.Rewind(t.Context(), 521, false); err != nil {
			t.Fatal(err)
		}
		u := w.join(0)
		w.handle(u, firn.Park, "a@522#1")
		w.redeliver(old...)
		if got, err := w.c.Rewind(t.Context(), 0, true); got != (firn.Rewound{From: 522, Redelivered: 521}) || err != nil {
			t.Errorf("a rewind would do %+v, %v", got, err)
		}
		w.appendTypes("a", "Timeout")
		synctest.Wait()
		expect(t, w.next(u, 2), "s-0@2#1! a@523#1 ")
	})
}

func TestPostponedRetryCostsNoSteps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, sagaGroup)
		events := w.appendTypes("a", "T", "T")
		u := w.join(0)
		w.handle(u, firn.Ack, "a@2#1")
		w.handle(u, firn.RetryLater, "a@3#1")
		w.redeliver(events[0])
		before, _ := w.s.Engine().GroupProgress("g")
		time.Sleep(time.Minute)
		if after, _ := w.s.Engine().GroupProgress("g"); after.Step != before.Step {
			t.Errorf("an idle group went from step %d to %d", before.Step, after.Step)
		}
		w.handle(u, firn.Ack, "a@2#1! a@3#2")
	})
}

// owed is the model of one event. It knows nothing of queues and marks.
type owed struct {
	engine.Place
	bypasses    bool
	chosen      bool // for a redelivery, at some time
	due, parked bool
	settled     bool // at least once
	failures    uint32
}

type repairs struct {
	*world
	rng    *rand.Rand
	u      *group.Consumer
	events []*owed // by position
	out    []group.Delivery
}

// Each event is acknowledged exactly as often as it is owed, a stream has one event in flight, and the
// group says the same of each event as the model.
func TestRandomRepairs(t *testing.T) {
	t.Parallel()
	seed := testenv.Seed(t)
	eachKind(func(name string, g firn.Group) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g.Lease, g.BypassTypes = time.Hour, []string{"Timeout"}
				r := &repairs{world: newWorld(t, g), rng: rand.New(rand.NewPCG(seed, 3))}
				r.u = r.join(0)
				for i := range 500 {
					r.step()
					if i%10 == 0 {
						r.compare()
					}
				}
				r.finish()
			})
		})
	})
}

func (r *repairs) step() {
	switch n := r.rng.IntN(100); {
	case n < 12:
		typ := []string{"T", "T", "Timeout"}[r.rng.IntN(3)]
		r.events = append(r.events, &owed{Place: r.appendTypes(fmt.Sprint("s-", r.rng.IntN(3)), typ)[0], bypasses: typ == "Timeout", due: true})
	case n < 45:
		r.take()
	case n < 83:
		r.answer([]firn.Outcome{firn.Ack, firn.Ack, firn.Ack, firn.RetryLater, firn.Park}[r.rng.IntN(5)])
	case n < 88:
		time.Sleep(3 * time.Second)
	case n < 94:
		r.redeliverSome()
	case n < 98:
		r.unpark(r.rng.IntN(3) == 0)
	default:
		r.u, r.out = r.changeLeader(), nil
	}
}

func (r *repairs) at(p firn.Position) *owed { return r.events[p-r.events[0].Position] }

func (r *repairs) stops() bool { return !r.group.Unordered && r.group.OnPark == firn.ParkStops }

func (r *repairs) take() {
	for _, d := range r.next(r.u, 10) {
		e := r.at(d.Position)
		isBusy := slices.ContainsFunc(r.out, func(other group.Delivery) bool { return other.Stream == d.Stream })
		overtakes := slices.ContainsFunc(r.events, func(o *owed) bool { return o.Stream == e.Stream && o.Position < e.Position && !o.settled })
		switch {
		case !e.due:
			r.t.Fatalf("%+v is delivered, but not owed", e)
		case r.stops() && isBusy:
			r.t.Fatalf("%+v is delivered while its stream is busy", e)
		case r.stops() && overtakes && !e.bypasses && !e.chosen:
			r.t.Fatalf("%+v overtakes an event", e)
		case e.settled && !d.Replay:
			r.t.Fatalf("%+v is not marked as a replay", e)
		case d.LastAttempt != (d.Attempt == r.group.MaxAttempts), d.Attempt != e.failures+1 && !e.chosen && !e.bypasses:
			r.t.Fatalf("%+v has attempt %d, last %t", e, d.Attempt, d.LastAttempt)
		}
		r.out = append(r.out, d)
	}
}

func (r *repairs) answer(outcome firn.Outcome) {
	n := min(len(r.out), 1+r.rng.IntN(2))
	r.settle(r.u, outcome, r.out[:n]...)
	for _, d := range r.out[:n] {
		e := r.at(d.Position)
		e.failures, e.settled = d.Attempt, e.settled || outcome == firn.Ack
		e.due = outcome == firn.RetryLater && !d.LastAttempt
		e.parked = !e.due && outcome != firn.Ack
	}
	r.out = r.out[n:]
}

func (r *repairs) redeliverSome() {
	var chosen []engine.Place
	for _, e := range r.events[max(0, len(r.events)-16):] {
		if r.rng.IntN(6) == 0 {
			e.chosen, e.due, e.parked = true, true, false
			chosen = append(chosen, e.Place)
		}
	}
	r.redeliver(chosen...)
}

func (r *repairs) unpark(drop bool) {
	do := r.c.Replay
	if drop {
		do = r.c.Drop
	}
	synctest.Wait()
	if _, err := do(r.t.Context(), firn.ParkedSelection{All: true}); err != nil {
		r.t.Fatal(err)
	}
	for _, e := range r.events {
		if e.parked {
			e.parked, e.due, e.failures, e.settled = false, !drop, 0, e.settled || drop
		}
	}
}

func (r *repairs) compare() {
	synctest.Wait()
	unhandled, due := map[string][]engine.Place{}, uint64(0)
	for _, e := range r.events {
		got, err := r.c.Statuses([]engine.Place{e.Place})
		if err != nil {
			r.t.Fatal(err)
		}
		isOpen, state := e.due || e.parked, got[0].State
		isOut := slices.ContainsFunc(r.out, func(d group.Delivery) bool { return d.Position == e.Position })
		if state.Unhandled() != isOpen || (state == firn.DeliveryParked) != e.parked || (state == firn.DeliveryInFlight) != isOut {
			r.t.Fatalf("%+v is said to be %+v", e, got)
		}
		if has, parked := r.inBacklog(e.Place); has != isOpen || parked != e.parked {
			r.t.Fatalf("%+v is in the backlog: %t, parked: %t", e, has, parked)
		}
		if isOpen {
			unhandled[e.Stream] = append(unhandled[e.Stream], e.Place)
		}
		if e.due {
			due++
		}
	}
	for stream, want := range unhandled {
		if got, _, err := r.c.Unhandled(r.t.Context(), stream, 100); !slices.Equal(got, want) || err != nil {
			r.t.Fatalf("unhandled are %v, want %v; %v", got, want, err)
		}
	}
	if i, err := r.c.Info(r.t.Context()); err != nil || i.LagExact && i.Lag+i.WaitingEvents != due {
		r.t.Fatalf("%d events are owed: %+v, %v", due, i, err)
	}
}

func (r *repairs) drain() {
	for idle := 0; idle < 3; idle++ {
		time.Sleep(time.Minute)
		for r.take(); len(r.out) > 0; r.take() {
			idle = 0
			r.answer(firn.Ack)
		}
	}
	r.compare()
}

func (r *repairs) finish() {
	r.drain()
	if i := slices.IndexFunc(r.events, func(e *owed) bool { return e.due && e.bypasses }); i >= 0 {
		r.t.Fatalf("%+v did not get through", r.events[i])
	}
	r.unpark(false)
	r.drain()
	if i := slices.IndexFunc(r.events, func(e *owed) bool { return e.due }); i >= 0 {
		r.t.Fatalf("%+v was lost", r.events[i])
	}
	for state := command.AsideDue; state < command.AsideDropped; state++ {
		if page, err := r.s.Engine().Asides("g", state, nil, 1); len(page.Asides) > 0 || err != nil {
			r.t.Errorf("left: %+v, %v", page.Asides, err)
		}
	}
}
