//go:build integration

package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/enginetest/vector"
)

// fireAll sends each proposal twice, as two leaders might.
func (s *scheduling) fireAll() {
	for fire := s.due(); fire != nil; fire = s.due() {
		s.Apply(fire, fire)
	}
}

// wantEvents compares the stream and the metadata of all events.
func (s *scheduling) wantEvents(want ...string) {
	s.t.Helper()
	var lines []string
	for e, err := range s.Read(s.t.Context(), firn.Query{All: true}) {
		s.must(err)
		lines = append(lines, e.Stream+" "+string(e.Metadata))
	}
	if got := strings.Join(lines, "\n"); got != strings.Join(want, "\n") {
		s.t.Errorf("the events are\n%s\nwant\n%s", got, strings.Join(want, "\n"))
	}
}

func (s *scheduling) wantRefusal(kind firn.Kind, item command.Item) {
	s.t.Helper()
	if err := s.Apply(item)[0].Err; err == nil || !errors.Is(err, kind) {
		s.t.Errorf("the answer is %v, want %v", err, kind)
	}
}

func TestCatchingUpHoldsBackOnlyItsStreams(t *testing.T) {
	s := openScheduling(t)
	s.now = time.Date(2030, 3, 30, 0, 0, 0, 0, time.UTC) // summer time begins on the next day
	each := firn.ScheduleCron("each", "30 2 * * *", "Europe/Zurich", firn.To("each", firn.Any, firn.Draft{Type: "Due", Metadata: []byte(`{"a":{}} `)}))
	once := firn.ScheduleCron("once", "0 9 * * *", "Europe/Zurich", dueEvent("once", ""))
	once.Schedule.Recurrence.CatchUp = firn.CatchUpOnce
	s.Apply(s.item(each, firn.ScheduleIn("single", 36*time.Hour, dueEvent("each", "")), firn.ScheduleIn("other", 70*time.Hour, dueEvent("other", "")), once))
	s.now = s.now.AddDate(0, 0, 3)
	s.fireAll()
	s.wantEvents(
		`each {"a":{},"$occurrence":{"due":"2030-03-30T01:30:00Z","missed":0,"first_due":"2030-03-30T01:30:00Z"}}`,
		`once {"$occurrence":{"due":"2030-04-01T07:00:00Z","missed":2,"first_due":"2030-03-30T08:00:00Z"}}`,
		`other `,
		`each {"a":{},"$occurrence":{"due":"2030-03-31T01:00:00Z","missed":0,"first_due":"2030-03-31T01:00:00Z"}}`,
		`each `,
		`each {"a":{},"$occurrence":{"due":"2030-04-01T00:30:00Z","missed":0,"first_due":"2030-04-01T00:30:00Z"}}`,
	)
}

func TestNoOccurrenceFiresTwiceOrIsLost(t *testing.T) {
	s := openScheduling(t)
	daily := func(start time.Time) *command.Append {
		w := firn.ScheduleCron("k", "@daily", "UTC", dueEvent("a", ""))
		w.Schedule.Due, w.Schedule.Recurrence.CatchUp = start, firn.CatchUpOnce
		return s.item(w)
	}
	start := s.now
	s.Apply(daily(start))
	overtaken := daily(start.Add(-time.Hour))
	s.fireAll()
	s.wantRefusal(firn.ErrBusy, overtaken)
	s.Apply(daily(start))
	s.wantRefusal(firn.ErrInvalid, s.item(firn.RescheduleIn("k", time.Hour)))
	byOldClient := firn.ScheduleIn("k", 0, dueEvent("a", ""))
	byOldClient.Schedule.CausationID = s.show("k").ID.String()
	s.wantRefusal(firn.ErrInvalid, s.item(byOldClient))

	s.now = s.now.AddDate(0, 0, 1)
	refused, err := enginetest.Due(s.Engine(), s.now, func(*engine.DueSchedule) *firn.Error { return firn.Errorf(firn.ErrForbidden, "no") })
	s.must(err)
	s.Apply(refused)
	s.now = s.now.AddDate(0, 0, 1)
	s.fireAll()
	s.Apply(daily(time.Time{}))

	s.now = s.now.AddDate(0, 0, 1)
	early := s.due() // by a clock that is then corrected
	s.now = s.now.AddDate(0, 0, -1)
	s.Apply(early)
	s.fireAll()
	s.wantEvents(
		`a {"$occurrence":{"due":"2030-01-01T00:00:00Z","missed":0,"first_due":"2030-01-01T00:00:00Z"}}`,
		`a {"$occurrence":{"due":"2030-01-03T00:00:00Z","missed":1,"first_due":"2030-01-02T00:00:00Z"}}`,
	)
}

func TestSettingARecurringScheduleAgain(t *testing.T) {
	s := openSchedulingAt(t, command.Version7) // at which a cancelled one comes back, and one may lose a stream
	start := s.now.AddDate(0, -1, 0)
	fee := func(expression string, more ...firn.Write) *command.Append {
		w := firn.ScheduleCron("fee", expression, "UTC", append(more, dueEvent("a", ""))...)
		w.Schedule.Due, w.Schedule.Recurrence.CatchUp = start, firn.CatchUpAll
		return s.item(w)
	}
	leaves := func(item *command.Append, due string) {
		t.Helper()
		s.do(item)
		s.fireAll()
		if info := s.show("fee"); info.Fired != 1 || info.Due.Format(time.DateTime) != due {
			t.Fatalf("it has fired %d times and is due at %v, want once and %s", info.Fired, info.Due, due)
		}
	}
	leaves(fee("0 6 2 * *"), "2030-01-02 06:00:00")
	s.do(s.item(firn.CancelSchedule("fee")))
	leaves(fee("0 6 2 * *", dueEvent("audit", "")), "2030-01-02 06:00:00")
	leaves(fee("0 7 2 * *"), "2030-01-02 07:00:00")
	s.do(s.item(firn.CancelSchedule("fee")))
	leaves(fee("0 7 2 * *"), "2030-01-02 07:00:00")
	s.do(s.item(firn.RescheduleIn("fee", 48*time.Hour)))
	leaves(fee("0 7 2 * *"), "2030-01-03 00:00:00")

	s.now = s.show("fee").Due
	s.wantRefusal(firn.ErrBusy, fee("@monthly"))
	s.now = s.now.Add(time.Hour)
	s.wantRefusal(firn.ErrInvalid, fee("@monthly"))
}

