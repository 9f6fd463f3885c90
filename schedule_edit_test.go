package firn_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/internal/encoding/times"
)

// billing is a store with one schedule, and a clock. Times are in UTC and in 2026, as in "02-01 07:00".
type billing struct {
	t   *testing.T
	db  firn.Store
	now time.Time
}

const billingLayout = "01-02 15:04"

func newBilling(t *testing.T) *billing {
	b := &billing{t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	b.db = firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return b.now }, Cron: cron.Parse})
	return b
}

func (b *billing) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

// do takes a time to advance to, "cancel", "move DUE", or "RULE; ZONE; DUE; UNTIL" without the last parts.
// It returns the warning or the refusal.
func (b *billing) do(step string) string {
	b.t.Helper()
	if to, err := time.Parse("2006-"+billingLayout, "2026-"+step); err == nil {
		b.now = to
		b.must(b.db.(firn.Scheduler).ResumeSchedules(b.t.Context()))
		return ""
	}
	op := firn.CancelSchedule("fee").Schedule
	if due, moves := strings.CutPrefix(step, "move "); moves {
		op.Action = firn.ScheduleMove
		b.must(times.ParseDue("due", due, op))
	} else if step != "cancel" {
		parts := append(strings.Split(step, "; "), "", "", "")
		op = firn.ScheduleCron("fee", parts[0], parts[1], firn.To("plan-1", firn.Any, firn.Draft{Type: "Fee"})).Schedule
		if every, err := times.ParseEvery("every", parts[0]); err == nil {
			op.Recurrence = firn.Recurrence{Every: every}
		}
		op.Recurrence.CatchUp = firn.CatchUpAll
		if parts[2] != "" {
			b.must(times.ParseDue("due", parts[2], op))
		}
		if parts[3] != "" {
			b.must(times.ParseUntil("until", parts[3], op))
		}
	}
	done, err := b.db.Append(b.t.Context(), firn.Write{Schedule: op})
	if errors.Is(err, firn.ErrInvalid) {
		return "refused: " + err.Error()
	}
	b.must(err)
	return done.Schedules[0].Warning
}

// check runs steps, and compares when the events have occurred, and a part of all warnings and refusals.
func (b *billing) check(steps, fired, warns string) {
	b.t.Helper()
	var warnings string
	for step := range strings.SplitSeq(steps, " | ") {
		warnings += b.do(step)
	}
	var got []string
	for e, err := range b.db.Read(b.t.Context(), firn.Query{Stream: "plan-1"}) {
		b.must(err)
		got = append(got, e.Occurred.Format(billingLayout))
	}
	if strings.Join(got, ", ") != fired || !strings.Contains(warnings, warns) || warns == "" && warnings != "" {
		b.t.Errorf("%s\nfires at %s and warns %q\nwant     %s and %q", steps, strings.Join(got, ", "), warnings, fired, warns)
	}
}

