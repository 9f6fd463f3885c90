package storetest

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

func (s scheduleTester) testRecur() {
	start := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	onDay := func(n int) time.Time { return start.AddDate(0, 0, n) }
	daily := func(catchUp firn.CatchUp, lastDay int) firn.Write {
		w := firn.ScheduleAt("daily", start, remind("daily-1"))
		w.Schedule.Recurrence = firn.Recurrence{Every: day, CatchUp: catchUp, Until: onDay(lastDay)}
		return w
	}
	s.append(daily(firn.CatchUpOnce, 2))
	s.ends(firn.ScheduleFired, "daily")
	s.answers(firn.ScheduleFired, daily(firn.CatchUpAll, 2)) // as at each start of an application
	longer := daily(firn.CatchUpAll, 4)
	longer.Schedule.Due = onDay(1) // a new start, among the days that have fired
	s.append(longer)
	if info := s.ends(firn.ScheduleFired, "daily"); info.Fired != 3 || !info.LastDue.Equal(onDay(4)) || !info.Recurrence.Equal(longer.Schedule.Recurrence) {
		s.t.Errorf("after three firings the schedule is %+v", info)
	}
	var got []firn.Occurrence
	for _, e := range s.read(firn.Query{Stream: "daily-1"}) {
		o, _ := firn.OccurrenceOf(e)
		if got = append(got, o); !e.Occurred.Equal(o.Due) {
			s.t.Errorf("the event for %v has occurred at %v", o.Due, e.Occurred)
		}
	}
	want := []firn.Occurrence{{Due: onDay(2), Missed: 2, FirstDue: start}, {Due: onDay(3), FirstDue: onDay(3)}, {Due: onDay(4), FirstDue: onDay(4)}}
	if !slices.Equal(got, want) {
		s.t.Errorf("the occurrences are %+v, want %+v", got, want)
	}

	set := firn.ScheduleEvery("later", day, remind("later-1"))
	set.Schedule.ID = firn.NewID()
	s.append(set)
	moved := s.answers(firn.SchedulePending, firn.RescheduleIn("later", 3*day))
	if again := s.answers(firn.SchedulePending, firn.ScheduleEvery("later", day, remind("later-1"), remind("later-2"))); !again.Due.Equal(moved.Due) {
		s.t.Errorf("the same interval changes the due time from %v to %v", moved.Due, again.Due)
	}
	set.Schedule.Recurrence.Every = 2 * day
	_ = s.fails(firn.ErrIDReused, set)
	flood := daily(firn.CatchUpAll, 1)
	flood.Schedule.Key, flood.Schedule.Recurrence.Every = "flood", time.Second
	_ = s.fails(firn.ErrTooLarge, flood)

	for _, w := range []firn.Write{
		firn.ScheduleEvery("e", 0, remind("e-1")),
		firn.ScheduleEvery("e", time.Millisecond, remind("e-1")),
		firn.ScheduleEvery("e", day, firn.To("e-1", firn.None, draft("T"))),
		firn.ScheduleEvery("e", day, firn.To("e-1", firn.Any, firn.Draft{Type: "T", Metadata: []byte("[]")})),
		firn.ScheduleEvery("e", day, firn.To("e-1", firn.Any, firn.Draft{Type: "T", Metadata: []byte(`{"$occurrence":1}`)})),
		firn.ScheduleEvery("e", day, remind("e-1"), firn.UnlessHas("e-1", "Reminded")),
		firn.ScheduleCron("e", "@daily", "", remind("e-1")),
	} {
		if _, err := s.Append(s.t.Context(), w); !errors.Is(err, firn.ErrInvalid) {
			s.t.Errorf("%+v gives %v", w.Schedule, err)
		}
	}
}

func (s scheduleTester) testDoomed() {
	says := func(want string, writes ...firn.Write) {
		s.t.Helper()
		if got := s.answers(firn.SchedulePending, writes...).Doomed; got != want {
			s.t.Errorf("the schedule is doomed by %q, want %q", got, want)
		}
	}
	deadline := func() firn.Write {
		w := firn.ScheduleIn("bill", day, remind("bill-1"), firn.UnlessHas("bill-1", "Paid"))
		w.Schedule.ID = firn.NewID()
		return w
	}
	says("", deadline(), firn.To("bill-2", firn.Any, draft("Paid")))
	byPayment := firn.DoomedByMatch(0, s.head()+3)
	paying := []firn.Write{deadline(), firn.To("bill-1", firn.Any, draft("Sent"), draft("Paid"), draft("Sent"))}
	says(byPayment, paying...)
	says(byPayment, paying...) // a retry
	s.refusesSetting(firn.ErrInvalid, byPayment, deadline(), remind("bill-3"))

	takeover := deadline()
	takeover.Schedule.CausationID = paying[0].Schedule.ID.String()
	says(byPayment, takeover)

	expecting := func(expect firn.Expectation) firn.Write {
		return firn.ScheduleIn("bill", day, firn.To("bill-1", expect, draft("Late")))
	}
	says("", expecting(firn.At(2)))
	says("", expecting(firn.At(5)))
	says(firn.DoomedByRevision("bill-1", firn.At(2)), expecting(firn.At(2)), remind("bill-1"))
	s.refusesSetting(firn.ErrInvalid, firn.DoomedByRevision("bill-1", firn.At(2)), expecting(firn.At(2)))
	s.refusesSetting(firn.ErrInvalid, firn.DoomedByRevision("bill-1", firn.None), expecting(firn.None))
}

