package times_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/encoding/times"
)

// readers has each way into the grammar. A refusal is "".
var readers = map[string]func(string) string{
	"Parse": func(text string) string {
		t, err := times.Parse("--occurred", text)
		return shown(t, err == nil)
	},
	"Scan": func(text string) string {
		ts, err := times.Scan(text)
		return shown(ts.Time, err == nil)
	},
	"ParseField": func(text string) string {
		t, _, ok := times.ParseField(text, nil)
		return shown(t, ok)
	},
}

func shown(t time.Time, ok bool) string {
	if !ok {
		return ""
	}
	return t.Format(time.RFC3339Nano)
}

func TestOneGrammar(t *testing.T) {
	for want, texts := range map[string][]string{
		"2026-03-01T13:30:00Z": {
			"2026-03-01 14:30+0100", "2026-03-01t13:30:00z", "2026-03-01T14:30:00+01:00:00", "2026-03-01 14:30:00 +0100 CET",
			"2026-03-01 13:30:00 +0000 UTC", "2026-03-01 14:30:00 UTC+01:00", "2026-03-01 8:30 America/New_York", "2026-03-01 22:30 Japan",
			"2026-03-01T14:30[Europe/Zurich]", "2026-03-01T14:30+01:00[Europe/Zurich]", "2026/3/1 1:30\u202fPM gmt", " 2026-03-01  13:30Z\n",
			"Sun, 01 Mar 2026 13:30:00 GMT", "01/Mar/2026:14:30:00 +0100", "March 1st, 2026 at 1:30pm UTC", "Sun Mar  1 13:30:00 UTC 2026",
			"Sun Mar 01 2026 14:30:00 GMT+0100 (Central European Standard Time)", "20260301T1330Z", "/Date(1772371800000+0100)/",
		},
		"2026-03-01T00:00:00Z":   {"2026-03-01", "2026-03-01Z", "2026.03.01", "1 Mar 2026", "20260301", "2026-02-28 24:00Z", "2026-03-01 12:00 AM UTC"},
		"2016-12-31T23:59:59.5Z": {"2016-12-31T23:59:60.5Z", "2017-01-01 00:59:59,50+01"},
		"": {
			"", "soon", "2026", "2026-03", "2026-03-01 11", "01.03.2026", "3/1/2026", "1 Mar 26", "1 Ma 2026", "2026-02-29", "2026-13-01",
			"2026-03-01 24:01Z", "2026-03-01 13:00 PM UTC", "2026-03-01 10:60Z", "2026-03-01 10:00:60Z", "2016-12-31 23:59:60",
			"2026-03-01 10:00:00.Z", "2026-03-01 10:00+1", "2026-03-01 10:00+25:00", "2026-03-01 10:00 IST", "2026-03-01 10:00 Local",
			"2026-03-01 10:00 localtime", "2026-03-29 02:30 Europe/Zurich", "2026-10-25 02:30 Europe/Zurich", "2026-03-01 10:00 +0100 PM",
			"2026-03-01 10:00 UTC +01", "2026-03-01 10:00+0100 UTC",
		},
	} {
		for _, text := range texts {
			for name, read := range readers {
				if got := read(text); got != want {
					t.Errorf("%s(%q) is %q, want %q", name, text, got, want)
				}
			}
		}
	}
}

func TestPolicies(t *testing.T) {
	const want = "2026-07-01T05:00:00Z"
	for text, acceptedBy := range map[string]string{
		"2026-07-01 05:00":                      "Scan, ParseField,",
		"1782882000":                            "ParseField,",
		"2026-07-01T06:00+01:00[Europe/Zurich]": "ParseField,",
		"2026-07-01 05:00:00 +0100 UTC":         "ParseField,",
		"2026-07-01 07:00 CET":                  "Parse,",
		"2026-07-01 00:00 EST":                  "Parse,",
		"2026-06-30 22:00 MST":                  "Parse,",
		"2026-07-01 05:00 GMT (+01:00)":         "ParseField,",
		"2026-07-01 06:00 GMT+0100 (GMT+01:00)": "Parse, Scan, ParseField,",
		"2026-07-01-05":                         "Parse,",
	} {
		for name, read := range readers {
			got, accepts := read(text), strings.Contains(acceptedBy, name+",")
			if accepts && got != want || !accepts && got != "" {
				t.Errorf("%s(%q) is %q", name, text, got)
			}
		}
	}
}

func TestNumbersAndDurationsAreNotDates(t *testing.T) {
	for _, text := range []string{"20260301", " 20260301", "20260301s", "200001011200ms", "-200001011200ms", "1d"} {
		if times.HasDate(text) {
			t.Errorf("%q is taken for a date", text)
		}
	}
}

// SQL calls Scan for each row.
func TestScanDoesNotAllocate(t *testing.T) {
	for _, text := range []string{"2026-03-01T14:30:00.5+01:00", "1 Mar 2026", "2026-03-01 14:30 Europe/Zurich", "2026-03-01 14:30 Started", "no time"} {
		if n := testing.AllocsPerRun(100, func() { _, _ = times.Scan(text) }); n > 0 {
			t.Errorf("%q takes %v allocations", text, n)
		}
	}
}