func TestAnEditChargesEachPeriodOnce(t *testing.T) {
	const (
		six, nine, evening = "0 6 1 * *; Europe/Zurich", "0 9 1 * *; Europe/Zurich", "0 18 1 * *; Europe/Zurich"
		newYork            = "0 6 1 * *; America/New_York"
		adds, drops        = "would add a firing at 2026-02-01", "would drop the firing at 2026-02-01"
	)
	for _, c := range []struct{ steps, fired, warns string }{
		{"01-15 00:00 | " + six + " | 02-01 07:00 | " + nine + " | " + nine + " | 03-02 00:00", "02-01 05:00, 03-01 08:00", adds},
		{"01-15 00:00 | " + six + " | 02-01 07:00 | " + newYork + " | 03-02 00:00", "02-01 05:00, 03-01 11:00", adds},
		{"01-15 00:00 | " + evening + " | 02-01 07:00 | " + six + " | " + six + " | 03-02 00:00", "02-01 17:00, 03-01 05:00", drops},
		{"01-15 00:00 | " + newYork + " | 02-01 07:00 | " + six + " | 03-02 00:00", "02-01 11:00, 03-01 05:00", drops},
		{"01-15 00:00 | " + evening + " | 02-01 07:00 | " + six + " | " + nine + " | 03-02 00:00", "02-01 08:00, 03-01 08:00", drops},
		{"01-15 00:00 | 0 0 1 * *; Europe/Zurich | 02-01 01:00 | 0 0 1 * *; America/New_York | 0 9 1 * *; America/New_York | 03-02 00:00", "01-31 23:00, 03-01 14:00", adds},
		{"0 6 * * 1-5; UTC | 01-01 07:00 | 0 9 * * 1-5; UTC | 01-02 12:00", "01-01 06:00, 01-02 09:00", "would add a firing at 2026-01-01"},
		{"0 6 1 * *; UTC | 01-01 07:00 | 0 9 1 1,4,7,10 *; UTC | 04-02 00:00", "01-01 06:00, 04-01 09:00", "would add a firing at 2026-01-01"},
		{"0 6 1 * *; UTC | 01-10 00:00 | 0 6 15 * *; UTC | 02-20 00:00", "01-01 06:00, 02-15 06:00", "add a firing at 2026-01-15"},
		{"0 6 15 * *; UTC | 01-10 00:00 | 0 6 1 * *; UTC | 02-20 00:00", "01-15 06:00, 02-01 06:00", "drop the firing at 2026-01-15"},
		{"0 6 * * MON; UTC | 01-06 00:00 | 0 6 * * FRI; UTC | 01-17 00:00", "01-05 06:00, 01-16 06:00", "current week"},
		{"0 6 * * SAT; UTC | 01-03 12:00 | 0 6 * * SUN; UTC | 01-12 00:00", "01-03 06:00, 01-11 06:00", "current week"},
		{"0 6 * * SUN; UTC | 01-04 12:00 | 0 6 * * MON; UTC | 01-13 00:00", "01-04 06:00, 01-12 06:00", "current week"},
		{"0 6,18 * * *; UTC | 01-01 07:00 | 0 9,21 * * *; UTC | 01-02 10:00", "01-01 06:00, 01-01 21:00, 01-02 09:00", "current day"},
		{"03-29 00:00 | 30 2 * * *; Europe/Zurich | 03-29 01:10 | 30 3 * * *; Europe/Zurich | 03-30 12:00", "03-29 01:00, 03-30 01:30", "current day"},
		{"0 6 1 * *; UTC | 01-02 00:00 | move 2026-04-01T06:00Z | 0 9 1 * *; UTC | 04-02 00:00", "01-01 06:00, 04-01 09:00", "would add"},
		{"0 6 1 * *; UTC | 01-02 00:00 | move 2026-03-01 | 0 9 1 * *; UTC | 03-02 00:00", "01-01 06:00, 03-01 00:00, 03-01 09:00", "would add"},

		// What changes nothing about the period is quiet.
		{"01-15 00:00 | " + six + " | 02-15 07:00 | " + nine + " | " + newYork + " | 03-02 00:00", "02-01 05:00, 03-01 11:00", ""},
		{"01-15 00:00 | " + nine + " | 02-01 07:00 | " + evening + " | 02-02 00:00", "02-01 17:00", ""},
		{"02-01 07:00 | " + six + " | " + nine + " | 02-02 00:00", "02-01 08:00", ""},
		{"0 22 * * *; America/New_York | 01-01 04:00 | 0 22 * * *; Europe/Berlin | 0 22 * * *; America/New_York | 01-02 04:00", "01-01 03:00, 01-02 03:00", ""},
		{"0 6 * * *; UTC | 01-01 07:00 | 0 6 * * *; America/Los_Angeles; 2026-01-02 | 0 7 * * *; America/Los_Angeles | 01-03 00:00", "01-01 06:00, 01-02 15:00", "apply only from 2026-01-02T15"},
		{"0 6 1 * *; UTC | 01-10 00:00 | 0 6 1 1 *; UTC | 08-10 00:00 | 0 9 1 1 *; UTC", "01-01 06:00", ""},
		{"30d | 02-20 00:00 | 45d | 03-05 00:00 | 30d | 03-20 00:00", "01-31 00:00, 03-17 00:00", ""},
		{"0 6 * * *; UTC | 01-01 12:00 | 0 6 * * MON-FRI; UTC | 01-05 12:00", "01-01 06:00, 01-02 06:00, 01-05 06:00", ""},
		{"*/20 * * * *; UTC | 01-01 00:25 | */30 * * * *; UTC | 01-01 01:00", "01-01 00:20, 01-01 00:30, 01-01 01:00", ""},
		{"30d | 02-20 00:00 | 31d | 03-10 00:00", "01-31 00:00, 03-03 00:00", ""},
		{"30d; ; 2026-01-01 | 03-05 00:00 | 32d; ; 2026-01-01 | 04-10 00:00", "01-01 00:00, 01-31 00:00, 03-02 00:00, 04-03 00:00", ""},

		// A firing is added or dropped only with a new start.
		{"0 6 1 * *; UTC | 01-10 00:00 | 0 6 1,15 * *; UTC | 01-20 00:00", "01-01 06:00", "would add a firing at 2026-01-15T06:00:00Z, so nothing was changed"},
		{"0 6 1 * *; UTC | 01-10 00:00 | 0 6 1,15 * *; UTC; now | 01-20 00:00", "01-01 06:00, 01-15 06:00", "new start adds a firing at 2026-01-15"},
		{"0 6 1 * *; UTC | 01-10 00:00 | 0 6 1,15 * *; UTC; 2026-01-15T06:00Z | 01-20 00:00", "01-01 06:00, 01-15 06:00", ""},
		{"0 6 1,15 * *; UTC | 01-10 00:00 | 0 6 1 * *; UTC | 01-20 00:00", "01-01 06:00, 01-15 06:00", "refused"},
		{"0 6 1,15 * *; UTC | 01-01 07:00 | 0 9 1 * *; UTC | 01-20 00:00", "01-01 06:00, 01-15 06:00", "refused"},
		{"0 6 * * 1-5; UTC | 01-01 07:00 | 0 9 * * 1-4; UTC | 01-02 12:00", "01-01 06:00, 01-02 06:00", "refused"},
		{"0 23 * * *; America/Los_Angeles | 01-01 20:00 | 0 6 * * *; Asia/Tokyo | 01-02 22:00", "01-01 07:00, 01-02 07:00", "refused"},
		{"0 6 1 * *; UTC | 01-10 00:00 | 14d | 01-25 00:00", "01-01 06:00", "refused"},
		{"1d | 01-02 01:00 | 0 6 * * *; UTC | 01-02 12:00", "01-02 00:00", "refused"},
		{"30d | 02-01 00:00 | 7d | 02-10 00:00", "01-31 00:00", "refused"},
		{"30d | 02-01 00:00 | 60d | 03-10 00:00", "01-31 00:00, 03-02 00:00", "refused"},
		{"0 6 1 * *; UTC | 01-01 07:00 | cancel | 0 6 1 * *; UTC | 02-02 00:00", "01-01 06:00", "was cancelled"},
		{"0 6 1 * *; UTC | 01-01 07:00 | cancel | 0 9 1 * *; UTC; now | 01-02 00:00", "01-01 06:00, 01-01 09:00", "new start adds a firing at 2026-01-01T09"},
		{"0 18 1 * *; UTC | 01-01 07:00 | 0 6 1 * *; UTC; now | 02-02 00:00", "02-01 06:00", ""},
		{"0 9 1-7 * MON; UTC | 01-10 00:00 | 0 9 * * MON#1; UTC | 02-10 00:00", "02-02 09:00", `write "0 9 * * MON#1"`},
	} {
		newBilling(t).check(c.steps, c.fired, c.warns)
	}
}

