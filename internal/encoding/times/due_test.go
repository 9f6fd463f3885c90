package times_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

func TestParseDue(t *testing.T) {
	for want, texts := range map[string][]string{
		"0s":       {"now", "0s"},
		"500ms":    {"PT0.5S"},
		"336h0m0s": {"14d", "+14d", "2w", "1w7d", "in 14 days", "2 Weeks", "P14D", "P2W", "P13DT24H"},
		"1h30m0s":  {"90m", "1.5h", "1h 30m", "1 hour 30 minutes", "90min", "PT1H30M"},
		"-5m0s":    {"-5m"},

		"2027-03-01":           {"2027-03-01"},
		"2027-03-01T00:00:00Z": {"2027-03-01 01:00 Europe/Zurich", "2027-03-01T01:00+01:00", "2027-03-01 05:30:00 +0530", "2027-03-01 00:00 UTC"},
		"2027-10-31T01:30:00Z": {
			"2027-10-31T02:30:00+01:00[Europe/Zurich]", "2027-10-31T02:30+01:00[!Europe/Zurich][u-ca=iso8601]", "2027-10-31T01:30:00.000Z[UTC]",
			"2027-10-31T10:30[Asia/Tokyo]", "2027-10-31T03:30+02:00[GMT+02:00]", "2027-10-31T03:30+02:00[+02:00]",
		},
		"2027-03-28T01:00:00.5Z": {"2027-03-28 03:00:00.5 Europe/Zurich"},
	} {
		for _, text := range append(texts, want) {
			var op firn.ScheduleOp
			if err := times.ParseDue("due", text, &op); err != nil || times.FormatDue(&op) != want {
				t.Errorf("%q is %s (%v), want %s", text, times.FormatDue(&op), err, want)
			}
		}
	}
}

func TestBadDue(t *testing.T) {
	for want, texts := range map[string][]string{
		"not a valid due time":     {"", "14", "P", "P1M", "3M", "1 month", "1y", "99999w", "1 2h", "01.03.2027"},
		"not a valid date or time": {"2027-02-29", "2027-03-01T25:00Z"},
		"no time zone":             {"2027-03-01 09:00", "2027-03-01T09:00:00"},
		"unknown time zone":        {"2027-03-01 09:00 Local", "2027-03-01 09:00 Zurich", "2027-03-01T09:00+01:00[Zurich]", "2027-03-01T09:00Z[]"},
		"disagrees":                {"2027-07-01T09:00:00+01:00[Europe/Zurich]", "2027-03-01T09:00Z[Europe/Zurich]", "2027-03-28T02:30+01:00[Europe/Zurich]"},
		"does not exist":           {"2027-03-28 02:30 Europe/Zurich"},
		"occurs twice":             {"2027-10-31 02:30 Europe/Zurich"},
	} {
		for _, text := range texts {
			if err := times.ParseDue("due", text, new(firn.ScheduleOp)); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
}
