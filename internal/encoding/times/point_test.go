package times_test

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

func TestSpans(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"2h": 2 * time.Hour, "2h30m": 150 * time.Minute, "30d": 720 * time.Hour, "1d12h": 36 * time.Hour, "90s": 90 * time.Second,
		"": -1, "d": -1, "-2h": -1, "+2h": -1, "2": -1, "1d-2h": -1, "99999999999d": -1, "1d9223372036s": -1, "106751d": 106751 * 24 * time.Hour, "106752d": -1, "200000d": -1, "2h junk": -1,
	} {
		got, err := times.ParseSpan(text)
		if (err != nil) != (want < 0) || err == nil && got != want {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
}

// TestMoments reads every spelling of package times as a point.
func TestMoments(t *testing.T) {
	now := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for want, texts := range map[time.Time][]string{
		time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC): {
			"2026-03-01 09:00:00Z", "2026-03-01T09:00:00+0000", "2026-03-01 10:00:00+01", "2026-03-01T9:00:00Z", "2026-03-01 03:30 -05:30",
			"2026-03-01 09:00:00 UTC", "2026-03-01 10:00 Europe/Zurich", "2026-03-01T10:00+01:00[Europe/Zurich]", "2026-03-01T10:00[Europe/Zurich]",
		},
		time.Date(2026, 3, 1, 9, 0, 0, 5e8, time.UTC):    {"2026-03-01T09:00:00.5Z", "2026-03-01 09:00:00,500+00"},
		time.Date(2016, 12, 31, 23, 59, 59, 0, time.UTC): {"2016-12-31T23:59:60Z", "2017-01-01T00:59:60+01:00"},
	} {
		for _, text := range texts {
			if got, err := times.ParsePoint("--at", text, false, now); err != nil || got != firn.MomentPoint(want) {
				t.Errorf("%q is %v (%v), want %v", text, got, err, want)
			}
		}
	}
	for text, want := range map[string]string{
		"2026-03-01 09:00:00":    "no time zone",
		"2026-03-01T09:00:60Z":   "not a valid date or time",
		"2026-02-30":             "not a valid date or time",
		"2026-03-01 09:00[]":     "unknown time zone",
		"2026-03-01T09:00 01:00": "unknown time zone", // a + that a URL has lost
		"2026-03-02 09:00:00+01": "in the future",
		"01.03.2026":             "not a valid point in time",
	} {
		if _, err := times.ParsePoint("--at", text, false, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// TestLowerCase: RFC 3339 allows t and z.
func TestLowerCase(t *testing.T) {
	now := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	p, err := times.ParsePoint("--at", "2026-03-01t14:32:07z", false, now)
	if want := firn.MomentPoint(time.Date(2026, 3, 1, 14, 32, 7, 0, time.UTC)); err != nil || p != want {
		t.Errorf("%v, %v", p, err)
	}
}
