package cron_test

import (
	"strings"
	"testing"
)

func TestWarningOfShortMonths(t *testing.T) {
	for expression, want := range map[string]string{
		"0 6 30 * *":          "day 30: February; write 30L",
		"0 6 15,30 * *":       "day 30: February;",
		"0 6 29 * *":          "day 29: February, except in leap years; write 29L",
		"0 6 31 * *":          "day 31: February, April, June, September, November;",
		"0 6 31 3,6,9,12 *":   "day 31: June, September;",
		"0 6 30L * *":         "",
		"0 6 30,L * *":        "",
		"0 0 31 1,3 *":        "",
		"0 0 29 2 *":          "",
		"0 0 28-31 * *":       "",
		"0 0 28,29,30,31 * *": "",
		"30 6 */2 * *":        "",
		"@monthly":            "",
	} {
		got := warningOf(expression)
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q warns %q, want %q", expression, got, want)
		}
	}
}
