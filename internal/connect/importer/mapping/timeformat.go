package mapping

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/shell"
)

// ErrDayAndMonth says that a time fits --time-format only with day and month exchanged. Other
// times of that input fit it, and would get a wrong date.
var ErrDayAndMonth = errors.New("day and month are swapped")

var swapDayAndMonth = strings.NewReplacer("%d", "%m", "%m", "%d", "%-d", "%-m", "%-m", "%-d")

// formatMismatch returns the error for a text that does not fit the format.
func formatMismatch(f *times.Format, text string) error {
	if swapped, err := times.NewFormat(swapDayAndMonth.Replace(f.String())); err == nil {
		if _, ok := swapped.Parse(text); ok {
			return fmt.Errorf("%w in %.40q: it matches --time-format %s, not %s", ErrDayAndMonth, text, shell.Quote(swapped.String()), shell.Quote(f.String()))
		}
	}
	return needs("", "%.40q does not match --time-format %s, or is not a valid date", text, shell.Quote(f.String()))
}

// yearLast matches 13.03.2026 09:00 and 3/13/26 9:00:00 AM.
var yearLast = regexp.MustCompile(`^\d\d?([-./])\d\d?[-./](\d\d|\d{4})(?:(,? )\d\d?:\d\d(:\d\d(?:[.,]\d+)?)?(\s?[AaPp][Mm])?)?$`)

// unreadableTime returns the error for a text that is no time without --time-format.
func unreadableTime(text string) error {
	m := yearLast.FindStringSubmatch(strings.Join(strings.Fields(text), " "))
	if m == nil {
		return needs("", "%.40q is not a valid time; write it like 2026-03-01T14:32:07Z or 2026-03-01 14:32:07+01, or use --time-format", text)
	}
	separator, year, beforeClock, seconds, half := m[1], m[2], m[3], m[4], m[5]
	format := strings.Join([]string{"%d", "%m", map[int]string{2: "%y", 4: "%Y"}[len(year)]}, separator)
	if beforeClock != "" {
		format += beforeClock + "%H:%M"
	}
	if seconds != "" {
		format += ":%S"
	}
	if half != "" {
		format = strings.Replace(format, "%H", "%I", 1) + half[:len(half)-2] + "%p"
	}
	var fitting []string
	for _, candidate := range []string{format, swapDayAndMonth.Replace(format)} {
		if f, err := times.NewFormat(candidate); err == nil {
			if _, ok := f.Parse(text); ok {
				fitting = append(fitting, "--time-format "+shell.Quote(candidate))
			}
		}
	}
	switch len(fitting) {
	case 0:
		return needs("", "%q is not a valid date", text)
	case 1:
		return needs(fitting[0], "the time %q does not begin with the year", text)
	}
	return needs("", "the time %q can begin with the day or with the month; use %s or %s", text, fitting[0], fitting[1])
}

// formatFlag returns the flag that reads digits as a date.
func formatFlag(digits string) string {
	if len(digits) == len("2006010215") {
		return "--time-format %Y%m%d%H"
	}
	return "--time-format %Y%m%d%H%M%S%f"
}
