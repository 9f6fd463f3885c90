package storetest

import (
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// scheduleTester tests a store that is a [firn.Scheduler]. Its schedules are due in the
// past or in a day, so that nothing depends on how fast the test runs.
type scheduleTester struct {
	*tester
	firn.Scheduler
}

const day = 24 * time.Hour

func testSchedules(s *tester) {
	scheduler, ok := s.Store.(firn.Scheduler)
	if !ok {
		return
	}
	sub := func(name string, test func(scheduleTester)) {
		s.sub(name, func(s *tester) { test(scheduleTester{s, scheduler}) })
	}
	sub("fire", scheduleTester.testFire)
	sub("cancel", scheduleTester.testCancel)
	sub("not appended", scheduleTester.testNotAppended)
	sub("stopped meanwhile", scheduleTester.testStopped)
	sub("same id", scheduleTester.testSameID)
	sub("list", scheduleTester.testList)
	sub("refused", scheduleTester.testRefused)
	sub("recur", scheduleTester.testRecur)
	sub("doomed", scheduleTester.testDoomed)
	sub("default catch-up", scheduleTester.testDefaultCatchUp)
	sub("key of other streams", scheduleTester.testKeyOfOtherStreams)
	sub("stays stopped", scheduleTester.testStaysStopped)
}

func remind(stream string) firn.Write { return firn.To(stream, firn.Any, draft("Reminded")) }

// answers appends, and ends the test unless the first operation answers with a state.
func (s scheduleTester) answers(state firn.ScheduleState, writes ...firn.Write) firn.ScheduleResult {
	s.t.Helper()
	results := s.append(writes...).Schedules
	if len(results) == 0 || results[0].State != state {
		s.t.Fatalf("the results are %+v, want the state %v", results, state)
	}
	return results[0]
}

// ends waits until a schedule is no longer pending.
func (s scheduleTester) ends(state firn.ScheduleState, key string) firn.ScheduleInfo {
	s.t.Helper()
	for giveUp := time.Now().Add(2 * time.Minute); ; time.Sleep(time.Millisecond) {
		info, err := s.Schedule(s.t.Context(), key)
		if info.State == state {
			return info
		}
		if info.State != firn.SchedulePending || time.Now().After(giveUp) {
			s.t.Fatalf("the schedule is %+v (%v), want the state %v", info, err, state)
		}
	}
}

func (s scheduleTester) testFire() {
	set := firn.ScheduleIn("a", -time.Hour, remind("a-1"), remind("a-2"))
	id := firn.NewID()
	set.Schedule.ID = id
	if r := s.answers(firn.SchedulePending, set); !r.Overdue || r.ID != id {
		s.t.Errorf("a time in the past gives %+v", r)
	}
	info := s.ends(firn.ScheduleFired, "a")
	if r := s.answers(firn.ScheduleFired, set); !r.Repeated {
		s.t.Errorf("the same setting gives %+v", r)
	}
	events := s.read(firn.Query{Category: "a"})
	for n, e := range events {
		if e.ID != firn.DeriveID(id, n) || e.CausationID != id.String() || e.Count != 2 {
			s.t.Errorf("event %d of the schedule %s is %s", n, id, eventLine(e))
		}
	}
	if r := s.answers(firn.ScheduleFired, firn.CancelSchedule("a"), remind("other-1")); len(events) != 2 || r.Position != events[1].Position {
		s.t.Errorf("after %d events, a late cancellation gives %+v", len(events), r)
	}
	s.fails(firn.ErrConflict, remind("other-1"), firn.CancelSchedule("a").RequirePending())

	s.answers(firn.SchedulePending, firn.ScheduleIn("a", day, info.Writes...))
	s.answers(firn.ScheduleFired, set)
	s.answers(firn.SchedulePending, firn.RescheduleAt("a", time.Unix(-1, 0)))
	s.ends(firn.ScheduleFired, "a")
	if n := len(s.read(firn.Query{Category: "a"})); n != 4 {
		s.t.Errorf("the key was used twice, and there are %d events, want 4", n)
	}
}

func (s scheduleTester) testCancel() {
	place := []firn.Write{firn.To("b-1", firn.None, draft("Placed")), firn.ScheduleIn("b", day, remind("b-1"))}
	pay := []firn.Write{firn.To("b-1", firn.At(0), draft("Paid")), firn.CancelSchedule("b").RequirePending()}
	s.fails(firn.ErrConflict, pay[0], place[1])
	s.answers(firn.ScheduleNone, firn.CancelSchedule("b"))
	s.answers(firn.SchedulePending, place...)
	s.answers(firn.ScheduleCancelled, pay...)
	s.answers(firn.ScheduleCancelled, firn.CancelSchedule("b"))
	s.answers(firn.ScheduleCancelled, firn.RescheduleIn("b", 0))

	next := s.answers(firn.SchedulePending, place[1])
	s.answers(firn.ScheduleCancelled, place...)
	s.answers(firn.ScheduleCancelled, pay...)
	if info, err := s.Schedule(s.t.Context(), "b"); info.State != firn.SchedulePending || info.ID != next.ID || s.head() != next.Position {
		s.t.Errorf("retries have left %+v (%v), want %+v", info, err, next)
	}
	s.fails(firn.ErrPartialRepeat, place[0], firn.CancelSchedule("another"))
}

func (s scheduleTester) testNotAppended() {
	paid := draft("Paid")
	paid.Tags = []string{"order:42"}
	unless := func(tag string) firn.Write {
		return firn.Unless(firn.Match{{Types: []string{"Paid"}, Tags: []string{tag}}})
	}
	if err := s.PauseSchedules(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	s.append(
		firn.ScheduleIn("c1", -day, remind("c-1"), unless("order:42")),
		firn.ScheduleIn("c2", -day, firn.To("c-1", firn.None, draft("T"))),
		firn.ScheduleIn("c3", -day, remind("c-1"), remind("c-3")),
		firn.ScheduleIn("c4", -day, remind("c-4"), unless("order:43")))
	s.append(firn.To("c-1", firn.Any, paid))
	paused := s.change("c-3", firn.Tombstone{})
	if err := s.ResumeSchedules(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	s.ends(firn.ScheduleSkipped, "c1")
	s.ends(firn.ScheduleSkipped, "c2")
	s.want(firn.ErrTombstoned, s.ends(firn.ScheduleFailed, "c3").Reason)
	s.ends(firn.ScheduleFired, "c4")
	var types []string
	for _, e := range s.read(firn.Query{All: true, System: true, From: position(paused + 1)}) {
		types = append(types, e.Type)
	}
	if want := []string{firn.TypeScheduleSkipped, firn.TypeScheduleSkipped, firn.TypeScheduleFailed, "Reminded"}; !slices.Equal(types, want) {
		s.t.Errorf("the log has %q, want %q", types, want)
	}
	s.fails(firn.ErrTombstoned, firn.ScheduleIn("c3", day, remind("c-3")))
	s.answers(firn.ScheduleSkipped, firn.CancelSchedule("c1"))
	s.fails(firn.ErrConflict, firn.CancelSchedule("c3").RequirePending())
	if n, err := s.CancelSchedules(s.t.Context(), "c"); n != 1 || err != nil {
		s.t.Errorf("%d were cancelled (%v), want the failed one", n, err)
	}
}

func (s scheduleTester) testStopped() {
	s.append(firn.To("f-1", firn.Any, draft("Placed")), firn.To("f-2", firn.Any, draft("Placed")))
	s.append(
		firn.To("f-4", firn.Any, draft("Paid")),
		firn.ScheduleIn("deleted", day, firn.To("f-1", firn.At(0), draft("Overdue"))),
		firn.ScheduleIn("truncated", day, remind("f-2"), firn.UnlessHas("f-2", "Paid")),
		firn.ScheduleIn("came and went", day, remind("f-2"), firn.Check("f-3", firn.None)),
		firn.ScheduleIn("paid with it", day, remind("f-2"), firn.UnlessHas("f-4", "Paid")),
		firn.ScheduleIn("untouched", day, remind("f-2"), firn.UnlessHas("f-2", "Cancelled")))
	s.append(firn.To("f-2", firn.Any, draft("Paid"), draft("Closed")), firn.To("f-3", firn.Any, draft("Paid")))
	s.change("f-1", firn.Delete{})
	s.change("f-2", firn.Truncate{Before: 2})
	s.change("f-3", firn.Delete{})
	s.change("f-4", firn.Tombstone{})
	for _, key := range []string{"deleted", "truncated", "came and went", "paid with it"} {
		s.append(firn.RescheduleIn(key, -day))
		s.want(firn.ErrConflict, s.ends(firn.ScheduleSkipped, key).Reason)
	}
	s.append(firn.RescheduleIn("untouched", -day))
	s.ends(firn.ScheduleFired, "untouched")
}

func (s scheduleTester) testSameID() {
	withID := func(id firn.ID, w firn.Write) firn.Write {
		w.Schedule.ID = id
		return w
	}
	set, move := firn.NewID(), firn.NewID()
	for range 2 {
		s.answers(firn.SchedulePending, withID(set, firn.ScheduleIn("g", day, remind("g-1"))))
		s.answers(firn.SchedulePending, withID(move, firn.RescheduleIn(set.String(), 2*day)))
	}
	for _, w := range []firn.Write{
		withID(set, firn.ScheduleIn("g", 2*day, remind("g-1"))),
		withID(set, firn.ScheduleAt("g", time.Unix(0, 0).Add(day), remind("g-1"))),
		withID(set, firn.ScheduleIn("g", day, remind("g-2"))),
		withID(set, firn.ScheduleIn("g", day, firn.To("g-1", firn.Any, draft("Other")))),
		withID(set, firn.ScheduleIn("g", day, remind("g-1"), firn.UnlessHas("g-1", "Paid"))),
		withID(move, firn.RescheduleIn("g", day)),
	} {
		s.fails(firn.ErrIDReused, w)
	}
	if info, err := s.Schedule(s.t.Context(), set.String()); info.Key != "g" {
		s.t.Errorf("its id shows %+v (%v)", info, err)
	}
	s.answers(firn.ScheduleCancelled, firn.CancelSchedule(set.String()))
}

func (s scheduleTester) testList() {
	second := s.answers(firn.SchedulePending, firn.ScheduleIn("d/3", 2*day, remind("d-1")),
		firn.ScheduleIn("d/1", 3*day, remind("d-1")), firn.ScheduleIn("d/2", day, remind("d-1")), firn.ScheduleIn("d0", day, remind("d-1")))
	lists := func(want string, q firn.ScheduleQuery) {
		s.t.Helper()
		infos, err := collect(s.Schedules(s.t.Context(), q))
		var keys []string
		for _, info := range infos {
			keys = append(keys, info.Key)
		}
		if got := strings.Join(keys, " "); got != want || err != nil {
			s.t.Errorf("%+v lists %q (%v), want %q", q, got, err, want)
		}
	}
	lists("d/2 d/3 d/1", firn.ScheduleQuery{Prefix: "d/"})
	lists("d/1 d/2", firn.ScheduleQuery{Prefix: "d/", ByKey: true, Limit: 2})
	lists("d/2 d/3", firn.ScheduleQuery{Prefix: "d/", DueBy: second.Due})
	lists("d/1", firn.ScheduleQuery{Prefix: "d/", After: firn.ScheduleCursor{Key: second.Key, Due: second.Due}})
	if n, err := s.CancelSchedules(s.t.Context(), "d/"); n != 3 || err != nil {
		s.t.Errorf("%d were cancelled (%v), want 3", n, err)
	}
	lists("d0", firn.ScheduleQuery{Prefix: "d"})
	lists("d/1 d/2 d/3", firn.ScheduleQuery{Prefix: "d", State: firn.ScheduleCancelled})
}

func (s scheduleTester) testRefused() {
	ok := remind("e-1")
	for _, w := range []firn.Write{
		firn.ScheduleIn("", day, ok),
		firn.ScheduleIn("e\x00", day, ok),
		firn.ScheduleIn("e ", day, ok),
		firn.ScheduleAt("e", time.Time{}, ok),
		firn.ScheduleAt("e", time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC), ok),
		firn.ScheduleIn("e", day),
		firn.ScheduleIn("e", day, firn.Check("e-1", firn.None)),
		firn.ScheduleIn("e", day, remind("$e")),
		firn.ScheduleIn("e", day, firn.To("e-1", firn.Any, draft(""))),
		firn.ScheduleIn("e", day, ok, firn.Check("e-1", firn.None), firn.Check("e-1", firn.Exists)),
		firn.ScheduleIn("e", day, ok, firn.Unless(nil)),
		firn.ScheduleIn("e", day, ok, firn.UnlessSince(firn.Match{{All: true}}, firn.Mark{At: 1 << 40})),
		firn.ScheduleIn("e", day, ok, firn.CancelSchedule("f")),
		ok.RequirePending(),
	} {
		s.fails(firn.ErrInvalid, remind("e-2"), w)
	}
	s.fails(firn.ErrInvalid, firn.CancelSchedule("e"), firn.ScheduleIn("e", day, ok))
	s.fails(firn.ErrTooLarge, firn.CancelSchedule(strings.Repeat("e", firn.ScheduleKeyBytesMax+1)))
	s.fails(firn.ErrTooLarge, ok, firn.ScheduleIn("e", day, firn.To("e-1", firn.Any, drafts(firn.AppendEventsMax)...)))
	_, err := s.Schedule(s.t.Context(), "e")
	s.want(firn.ErrNotFound, err)
	_, err = s.CancelSchedules(s.t.Context(), "")
	s.want(firn.ErrInvalid, err)
}
