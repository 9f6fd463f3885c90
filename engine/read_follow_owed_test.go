//go:build integration

package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/subscription"
	"github.com/firndb/firn/internal/testing/testenv"
)

// wornSubscriber takes a few steps at a time, and checks each against the model of a wornStore.
type wornSubscriber struct {
	s       *wornStore
	q       firn.Query
	at      firn.Position
	began   firn.Beginning
	excused map[firn.Position]bool // nil: it starts anew
	accepts bool

	sub *subscription.Subscription // nil: it is not connected
	on  *engine.Engine
}

func (w *wornSubscriber) close() {
	if w.sub != nil {
		w.sub.Close()
		w.sub = nil
	}
}

func (w *wornSubscriber) open() {
	s, q := w.s, w.q
	if w.excused == nil {
		w.at, w.began, w.excused = 0, firn.Beginning{}, map[firn.Position]bool{}
		for i := range s.events {
			w.excused[s.events[i].Position] = s.hides(&s.events[i], s.head(), s.now)
		}
	} else {
		_, history := s.Engine().Identity()
		q = q.ResumeAfter(firn.Mark{At: w.at, History: history, Began: w.began})
	}
	q.AcceptMissed = w.accepts
	var err error
	w.sub, err = subscription.Open(s.Engine(), q, subscription.Options{Now: func() time.Time { return s.now }})
	s.must(nil, err)
	w.on = s.Engine()
}

func (s *wornStore) changedBy(e *firn.Event, applies func(firn.Life) bool) bool {
	return slices.ContainsFunc(s.changes, func(c wear) bool { return c.stream == e.Stream && applies(c.life) })
}

func (s *wornStore) isTombstoned(e *firn.Event) bool {
	return s.changedBy(e, func(life firn.Life) bool { return life == firn.Tombstone{} })
}

func (s *wornStore) isRemoved(e *firn.Event) bool {
	return s.gone[e.Position] || s.changedBy(e, func(life firn.Life) bool {
		truncation, _ := life.(firn.Truncate)
		return e.Revision < truncation.Before
	})
}

func (w *wornSubscriber) isOwed(q firn.Query, e *firn.Event) bool {
	return !w.excused[e.Position] && inScope(&q, e.Stream) && (q.Stream == "" || q.Stream == e.Stream) && q.WantsEvent(e)
}

// passTo checks that nothing was left out before a position, and returns the event there, if there is one.
func (w *wornSubscriber) passTo(p firn.Position) (found *firn.Event) {
	for i := range w.s.events {
		e := &w.s.events[i]
		mayBeLeftOut := !w.isOwed(w.q, e) || w.s.isTombstoned(e) || w.accepts && w.s.isRemoved(e)
		if e.Position > w.at && e.Position < p && !mayBeLeftOut {
			w.s.t.Fatalf("%+v, began %v: %s@%d at position %d was left out", w.q, w.began, e.Stream, e.Revision, e.Position)
		}
		if e.Position == p {
			found = e
		}
	}
	w.at = p - 1
	return found
}

func (w *wornSubscriber) checkMiss(missed *firn.Error, isArchived bool) {
	e, q := w.passTo(missed.Positions[0]), w.q
	if w.s.gone[e.Position] { // its tags may be unknown, and in the archive also its type
		if q.Match = nil; isArchived {
			q.Types = nil
		}
	}
	if w.accepts || !w.isOwed(q, e) || !w.s.isRemoved(e) || missed.Stream != e.Stream {
		w.s.t.Fatalf("%+v, began %v: it has not missed %+v: %v", w.q, w.began, e, missed)
	}
}

// step returns the end of the subscription's connection, if this step was that.
func (w *wornSubscriber) step(isArchived bool) (end string) {
	s := w.s
	if w.sub == nil || w.on != s.Engine() {
		w.close()
		w.open()
	}
	step, err := w.sub.Next(s.t.Context())
	if missed, _ := errors.AsType[*firn.Error](err); errors.Is(err, firn.ErrMissed) {
		w.checkMiss(missed, isArchived)
		w.close()
		w.accepts = true
		return "missed"
	}
	if errors.Is(err, firn.ErrTombstoned) {
		w.close()
		return "tombstoned"
	}
	s.must(nil, err)
	for _, stored := range step.Events {
		isNew := stored.Position > w.at
		if e := w.passTo(stored.Position); !isNew || !w.isOwed(w.q, e) || s.isRemoved(e) || s.isTombstoned(e) {
			s.t.Fatalf("%+v, began %v: it was given %+v", w.q, w.began, e)
		}
		w.at = stored.Position
	}
	if m := step.Mark; m != nil {
		w.passTo(m.At + 1)
		if w.began = m.Began; m.Kind == firn.CaughtUp {
			w.close()
			w.accepts = false
			return "caught up"
		}
	}
	return ""
}

