package times

import (
	"fmt"
	"strings"
	"time"
)

// toLayout turns strptime's directives into Go's, whose parser refuses 30 February.
var toLayout = strings.NewReplacer(
	"%Y", "2006", "%y", "06", "%m", "1", "%b", "Jan", "%B", "January", "%d", "2", "%e", "_2", "%a", "Mon", "%A", "Monday",
	"%H", "15", "%I", "3", "%p", "PM", "%M", "4", "%S", "5", "%f", "999999999", "%z", "Z0700", "%:z", "Z07:00",
	"%F", "2006-1-2", "%T", "15:4:5", "%-m", "1", "%-d", "2", "%-H", "15", "%-I", "3")

// sampleTime has two digits in every part.
var sampleTime = time.Date(2026, 11, 23, 22, 47, 58, 0, time.UTC)

// Format describes times with the directives of strptime.
type Format struct {
	text       string
	layouts    []string
	hasZone    bool
	lacksPoint bool // it ends in seconds and their fraction, without a point
}

// NewFormat returns the format for a text like %d.%m.%Y. The error begins with that text.
func NewFormat(text string) (*Format, error) {
	f := &Format{text: text, hasZone: strings.Contains(text, "%z") || strings.Contains(text, "%:z")}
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
		return nil, fmt.Errorf("%.64q is not a valid time format; write it like '%%d.%%m.%%Y %%H:%%M', with a year (%%Y, %%y), a month (%%m, %%b, %%B) and a day (%%d); also supported are %%a, %%H, %%I with %%p, %%M, %%S, .%%f and %%z", f.text)
	}
	return f, nil
}

func (f *Format) String() string { return f.text }

// Parse reads a time that has exactly this format.
func (f *Format) Parse(text string) (time.Time, bool) {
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