func (s scheduleTester) refusesSetting(kind firn.Kind, text string, writes ...firn.Write) {
	s.t.Helper()
	head := s.head()
	if _, err := s.Append(s.t.Context(), writes...); !errors.Is(err, kind) || !strings.Contains(err.Error(), text) || s.head() != head {
		s.t.Errorf("got %v and %d new events, want the kind %v with %q", err, s.head()-head, kind, text)
	}
}

func (s scheduleTester) testDefaultCatchUp() {
	gets := func(want firn.CatchUp, key string, every time.Duration, given firn.CatchUp) firn.Write {
		s.t.Helper()
		w := firn.ScheduleEvery(key, every, remind("fee-1"))
		w.Schedule.ID, w.Schedule.Due, w.Schedule.Recurrence.CatchUp = firn.NewID(), time.Date(2999, 1, 1, 0, 0, 0, 0, time.UTC), given
		s.append(w)
		if got := s.ends(firn.SchedulePending, key).Recurrence.CatchUp; got != want {
			s.t.Errorf("%s, every %v, catches up %v, want %v", key, every, got, want)
		}
		return w
	}
	first := gets(firn.CatchUpAll, "fee", day, firn.CatchUpDefault)
	gets(firn.CatchUpOnce, "fee", day, firn.CatchUpOnce)
	gets(firn.CatchUpOnce, "fee", day, firn.CatchUpDefault)
	gets(firn.CatchUpOnce, "fee", 2*day, firn.CatchUpDefault)
	if !s.append(first).Repeated {
		s.t.Error("the retry of a setting without a policy is not recognised")
	}
	gets(firn.CatchUpOnce, "poll", day-time.Second, firn.CatchUpDefault)
	gets(firn.CatchUpAll, "poll", 7*day, firn.CatchUpDefault)
	gets(firn.CatchUpOnce, "poll", time.Minute, firn.CatchUpDefault)
}

func (s scheduleTester) testKeyOfOtherStreams() {
	hold := func(streams ...string) firn.Write {
		w := firn.ScheduleIn("hold", day)
		for _, stream := range streams {
			w.Schedule.Writes = append(w.Schedule.Writes, remind(stream))
		}
		return w
	}
	s.append(hold("account-ann"))
	s.refusesSetting(firn.ErrConflict, `"account-ann"`, remind("account-bob"), hold("account-bob"))
	s.append(hold("book-1", "account-ann"))
	s.refusesSetting(firn.ErrConflict, `"account-ann"`, hold("book-1", "account-bob"))
	s.append(hold("account-bob").RequirePending())
	s.append(firn.CancelSchedule("hold"))
	s.append(hold("account-ann"))
}

func (s scheduleTester) testStaysStopped() {
	atStartUp := func() firn.Write { return firn.ScheduleEvery("rent", day, remind("rent-1")) }
	anew := func() firn.Write {
		w := atStartUp()
		w.Schedule.In = new(day)
		return w
	}
	s.append(atStartUp(), remind("rent-1"))
	s.append(firn.CancelSchedule("rent"))
	s.refusesSetting(firn.ErrInvalid, "was cancelled", atStartUp())
	s.append(anew())
	s.append(atStartUp())
	if _, err := s.Change(s.t.Context(), "rent-1", firn.Any, firn.Delete{}); err != nil {
		s.t.Fatal(err)
	}
	s.refusesSetting(firn.ErrInvalid, "was deleted", atStartUp())
	s.append(firn.RescheduleIn("rent", 0))
	s.ends(firn.ScheduleSkipped, "rent")
	s.refusesSetting(firn.ErrInvalid, "was skipped", atStartUp())
	s.append(anew())
	s.append(atStartUp())

	finished := func() firn.Write {
		w, past := firn.ScheduleEvery("lease", day, remind("lease-1"), firn.UnlessHas("lease-1", "Closed")), time.Unix(1e9, 0)
		w.Schedule.Due, w.Schedule.Recurrence.Until = past, past
		return w
	}
	s.append(finished())
	s.ends(firn.ScheduleFired, "lease")
	s.append(firn.To("lease-1", firn.Any, draft("Closed")))
	s.answers(firn.ScheduleFired, finished())
}