func TestDatesAreInTheZoneOfTheSchedule(t *testing.T) {
	const rent = "0 0 1 3,6,9,12 *; Europe/Zurich; "
	for _, c := range []struct{ steps, fired string }{
		{rent + "2026-09-01 | 09-02 00:00 | " + rent + "2026-09-01 | 12-02 00:00", "08-31 22:00, 11-30 23:00"},
		{"0 6 1 * *; Asia/Tokyo; 2026-09-01 | 09-02 00:00", "08-31 21:00"},
		{"0 22 * * *; America/New_York; 2026-09-01; 2026-09-01 | 09-09 00:00", "09-02 02:00"},
		{"0 0,23 * * *; America/Santiago; 2026-09-06; 2026-09-06 | 09-09 00:00", "09-06 04:00, 09-07 02:00"}, // this day has no midnight
		{"0 6 1 * *; UTC; 2026-02-01; 2026-03-01 | 05-01 00:00 | 0 6 1 * *; UTC; 2026-02-01; 2026-03-01", "02-01 06:00, 03-01 06:00"},
		{"0 6 1 * *; Asia/Tokyo; 2026-02-01; 2026-03-01 Asia/Tokyo | 05-01 00:00", "01-31 21:00, 02-28 21:00"},
		{"12h; ; 2026-01-02; 2026-01-02 | 01-09 00:00", "01-02 00:00, 01-02 12:00"},
		{"0 6 1 * *; Asia/Tokyo | move 2026-02-10 | 02-20 00:00", "02-09 15:00"},
		{"0 6 1 * *; Asia/Tokyo; 2026-02-01 | 02-15 00:00 | 0 6 1 * *; UTC; 2026-02-01 | 03-02 00:00", "01-31 21:00, 03-01 06:00"},

		// Firn 0.5 stored a date as its midnight in UTC.
		{rent + "2026-09-01T00:00:00Z | " + rent + "2026-09-01 | 12-02 00:00", "11-30 23:00"},
		{"0 6 1 * *; UTC; ; 2026-02-01T00:00:00Z | 0 6 1 * *; UTC; ; 2026-02-01 | 03-02 00:00 | 0 6 1 * *; UTC; ; 2026-02-01", "01-01 06:00"},
	} {
		newBilling(t).check(c.steps, c.fired, "")
	}
}

