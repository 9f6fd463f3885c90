//go:build integration

package group_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/hold"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

func (w *world) survey(o hold.Options) hold.Survey {
	w.t.Helper()
	synctest.Wait()
	if o.Ages = time.Now(); o.EndsNow == nil {
		o.EndsNow = func(*firn.Hold) string { return "" }
	}
	survey, err := hold.Take(w.t.Context(), w.s.Engine(), o, func() ([]hold.Holder, error) {
		if h, holds := group.Holder(w.s.Engine(), w.group); holds {
			return []hold.Holder{h}, nil
		}
		return nil, nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return survey
}

// scavengeBy scavenges as a leader does after a survey, and returns how many events that has removed.
func (w *world) scavengeBy(survey hold.Survey) uint64 {
	w.t.Helper()
	item := &command.ScavengeAt{Micros: survey.Kept.Micros, Scavenge: command.Scavenge{ID: firn.NewID()}, Salt: firn.NewID(), Kept: survey.Kept}
	if r := w.s.Apply(item)[0]; r.Err != nil {
		w.t.Fatal(r.Err)
	}
	done, err := w.s.Engine().Sweep(w.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
	if err != nil {
		w.t.Fatal(err)
	}
	return done.Events
}

func (w *world) wantScavenged(when string, held, removed uint64) {
	w.t.Helper()
	survey, events := w.survey(hold.Options{}), uint64(0)
	for _, h := range survey.Holds {
		events += h.Events
	}
	could, err := w.s.Engine().Sweepable(w.t.Context(), survey.Kept.Micros, survey.Kept, func(context.Context, engine.Swept, uint64) error { return nil })
	if got := w.scavengeBy(survey); events != held || got != removed || could.Events != removed || err != nil || survey.Losses != nil {
		w.t.Errorf("%s: %d events are held, %d removable and %d removed, with the losses %v, %v; want %d held and %d removed", when, events, could.Events, got, survey.Losses, err, held, removed)
	}
}

// Wherever the events of a stream wait when they are hidden, scavenges leave just those that are not
// settled, and they are delivered.
func TestHeldEvents(t *testing.T) {
	t.Parallel()
	const events, settled = 40, 3 // more than a layer
	fail := func(outcome firn.Outcome) func(*world) {
		return func(w *world) {
			u := w.join(1)
			w.settle(u, outcome, w.next(u, 1)...)
			u.Close()
		}
	}
	waits := map[string]func(*world){
		"read ahead": func(*world) {},
		"unread":     func(w *world) { w.depose() },
		"delivered":  func(w *world) { w.next(w.join(1), 1) },
		"retried":    fail(firn.RetryLater),
		"parked":     fail(firn.Park),
	}
	hides := map[string]struct {
		hide   func(*world)
		hidden uint64
	}{
		"deleted":   {func(w *world) { w.change("a-1", firn.Delete{}) }, events},
		"truncated": {func(w *world) { w.change("a-1", firn.Truncate{Before: 35}) }, 35},
		"count":     {func(w *world) { w.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: 2}) }, events - 2},
		"age": {func(w *world) {
			w.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxAge: time.Millisecond})
			time.Sleep(time.Millisecond)
		}, events},
	}
	groups := []firn.Group{{All: true}, {Stream: "a-1"}, {Category: "a", Unordered: true}, {All: true, Types: []string{"T"}, OnPark: firn.ParkContinues}}
	for where, wait := range waits {
		for how, h := range hides {
			for i, g := range groups {
				t.Run(fmt.Sprint(where, "/", how, "/", i), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						g.Name = "g"
						w := newWorld(t, g)
						w.append("a-1", settled)
						w.drain("a-1")
						w.append("a-1", events-settled)
						wait(w)
						h.hide(w)
						w.wantScavenged("before consuming", h.hidden-settled, settled)
						if where == "unread" {
							w.lead()
						}
						time.Sleep(time.Minute) // for the lease and the retry
						if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{All: true}); err != nil {
							t.Fatal(err)
						}
						synctest.Wait()
						if info, err := w.c.Info(t.Context()); info.Lag != events-settled || err != nil {
							t.Errorf("the lag is %d, %v; want %d", info.Lag, err, events-settled)
						}
						if got := slices.Sorted(slices.Values(w.drain("a-1"))); len(got) != events-settled || got[0] != settled {
							t.Errorf("delivered %v, want %d to %d", got, settled, events-1)
						}
						w.wantHidden("after consuming", 0)
						w.wantScavenged("after consuming", 0, h.hidden-settled)
					})
				})
			}
		}
	}
}

