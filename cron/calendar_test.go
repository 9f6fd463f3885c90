package cron_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestNext(t *testing.T) {
	for _, c := range []struct{ expression, zone, times string }{ // the first time is the start, and all are in UTC
		{"30 2 * * *", "Europe/Zurich", "2024-03-30T00:00 2024-03-30T01:30 2024-03-31T01:00 2024-04-01T00:30"},
		{"30 2 * * *", "Europe/Zurich", "2024-10-26T12:00 2024-10-27T00:30 2024-10-28T01:30"},
		{"30 2 * * *", "Europe/Zurich", "2024-10-27T01:10 2024-10-28T01:30"},
		{"@hourly", "Europe/Zurich", "2024-10-26T23:30 2024-10-27T00:00 2024-10-27T01:00 2024-10-27T02:00"},
		{"@monthly", "Asia/Kathmandu", "2024-01-15T00:00 2024-01-31T18:15 2024-02-29T18:15"},
		{"0 0 L * *", "UTC", "2024-01-31T00:00 2024-02-29T00:00 2024-03-31T00:00"},
		{"0 0 LW * *", "UTC", "2024-03-01T00:00 2024-03-29T00:00"},
		{"0 0 31 * *", "UTC", "2024-01-31T00:00 2024-03-31T00:00"},
		{"0 6 30L * *", "Europe/Zurich", "2027-01-01T00:00 2027-01-30T05:00 2027-02-28T05:00 2027-03-30T04:00 2027-04-30T04:00"},
		{"0 0 15,29L * *", "UTC", "2028-01-20T00:00 2028-01-29T00:00 2028-02-15T00:00 2028-02-29T00:00 2028-03-15T00:00"},
		{"0 0 31l 3,6 *", "UTC", "2024-01-01T00:00 2024-03-31T00:00 2024-06-30T00:00 2025-03-31T00:00"},
		{"0 0 30L 1,3 *", "UTC", "2024-01-31T00:00 2024-03-30T00:00"},
		{"0 0 30L 2 *", "UTC", "2024-01-31T00:00 2024-02-29T00:00 2025-02-28T00:00"},
		{"0 0 29L 2 *", "UTC", "2024-01-31T00:00 2024-02-29T00:00 2025-02-28T00:00"},
		{"0 0 29 2 *", "UTC", "2096-03-01T00:00 2104-02-29T00:00"},
		{"0 0 * * 7", "UTC", "2024-01-01T00:00 2024-01-07T00:00"},
		{"0 0 * * fri#5", "UTC", "2024-01-01T00:00 2024-03-29T00:00 2024-05-31T00:00"},
		{"0 0 13 * FRI", "UTC", "2024-01-10T00:00 2024-01-12T00:00 2024-01-13T00:00"},
		{"0 0 */2 * MON", "UTC", "2024-01-01T00:00 2024-01-15T00:00"},
		{" 0\t9  * * 1-5\n", "+01:00", "2024-01-05T08:00 2024-01-08T08:00"},
	} {
		const layout = "2006-01-02T15:04"
		calendar, times := must(cron.Parse(c.expression, c.zone)), strings.Fields(c.times)
		for i, want := range times[1:] {
			if got := calendar.Next(must(time.Parse(layout, times[i]))).Format(layout); got != want {
				t.Errorf("%q in %s after %s: %s, want %s", c.expression, c.zone, times[i], got, want)
			}
		}
	}
}

func TestRefused(t *testing.T) {
	for _, expression := range []string{"", "* * * *", "0 0 9 * * *", "60 * * * *", "*/0 * * * *", "*/90 * * * *", ", * * * *", "*-5 * * * *", "0 0 * * 5L", "0 0 5L * *", "0 0 1-30L * *", "0 0 30 2 *", "@every 1h", "@reboot", "@triggered", "TZ=UTC", "CRON_TZ=UTC @daily"} {
		if _, err := cron.Parse(expression, "UTC"); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%q gives %v", expression, err)
		}
	}
	for _, zone := range []string{"", "Local", "localtime", "./localtime", "right/UTC", "Europe//Zurich", "Zurich", "CEST", "Europe/"} {
		if _, err := cron.Parse("@daily", zone); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("the zone %q gives %v", zone, err)
		}
	}
}

// watchClock looks at the clock each minute. Unless the expression is for every hour, it acts on the
// times that the clock reaches or passes for the first time.
func watchClock(zone *time.Location, from, through time.Time, everyHour bool, matches func(hour, minute int) bool) (fired []time.Time) {
	wall := func(t time.Time) time.Time {
		_, offset := t.In(zone).Zone()
		return t.Add(time.Duration(offset) * time.Second)
	}
	reached := wall(from)
	for t := from.Add(time.Minute); !t.After(through); t = t.Add(time.Minute) {
		shown := wall(t)
		if everyHour {
			reached = shown.Add(-time.Minute)
		}
		for reached.Before(shown) {
			if reached = reached.Add(time.Minute); matches(reached.Hour(), reached.Minute()) {
				fired = append(fired, t)
			}
		}
	}
	return slices.Compact(fired)
}

func TestClockChanges(t *testing.T) {
	expressions := map[string]func(hour, minute int) bool{
		"0 0 * * *":      func(h, m int) bool { return h == 0 && m == 0 },
		"15 2 * * *":     func(h, m int) bool { return h == 2 && m == 15 },
		"45 1,23 * * *":  func(h, m int) bool { return h%22 == 1 && m == 45 },
		"*/20 1-3 * * *": func(h, m int) bool { return h >= 1 && h <= 3 && m%20 == 0 },
		"0 */2 * * *":    func(h, m int) bool { return h%2 == 0 && m == 0 },
		"0 * * * *":      func(_, m int) bool { return m == 0 },
		"*/25 * * * *":   func(_, m int) bool { return m%25 == 0 },
	}
	for name, dates := range map[string]string{
		"Europe/Zurich": "2024-03-31 2024-10-27 2040-12-31", "America/New_York": "2024-03-10 2024-11-03",
		"America/Sao_Paulo": "2018-02-18 2018-11-04", "America/Havana": "2024-03-10 2024-11-03", // at midnight
		"Australia/Lord_Howe": "2024-04-07 2024-10-06", "Antarctica/Troll": "2024-03-31 2024-10-27", // by half an hour, and by two
		"Pacific/Apia": "2011-12-30", // a whole day is missing
	} {
		for date := range strings.FieldsSeq(dates) {
			from := must(time.Parse(time.DateOnly, date)).AddDate(0, 0, -2)
			for expression, matches := range expressions {
				calendar, after := must(cron.Parse(expression, name)), from
				for i, want := range watchClock(must(time.LoadLocation(name)), from, from.AddDate(0, 0, 4), strings.Fields(expression)[1] == "*", matches) {
					if after = calendar.Next(after); !after.Equal(want) {
						t.Fatalf("%q in %s: next is %v, want %v", expression, name, after, want)
					}
					if i > 8 && i%11 != 0 {
						continue
					}
					if n, last := calendar.Count(from, want); n != uint64(i+1) || !last.Equal(want) {
						t.Fatalf("%q in %s: %d up to %v, want %d up to %v", expression, name, n, last, i+1, want)
					}
				}
			}
		}
	}
}
