package mapping

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn/internal/moment"
)

// Go's parser accepts a fraction after the seconds of each of these.
var (
	zonedLayouts = []string{
		time.RFC3339, "2006-01-02T15:04:05Z07", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07:00:00",
		"2006-01-02T15:04:05 Z07:00", "2006-01-02T15:04:05 Z0700", "2006-01-02T15:04:05 Z0700 MST",
		"2006-01-02T15:04:05 UTC", "2006-01-02T15:04Z07:00",
	}
	localLayouts = []string{"2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly}
)

// dotNetDate is a time in the JSON of Windows PowerShell. The number is in UTC, whatever follows it.
var dotNetDate = regexp.MustCompile(`^/Date\((\d{1,13})(?:[+-]\d{4})?\)/$`)

// timeReader reads the times of an input.
type timeReader struct {
	zone   *time.Location // of times that name none; nil: they are refused
	format *timeFormat    // nil: not given
	legacy bool
}

// read returns a time in UTC. The warning is set if its zone makes it ambiguous.
func (r timeReader) read(text string) (t time.Time, warning string, err error) {
	t, isLocal, err := r.parse(text)
	switch {
	case err != nil:
		return time.Time{}, "", err
	case !isLocal:
	case r.zone != nil:
		t, warning = inZone(t, r.zone)
	case !t.IsZero():
		return time.Time{}, "", needs("--time-zone UTC", "the time %q does not say its zone (such as UTC or Europe/Berlin)", text)
	}
	return t.UTC().Truncate(time.Microsecond), warning, nil
}

// parse returns a time that names no zone as if it were in UTC.
func (r timeReader) parse(text string) (t time.Time, isLocal bool, err error) {
	if r.format != nil {
		if t, ok := r.format.parse(text); ok {
			return t, !r.format.hasZone, nil
		}
	}
	if m := dotNetDate.FindStringSubmatch(text); m != nil {
		millis, err := strconv.ParseInt(m[1], 10, 64)
		return time.UnixMilli(millis), false, err
	}
	if t, ok := parseEpoch(text); ok && r.format == nil {
		if !r.legacy && beginsLikeDate(text) && t.After(time.Now()) {
			return t, false, needs(formatFlag(text), "%s can be a date, or a count since 1970 that means %s", text, t.Format(time.DateOnly))
		}
		return t, false, nil
	}
	if t, isLocal, ok := parseISO(text); ok {
		return t, isLocal, nil
	}
	if iso := toISO(text); iso != "" {
		if t, isLocal, ok := parseISO(iso); ok {
			return t, isLocal, nil
		}
		if t, err := moment.Parse("the time", iso); err == nil {
			return t, false, nil
		}
	}
	if r.format != nil {
		return t, false, r.format.mismatch(text)
	}
	return t, false, unreadableTime(text)
}

// parseISO reads a time as ISO 8601 and SQL write it.
func parseISO(text string) (t time.Time, isLocal, ok bool) {
	iso := strings.ToUpper(text)
	if date := len(time.DateOnly); len(iso) > date && iso[date] == ' ' {
		iso = iso[:date] + "T" + iso[date+1:]
	}
	if strings.ContainsAny(iso[min(len(iso), len(time.DateOnly)):], "Z+- ") {
		for _, layout := range zonedLayouts {
			if t, err := time.Parse(layout, iso); err == nil {
				return t, false, true
			}
		}
	}
	for _, layout := range localLayouts {
		if t, err := time.Parse(layout, iso); err == nil {
			return t, true, true
		}
	}
	return time.Time{}, false, false
}

// inZone returns the moment at which the clocks of a zone show a time, and a warning if they do so
// twice or never.
func inZone(wall time.Time, zone *time.Location) (t time.Time, warning string) {
	t = time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
	_, offset := t.Zone()
	takenAs := func() string {
		return "; it is taken as UTC" + wall.In(time.FixedZone("", int(wall.Sub(t).Seconds()))).Format("-07:00")
	}
	if !t.Add(time.Duration(offset) * time.Second).Equal(wall) {
		return t, "the time does not exist in " + zone.String() + ", because the clocks are put forward" + takenAs()
	}
	for _, day := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, other := t.Add(day).Zone()
		if _, then := t.Add(time.Duration(offset-other) * time.Second).Zone(); other != offset && then == other {
			return t, "the time is ambiguous: it comes twice in " + zone.String() + ", because the clocks are put back" + takenAs()
		}
	}
	return t, ""
}

// beginsLikeDate reports whether digits begin with a year from 1970 to 2099 and a month.
func beginsLikeDate(digits string) bool {
	t, err := time.Parse("200601", digits[:6])
	return err == nil && 1970 <= t.Year() && t.Year() < 2100
}

// parseEpoch reads seconds, milliseconds, microseconds, ticks of 100 ns or nanoseconds since
// 1970, or .NET's ticks since the year 1. At most one of these gives a time from 1995 to 2099.
func parseEpoch(text string) (time.Time, bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	if !isDigits(whole) {
		return time.Time{}, false
	}
	const from, until, yearOne = 788_918_400, 4_102_444_800, -62_135_596_800
	for _, unit := range []struct {
		decimals int
		epoch    int64
	}{{0, 0}, {3, 0}, {6, 0}, {7, 0}, {9, 0}, {7, yearOne}} {
		point := max(0, len(whole)-unit.decimals)
		seconds, err := strconv.ParseInt(whole[:point], 10, 48)
		if seconds += unit.epoch; err == nil && from <= seconds && seconds < until {
			micros, err := strconv.ParseUint((whole[point:] + fraction + "000000")[:6], 10, 32)
			return time.Unix(seconds, int64(micros)*1000).UTC(), err == nil
		}
	}
	return time.Time{}, false
}