func TestWhatIsNotHeld(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		group firn.Group
		life  firn.Life
	}{
		"tombstoned":     {firn.Group{All: true}, firn.Tombstone{}},
		"skipped":        {firn.Group{All: true, SkipHidden: true}, firn.Delete{}},
		"KurrentDB":      {firn.Group{All: true, Extra: "{}"}, firn.Delete{}},
		"other type":     {firn.Group{All: true, Types: []string{"U"}}, firn.Delete{}},
		"other category": {firn.Group{Category: "b"}, firn.Delete{}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test.group.Name = "g"
				w := newWorld(t, test.group)
				w.depose()
				w.append("a-1", 5)
				w.change("a-1", test.life)
				w.wantScavenged("at once", 0, 5)
				w.lead()
				if got := w.drain("a-1"); got != nil {
					t.Errorf("delivered %v", got)
				}
			})
		})
	}
}

// A group gets nothing that was hidden before it was created, or before cluster version 8.
func TestHoldsBegin(t *testing.T) {
	t.Parallel()
	for _, last := range []string{"group", "version"} {
		synctest.Test(t, func(t *testing.T) {
			w := &world{t: t, s: enginetest.Open(t, enginetest.Options{}), group: group.WithDefaults(firn.Group{Name: "g", All: true})}
			steps := map[bool]func(){
				last == "group": func() {
					w.created = w.s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("g"), Expect: firn.None, Body: group.Encode(&w.group, 0)})[0].Appended.Position
				},
				last == "version": func() { w.s.Apply(&command.Version{To: command.VersionHolds}) },
			}
			w.s.Apply(&command.Version{To: command.VersionHolds - 1})
			steps[false]()
			for _, stream := range []string{"deleted-1", "expired-1", "later-1"} {
				w.append(stream, 2)
			}
			w.change("deleted-1", firn.Delete{})
			w.change("expired-1", firn.Limits{MaxAge: time.Minute})
			time.Sleep(time.Hour)
			steps[true]()
			w.s.Restart()
			w.change("later-1", firn.Delete{})
			w.lead()
			defer w.depose()
			synctest.Wait()
			w.wantHidden("with "+last+" last", 4)
			w.wantScavenged("with "+last+" last", 2, 4)
			if got := w.drain("later-1"); len(got) != 2 {
				t.Errorf("with %s last: delivered %v", last, got)
			}
		})
	}
}

// A hold lasts from when its event was hidden, and each event has its own.
func TestHoldsEnd(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.depose()
		w.append("a-1", 1)
		w.append("a-2", 3)
		time.Sleep(30 * day)
		w.change("a-2", firn.Delete{})
		hiddenAt := time.Now()
		time.Sleep(6 * day)
		w.change("a-1", firn.Delete{})
		holds := w.survey(hold.Options{}).Holds
		if len(holds) != 1 || holds[0].Events != 4 || holds[0].Bytes == 0 || holds[0].Since.Sub(hiddenAt).Abs() > time.Second || holds[0].Until.Sub(holds[0].Since) != 7*day {
			t.Errorf("the holds are %+v; want 4 events since %v", holds, hiddenAt)
		}
		w.wantScavenged("after six days", 4, 0)
		if short := w.survey(hold.Options{EndsNow: func(*firn.Hold) string { return "the disk was full" }}); short.Holds != nil || short.Kept.HasHolds() || len(short.Losses) != 1 || !strings.HasSuffix(short.Losses[0].What, "because the disk was full") {
			t.Errorf("with a full disk: %+v", short)
		}

		time.Sleep(day + time.Second)
		if counted := w.survey(hold.Options{Counts: true}); counted.Holds[0].Events != 4 || counted.Losses != nil {
			t.Errorf("before the scavenge: %+v", counted)
		}
		survey := w.survey(hold.Options{})
		want := []hold.Loss{{Kind: "group", Name: "g", What: `3 events at positions 3 to 5 (revisions 0 to 2 of "a-2"), scavenged after a hold of 7d`}}
		if removed := w.scavengeBy(survey); removed != 3 || !slices.Equal(survey.Losses, want) {
			t.Errorf("%d events were removed, with the losses %+v", removed, survey.Losses)
		}
		w.wantScavenged("after the loss", 1, 0)
		w.lead()
		if got := w.drain("a-1"); len(got) != 1 {
			t.Errorf("delivered %v", got)
		}
	})
}