func TestAnEditThatAFiringOvertakes(t *testing.T) {
	s := openScheduling(t)
	fee := func(expression string) *command.Append {
		return s.item(firn.ScheduleCron("fee", expression, "UTC", dueEvent("a", "")))
	}
	s.do(fee("0 6 1 * *"))
	s.now = s.show("fee").Due.Add(-time.Millisecond)
	overtaken := fee("0 9 1 * *")
	s.now = s.now.Add(time.Millisecond)
	s.fireAll()
	s.wantRefusal(firn.ErrBusy, overtaken)
	s.do(fee("0 9 1 * *"))
	if due := s.show("fee").Due.Format(time.DateTime); due != "2030-02-01 09:00:00" {
		t.Errorf("it is due at %s, want in February", due)
	}
}

func TestARepeatedSettingIsNoEdit(t *testing.T) {
	s := openScheduling(t)
	first := firn.ScheduleCron("fee", "0 6 30 * *", "UTC", dueEvent("a", ""))
	first.Schedule.ID = firn.NewID()
	s.do(s.item(first))
	s.do(s.item(firn.ScheduleCron("fee", "0 6 2 * *", "UTC", dueEvent("a", ""))))
	s.now = s.now.AddDate(0, 0, 2)
	s.fireAll()
	if got := s.item(first).Writes[0].Schedule.Warning; !strings.HasPrefix(got, "its cron expression leaves out") {
		t.Errorf("the warning is %q, want only that of short months", got)
	}
}

// Firn 0.5 sent the midnight of a date in UTC, without a mark.
func TestRetryOfADateFromFirn05(t *testing.T) {
	s := openScheduling(t)
	set := firn.ScheduleCron("k", "@monthly", "Asia/Tokyo", dueEvent("a", ""))
	set.Schedule.ID, set.Schedule.Due, set.Schedule.Recurrence.Until = firn.NewID(), s.now.AddDate(0, 1, 0), s.now.AddDate(1, 0, 0)
	move := firn.RescheduleAt("k", s.now.AddDate(0, 3, 0))
	move.Schedule.ID = firn.NewID()
	s.do(s.item(set))
	s.do(s.item(move))
	s.do(s.item(firn.ScheduleCron("k", "@monthly", "Asia/Tokyo", dueEvent("a", ""))))
	set.Schedule.DueIsDate, set.Schedule.UntilIsDate, move.Schedule.DueIsDate = true, true, true
	for _, w := range []firn.Write{set, move} {
		if result := s.Apply(s.item(w))[0]; result.Err != nil || !result.Appended.Repeated {
			t.Errorf("action %d gives %+v", w.Schedule.Action, result)
		}
	}
}

// Apply accepts a zone that only the leader knows. A later leader that does not know it says so.
func TestZoneOfAnotherLeader(t *testing.T) {
	s := openScheduling(t)
	set := s.item(firn.ScheduleCron("k", "@daily", "UTC", dueEvent("a", "")))
	set.Writes[0].Schedule.Recurrence.TimeZone = "Mars/Olympus"
	s.Apply(set)
	s.now = s.now.AddDate(0, 0, 1)
	s.fireAll()
	if info := s.show("k"); info.State != firn.ScheduleFailed || !strings.Contains(info.Reason.Message, "Mars/Olympus") {
		t.Errorf("the schedule is %+v", info)
	}
}

func version6ScheduleVectors(t *testing.T) (made []vector.Vector) {
	s := openSchedulingAt(t, command.Version7)
	hourly := firn.ScheduleCron("k", "@hourly", "UTC", dueEvent("a-1", ""))
	doomed := firn.ScheduleIn("l", time.Hour, dueEvent("a-1", ""), firn.UnlessHas("a-1", "Due"))
	hourly.Schedule.ID, doomed.Schedule.ID = firn.ID{1}, firn.ID{2}
	s.do(s.item(hourly))
	s.now = s.now.Add(time.Hour)
	s.fireAll()
	s.do(s.item(doomed))
	all, zeros := s.keys(), strings.Repeat("\x00", 7)
	for name, key := range map[string]string{"recurring": "wkk", "firing": "wf" + zeros + "\x01" + zeros + "\x02", "receipt-with-doom": "wi" + string(doomed.Schedule.ID[:])} {
		made = append(made, vector.Vector{Name: name, Fields: []vector.Field{vector.Expect("ok"), vector.F("key", fmt.Sprintf("%x", key))}, Bytes: []byte(all[key])})
	}
	for e, err := range s.Read(t.Context(), firn.Query{Stream: "a-1"}) {
		s.must(err)
		made = append(made, vector.Vector{Name: "occurrence", Fields: []vector.Field{vector.Expect("ok"), vector.F("id", e.ID.String())}, Bytes: e.Metadata})
	}
	return made
}
