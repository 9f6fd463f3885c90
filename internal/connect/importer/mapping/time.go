package mapping

import (
	"fmt"
	"time"

	"github.com/firndb/firn/internal/encoding/times"
)

// timeReader reads the times of an input.
type timeReader struct {
	zone   *time.Location // of times that name none; nil: they are refused
	format *times.Format  // nil: not given

	guesses bool // see [Options.GuessTimes]
}

// read returns a time in UTC. The warning is set if it is a guess.
func (r timeReader) read(text string) (t time.Time, warning string, err error) {
	t, isLocal, err := r.parse(text)
	switch {
	case err != nil:
		return time.Time{}, "", err
	case !isLocal:
	case r.zone != nil:
		wall, doubt := t, ""
		if t, doubt = times.InZone(wall, r.zone); doubt != "" {
			offset := wall.In(time.FixedZone("", int(wall.Sub(t).Seconds()))).Format("-07:00")
			if !r.guesses {
				return time.Time{}, "", fmt.Errorf("%.40q %s; write it with its offset, as in %s, or use --guess-times", text, doubt, wall.Format("2006-01-02T15:04:05")+offset)
			}
			warning = fmt.Sprintf("the time %s; it is taken as UTC%s", doubt, offset)
		}
	case !t.IsZero():
		return time.Time{}, "", needs("--time-zone UTC", "the time %q has no time zone (such as UTC or Europe/Berlin)", text)
	}
	return t.UTC().Truncate(time.Microsecond), warning, nil
}

// parse returns a time that names no zone as if it were in UTC.
func (r timeReader) parse(text string) (t time.Time, isLocal bool, err error) {
	if t, ok := times.ParseEpoch(text); ok && r.format == nil && beginsLikeDate(text) && t.After(time.Now()) {
		return t, false, needs(formatFlag(text), "%s is ambiguous: it can be a date, or a Unix timestamp that means %s", text, t.Format(time.DateOnly))
	}
	if t, isLocal, ok := times.ParseData(text, r.format); ok {
		return t, isLocal, nil
	}
	if r.format != nil {
		return t, false, formatMismatch(r.format, text)
	}
	return t, false, unreadableTime(text)
}

// beginsLikeDate reports whether digits begin with a year from 1970 to 2099 and a month.
func beginsLikeDate(digits string) bool {
	t, err := time.Parse("200601", digits[:6])
	return err == nil && 1970 <= t.Year() && t.Year() < 2100
}