func TestRewindBeginsAHold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Hold: time.Hour})
		w.append("a-1", 2)
		w.drain("a-1")
		w.change("a-1", firn.Delete{})
		time.Sleep(2 * time.Hour)
		if _, err := w.c.Rewind(t.Context(), 0, false); err != nil {
			t.Fatal(err)
		}
		w.depose()
		w.s.Restart()
		w.wantScavenged("after the rewind", 2, 0)
		if until := w.survey(hold.Options{Counts: true}).Holds[0].Until; time.Until(until).Round(time.Minute) != time.Hour {
			t.Errorf("the hold ends in %v", time.Until(until))
		}
		time.Sleep(time.Hour)
		if losses := w.survey(hold.Options{}).Losses; len(losses) != 1 {
			t.Errorf("an hour after the rewind, the losses are %v", losses)
		}
	})
}

func TestLostParkedEventIsDropped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.append("a-1", 1)
		w.append("b-1", 1)
		u := w.join(0)
		w.settle(u, firn.Park, w.next(u, 2)...)
		u.Close()
		for _, lose := range []bool{false, true} {
			if lose {
				w.change("a-1", firn.Delete{})
				w.scavenge()
				w.append("a-1", 1)
			}
			if err := w.c.DropLost(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		got := w.drain("a-1")
		if info, err := w.c.Info(t.Context()); !slices.Equal(got, []firn.Revision{1}) || info.Parked != 1 || err != nil {
			t.Errorf("delivered %v, and %d are parked, %v", got, info.Parked, err)
		}
	})
}

// An append that was delayed, or is imported, can be too old already when it follows the survey.
func TestOldEventAfterTheSurvey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxAge: time.Second})
		proposed := time.Now()
		time.Sleep(time.Minute)
		survey := w.survey(hold.Options{})
		if _, err := w.s.AppendAt(t.Context(), proposed, firn.To("a-1", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
		if removed, got := w.scavengeBy(survey), w.drain("a-1"); removed != 0 || len(got) != 1 {
			t.Errorf("%d events were removed, and %v delivered", removed, got)
		}
	})
}

func TestScavengeWithOutdatedSurvey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.append("a-1", 2)
		w.change("a-1", firn.Delete{})
		outdated := w.survey(hold.Options{})
		w.scavenge()
		item := &command.ScavengeAt{Micros: record.Micros(time.Now()), Scavenge: command.Scavenge{ID: firn.NewID()}, Salt: firn.NewID(), Kept: outdated.Kept}
		if r := w.s.Apply(item)[0]; r.Err == nil || r.Err.Kind != firn.ErrStale {
			t.Errorf("a bound that names removed events: %v", r.Err)
		}
	})
}

// TestRandomHolds changes streams and limits, also between a survey and its scavenge, while a group
// works now and then. The group gets every event that no scavenge has reported as lost. What was gone
// stays gone, and the store's own verification finds no event missing.
func TestRandomHolds(t *testing.T) {
	t.Parallel()
	first := testenv.Seed(t)
	for i := range testenv.Rounds(3, 100) {
		t.Run(fmt.Sprint("seed ", first+uint64(i)), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { randomHolds(t, rand.New(rand.NewPCG(first+uint64(i), 0))) })
		})
	}
}

