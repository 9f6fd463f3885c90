package cron_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/cron"
)

func warningOf(expression string) string {
	return must(cron.Parse(expression, "UTC")).(interface{ Warning() string }).Warning()
}

func ambiguityOf(expression string) string {
	return must(cron.Parse(expression, "UTC")).(interface{ Ambiguity() string }).Ambiguity()
}

func TestWarningOfBothDayFields(t *testing.T) {
	for expression, want := range map[string]string{
		"0 9 1-7 * MON":     `either the day of the month 1-7 or the weekday MON matches, as in a crontab; for only the day that matches both, write "0 9 * * MON#1"`,
		" 0 9  15-21 * 7 ":  `write "0 9 * * 7#3"`,
		"0 9 1-7 * MON-FRI": "write * in one of them",
		"0 9 1-7 * MON#2":   "write * in one of them",
		"0 6 13 * FRI":      "either the day of the month 13 or the weekday FRI",
		"0 6 L * FRI#L":     "either the day of the month L or the weekday FRI#L",
		"0 6 1-31 * MON":    "either",
		"0 6 1 * 0-6":       "either",
		"0 6 31 * MON":      "second Friday",
		"0 6 */2 * MON":     "only where both the day of the month */2 and the weekday MON match",
		"0 6 1 * */2":       "only where both",
		"0 6 1-31 * 0-6":    "",
		"0 6 * * MON#1":     "",
		"0 6 ? * MON":       "",
		"0 6 */1 * MON":     "",
		"0 6 30L * ?":       "",
		"0 9 1,* * MON":     "",
		"0 9 1 * MON,*":     "",
		"@weekly":           "",
	} {
		got := ambiguityOf(expression)
		if strings.HasPrefix(want, "only where") {
			got = warningOf(expression)
		}
		if !strings.Contains(got, want) || want == "" && got+warningOf(expression) != "" {
			t.Errorf("%q warns %q, want %q", expression, got, want)
		}
	}
}

func TestBothDayFieldsFireAsTheWarningSays(t *testing.T) {
	start := time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC) // a Monday
	for expression, want := range map[string]uint64{"0 9 1-7 * MON": 10, "0 9 * * MON#1": 1, "0 9 * * 7#3": 1, "0 9 */2 * MON": 2, "0 9 1-31/2 * MON": 16} {
		if got, _ := must(cron.Parse(expression, "UTC")).Count(start, start.AddDate(0, 1, 0)); got != want {
			t.Errorf("%q fires %d times in February 2027, want %d", expression, got, want)
		}
	}
}