func TestSubscribersOfWornStore(t *testing.T) {
	t.Parallel()
	for _, layerEvents := range []int{8, 24, 100} {
		t.Run(fmt.Sprint("layers of ", layerEvents), func(t *testing.T) {
			var bucket *enginetest.Bucket
			if layerEvents == 24 {
				bucket = new(enginetest.Bucket)
			}
			s := newWornStore(t, testenv.Seed(t)+uint64(layerEvents), layerEvents, bucket)
			s.add("a-0", 1)
			var all []*wornSubscriber
			for _, q := range slices.Repeat(append(slices.Clip(wornQueries), firn.Query{Stream: "a-1"}, firn.Query{Stream: "b-2", Types: []string{"T0"}}), 2) {
				w := &wornSubscriber{s: s, q: q}
				all = append(all, w)
				defer w.close()
			}
			ends := map[string]int{}
			for round := range testenv.Rounds(100, 400) {
				s.wearAtRandom()
				if round%20 == 15 {
					s.scavenge()
				}
				if round%20 == 19 {
					s.must(s.Engine().IndexTags(t.Context()))
					if s.sweep(); bucket != nil {
						s.Archive()
					}
				}
				for _, w := range all {
					switch s.IntN(20) {
					case 0:
						w.close()
						w.excused = nil
					case 1, 2:
						w.close()
						s.Engine().ForgetLayers()
					}
					for range s.IntN(4) / 2 * s.IntN(8) {
						ends[w.step(bucket != nil)]++
					}
				}
			}
			if ends["missed"] == 0 || ends["caught up"] == 0 {
				t.Errorf("the subscriptions have ended only so: %v", ends)
			}
		})
	}
}

// caughtUp returns the positions that a subscription gets before its first caught-up mark or its error.
func caughtUp(t *testing.T, s *enginetest.Store, q firn.Query) (all []firn.Position, _ error) {
	for m, err := range s.Subscribe(t.Context(), q) {
		if err != nil || m.Mark != nil && m.Mark.Kind == firn.CaughtUp {
			return all, err
		}
		if m.Mark == nil {
			all = append(all, m.Event.Position)
		}
	}
	return all, nil
}

// Only the types that it selects stop a subscription, whether or not the node has swept.
func TestScavengeOfOtherTypes(t *testing.T) {
	t.Parallel()
	s := newWornStore(t, 1, 100, nil)
	for _, e := range [][2]string{{"a-1", "Placed"}, {"a-1", "Seen"}, {"b-1", "Seen"}, {"a-2", "Placed"}} {
		s.must(s.Append(t.Context(), firn.To(e[0], firn.Any, firn.Draft{Type: e[1], Tags: []string{"room:1"}})))
	}
	s.change("a-1", firn.Delete{})
	s.change("b-1", firn.Delete{})
	s.scavenge()
	for _, isSwept := range []bool{false, true} {
		for _, c := range []struct {
			q      firn.Query
			missed bool
		}{
			{firn.Query{All: true, Types: []string{"Placed"}}, false},
			{firn.Query{All: true, TypePrefixes: []string{"Pl"}}, false},
			{firn.Query{Match: firn.Match{{Types: []string{"Placed"}, Tags: []string{"room:1"}}}}, false},
			{firn.Query{All: true, AcceptMissed: true}, false},
			{firn.Query{All: true, Types: []string{"Placed", "Seen"}}, true},
			{firn.Query{Match: firn.Match{{Tags: []string{"room:1"}}}}, true},
		} {
			c.q.From = firn.PositionPoint(2)
			got, err := caughtUp(t, s.Store, c.q)
			if errors.Is(err, firn.ErrMissed) != c.missed || !c.missed && (err != nil || !slices.Equal(got, []firn.Position{4})) {
				t.Errorf("swept %t, %+v: %v, %v", isSwept, c.q, got, err)
			}
		}
		s.must(s.Engine().IndexTags(t.Context()))
		s.sweep()
	}
}

// A first catch-up jumps over an expired beginning, also if the store moves on and scavenges it.
func TestCatchUpSkipsExpiredBeginning(t *testing.T) {
	t.Parallel()
	s := newWornStore(t, 1, 200, nil)
	for range 240 {
		s.add("a-1", 50)
	}
	s.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxAge: 4 * time.Second})
	w := &wornSubscriber{s: s, q: firn.Query{Category: "a"}}
	w.step(false)
	s.change("a-1", firn.Truncate{Before: 10})
	s.scavenge()
	before := s.Engine().WastedSteps()
	for end := ""; end != "caught up"; end = w.step(false) {
		if end != "" {
			t.Fatal(end)
		}
	}
	if steps := s.Engine().WastedSteps() - before; steps > 20 {
		t.Errorf("%d steps in vain", steps)
	}
}

// Below the cluster version, a subscription gets only visible events. Once it has caught up, it follows a raise.
func TestSubscriptionBeforeHolds(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{})
	appendAndDelete := func() {
		if _, err := s.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "T"}, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Change(t.Context(), "a-1", firn.Any, firn.Delete{}); err != nil {
			t.Fatal(err)
		}
	}
	appendAndDelete()
	events, isOld := 0, true
	for m, err := range s.Subscribe(t.Context(), firn.Query{All: true, From: firn.PositionPoint(2)}) {
		switch {
		case err != nil || isOld && (m.Mark == nil || !m.Mark.Began.IsZero()):
			t.Fatalf("%+v, %v", m, err)
		case m.Mark == nil:
			events++
		case m.Mark.Kind == firn.CaughtUp:
			newest(s)
			isOld = false
			appendAndDelete()
		case m.Mark.Kind == firn.LifeMark && !isOld:
			if events != 2 {
				t.Errorf("%d of 2 events after the raise", events)
			}
			return
		}
	}
}