func randomHolds(t *testing.T, r *rand.Rand) {
	g := firn.Group{Name: "g", All: true, Unordered: r.IntN(3) == 0, OnPark: firn.OnPark(r.IntN(2)), MaxAttempts: 1000, RetryMax: time.Second}
	if r.IntN(2) == 0 {
		g.Hold = 20 * time.Second
	}
	w := newWorld(t, g)
	var all []engine.Place
	next, handled := map[string]uint64{}, map[firn.Position]bool{}
	add := func(stream string, n int) {
		w.append(stream, n)
		head, _ := w.s.Engine().Head()
		for i := range n {
			all = append(all, engine.Place{Stream: stream, Revision: next[stream], Position: head - firn.Position(n-1-i)})
			next[stream]++
		}
	}
	change := func() {
		stream := fmt.Sprintf("%c-%d", "ab"[r.IntN(2)], r.IntN(3))
		limits := firn.Limits{MaxCount: uint64(r.IntN(3)), MaxAge: time.Duration(r.IntN(3)) * 5 * time.Second}
		switch add(stream, 1+r.IntN(3)); r.IntN(10) {
		case 0:
			w.change(stream, firn.Delete{})
		case 1:
			w.change(stream, firn.Truncate{Before: firn.Revision(r.Uint64N(next[stream] + 1))})
		case 2:
			w.change(stream, limits)
		case 3:
			limits.Category = firn.Category(stream)
			w.change(firn.CategoriesStream, limits)
		}
		time.Sleep(time.Duration(r.IntN(1500)) * time.Millisecond)
	}
	consume := func(most int, outcomes ...firn.Outcome) {
		u := w.join(0)
		defer u.Close()
		for range most {
			got, outcome := w.next(u, 1), outcomes[r.IntN(len(outcomes))]
			if got == nil {
				return
			}
			w.settle(u, outcome, got...)
			handled[got[0].Position] = handled[got[0].Position] || outcome == firn.Ack
		}
	}
	replay := func() {
		if _, err := w.c.Replay(t.Context(), firn.ParkedSelection{All: true}); err != nil {
			t.Fatal(err)
		}
	}
	gone, lost, reported := make([]bool, 0), uint64(0), uint64(0)
	for step := range 120 {
		switch n := r.IntN(20); {
		case n < 12:
			change()
		case n < 15:
			consume(r.IntN(12), firn.Ack, firn.Ack, firn.Ack, firn.RetryLater, firn.Park)
		case n == 15:
			replay()
		case n == 16:
			w.restart()
		case n == 17 && r.IntN(4) == 0: // more than a bound can name
			for i := range 130 {
				stream := fmt.Sprintf("b-%0500d", step*1000+i)
				add(stream, 1)
				w.change(stream, firn.Delete{})
			}
		default:
			survey := w.survey(hold.Options{})
			for range r.IntN(3) {
				change()
			}
			w.scavengeBy(survey)
			for _, loss := range survey.Losses {
				var events uint64
				_, _ = fmt.Sscan(loss.What, &events)
				reported += events
			}
			before := gone
			gone = w.gone(all)
			for i, e := range all {
				wasGone := i < len(before) && before[i]
				if wasGone && !gone[i] {
					t.Fatalf("step %d: %+v is back", step, e)
				}
				if !wasGone && gone[i] && !handled[e.Position] {
					lost++
				}
			}
			if lost > reported || reported > 0 && g.Hold == 0 {
				t.Fatalf("step %d: %d events are lost, and %d were reported", step, lost, reported)
			}
		}
	}
	replay()
	time.Sleep(2 * time.Second)
	consume(len(all), firn.Ack)
	for i, e := range all {
		if !handled[e.Position] && (i >= len(gone) || !gone[i]) {
			t.Fatalf("%+v was not delivered", e)
		}
	}
	survey := w.survey(hold.Options{})
	w.scavengeBy(survey)
	hidden, err := w.s.Engine().Hidden(all, time.Now())
	if survey.Holds != nil || !slices.Equal(hidden, w.gone(all)) || err != nil {
		t.Errorf("at the end, hidden events stay: %+v, %v", survey.Holds, err)
	}
}

// gone reports for each event whether the engine takes it for gone, and checks that just those are removed.
func (w *world) gone(events []engine.Place) []bool {
	w.t.Helper()
	gone, err := w.s.Engine().NotOwed(events, command.Cutoff{Position: w.created}, time.Now())
	if err != nil {
		w.t.Fatal(err)
	}
	for i, e := range events {
		if _, err := w.s.Engine().RecordAt(w.t.Context(), e.Position); err != nil && !gone[i] {
			w.t.Fatalf("%+v is not gone: %v", e, err)
		}
	}
	return gone
}