func TestRandomEditsKeepOneFiringInEachPeriod(t *testing.T) {
	zones := []string{"UTC", "Europe/Zurich", "America/New_York", "Asia/Tokyo"}
	for seed := range uint64(40) {
		random, b := rand.New(rand.NewPCG(seed, 0)), newBilling(t)
		isWeekly := seed%2 == 1
		rule := func() string {
			day, weekday := fmt.Sprint(1+random.IntN(2)*random.IntN(27)), "*"
			if isWeekly {
				day, weekday = "*", fmt.Sprint(1+random.IntN(6))
			}
			return fmt.Sprintf("0 %d %s * %s; %s", random.IntN(24), day, weekday, zones[random.IntN(len(zones))])
		}
		first, last, end, want := "0 6 28 * *; UTC", "0 6 15 * *; UTC", "10-20 00:00", 10
		if isWeekly {
			first, last, end, want = "0 6 * * 3; UTC", "0 6 * * 3; UTC", "10-04 00:00", 36
		}
		b.do("01-25 12:00")
		b.do(first)
		b.do("01-29 12:00")
		for b.now.Month() < time.September {
			b.do(rule())
			b.do(b.now.Add(time.Duration(random.IntN(1+random.IntN(200))) * time.Hour).Format(billingLayout))
		}
		b.do(last)
		b.do(end)
		info, err := b.db.(firn.Scheduler).Schedule(t.Context(), "fee")
		if b.must(err); info.Fired != uint64(want) {
			t.Errorf("seed %d: it has fired %d times, want %d", seed, info.Fired, want)
		}
	}
}
