package mapping

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/shell"
)

// ErrDayAndMonth says that a time fits --time-format only with day and month exchanged. Other
// times of that input fit it, and would get a wrong date.
var ErrDayAndMonth = errors.New("day and month are the other way round")

var (
	// toLayout turns strptime's directives into Go's, whose parser refuses 30 February.
	toLayout = strings.NewReplacer(
		"%Y", "2006", "%y", "06", "%m", "1", "%b", "Jan", "%B", "January", "%d", "2", "%e", "_2", "%a", "Mon", "%A", "Monday",
		"%H", "15", "%I", "3", "%p", "PM", "%M", "4", "%S", "5", "%f", "999999999", "%z", "Z0700", "%:z", "Z07:00",
		"%F", "2006-1-2", "%T", "15:4:5", "%-m", "1", "%-d", "2", "%-H", "15", "%-I", "3")
	swapDayAndMonth = strings.NewReplacer("%d", "%m", "%m", "%d", "%-d", "%-m", "%-m", "%-d")
)

// sampleTime has two digits in every part.
var sampleTime = time.Date(2026, 11, 23, 22, 47, 58, 0, time.UTC)

// timeFormat is the value of --time-format.
type timeFormat struct {
	text       string
	layouts    []string
	hasZone    bool
	lacksPoint bool // it ends in seconds and their fraction, without a point
}

func newTimeFormat(text string) (*timeFormat, error) {
	f := &timeFormat{text: text, hasZone: strings.Contains(text, "%z") || strings.Contains(text, "%:z")}
	text, f.lacksPoint = strings.CutSuffix(text, "%S%f")
	if f.lacksPoint {
		text += "%S"
	}
	layout := toLayout.Replace(text)
	f.layouts = []string{layout}
	if strings.Contains(layout, "Z0700") {
		f.layouts = append(f.layouts, strings.Replace(layout, "Z0700", "Z07:00", 1), strings.Replace(layout, "Z0700", "Z07", 1))
	}
	back, err := time.Parse(layout, sampleTime.Format(layout))
	hasDate := err == nil && back.Format(time.DateOnly) == sampleTime.Format(time.DateOnly)
	lacksHalf := (strings.Contains(text, "%I") || strings.Contains(text, "%-I")) && !strings.Contains(text, "%p")
	lostFraction := strings.Contains(text, "%f") && !strings.Contains(text, ".%f") && !strings.Contains(text, ",%f")
	if strings.Contains(layout, "%") || lacksHalf || lostFraction || !hasDate {
		return nil, firn.Errorf(firn.ErrInvalid, "--time-format %.64q cannot be read; write it like '%%d.%%m.%%Y %%H:%%M', with a year (%%Y, %%y), a month (%%m, %%b, %%B) and a day (%%d); there are also %%a, %%H, %%I with %%p, %%M, %%S, .%%f and %%z", f.text)
	}
	return f, nil
}

func (f *timeFormat) parse(text string) (time.Time, bool) {
	text = strings.Join(strings.Fields(text), " ") // also no-break spaces
	if whole := len(sampleTime.Format(f.layouts[0])); f.lacksPoint && len(text) > whole {
		text = text[:whole] + "." + text[whole:]
	}
	for _, layout := range f.layouts {
		for _, text := range []string{text, strings.ToUpper(text)} { // Go knows PM, and not pm
			if t, err := time.Parse(layout, text); err == nil {
				return t, true
			}
		}
	}
	return time.Time{}, false
}

// mismatch returns the error for a text that does not fit the format.
func (f *timeFormat) mismatch(text string) error {
	if swapped, err := newTimeFormat(swapDayAndMonth.Replace(f.text)); err == nil {
		if _, ok := swapped.parse(text); ok {
			return fmt.Errorf("%w in %.40q: it fits --time-format %s, and not %s", ErrDayAndMonth, text, shell.Quote(swapped.text), shell.Quote(f.text))
		}
	}
	return needs("", "%.40q does not fit --time-format %s, or is not in the calendar", text, shell.Quote(f.text))
}

// yearLast matches 13.03.2026 09:00 and 3/13/26 9:00:00 AM.
var yearLast = regexp.MustCompile(`^\d\d?([-./])\d\d?[-./](\d\d|\d{4})(?:(,? )\d\d?:\d\d(:\d\d(?:[.,]\d+)?)?(\s?[AaPp][Mm])?)?$`)

// unreadableTime returns the error for a text that is no time without --time-format.
func unreadableTime(text string) error {
	m := yearLast.FindStringSubmatch(strings.Join(strings.Fields(text), " "))
	if m == nil {
		return needs("", "%.40q is no time that can be read; write it like 2026-03-01T14:32:07Z or 2026-03-01 14:32:07+01, or describe it with --time-format", text)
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
		if f, err := newTimeFormat(candidate); err == nil {
			if _, ok := f.parse(text); ok {
				fitting = append(fitting, "--time-format "+shell.Quote(candidate))
			}
		}
	}
	switch len(fitting) {
	case 0:
		return needs("", "%q is not in the calendar", text)
	case 1:
		return needs(fitting[0], "the time %q does not begin with the year", text)
	}
	return needs("", "the time %q can begin with the day or with the month; give %s or %s", text, fitting[0], fitting[1])
}

// formatFlag returns the flag that reads digits as a date.
func formatFlag(digits string) string {
	if len(digits) == len("2006010215") {
		return "--time-format %Y%m%d%H"
	}
	return "--time-format %Y%m%d%H%M%S%f"
}
