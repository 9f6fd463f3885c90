// Package moment reads times as people and programs write them: moments, points in the log,
// lengths of time and due times. Flags, lines and HTTP parameters all use it, so that a
// spelling that works in one place works in all. It does not import time/tzdata, because
// programs that use package snapshot compile it; the command line and the node do.
package moment

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// spelling matches a date, a time of day, its seconds, their fraction, and a zone.
var spelling = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:[Tt ](\d\d?:\d\d)(?:(:\d\d)([.,]\d+)?)?)? ?(.*)$`)

// HasDate reports whether a text begins with a date, and so is meant as a moment.
func HasDate(text string) bool { return spelling.MatchString(strings.TrimSpace(text)) }

// Parse reads a moment, and returns it in UTC:
//
//	2026-03-01                                the start of the day in UTC
//	2026-03-01T14:32:07.5Z                    RFC 3339
//	2026-03-01 14:32+0100                     a space for the T; +01:00, +0100 or +01
//	2026-03-01 14:32:07 Europe/Zurich         the name of a zone, or UTC
//	2026-03-01T14:32:07+01:00[Europe/Zurich]  as Java and JavaScript print a zoned time
//
// A time of day without a zone is refused: any guess would be hours off for somebody.
// The error is an ErrInvalid, in which name says what the caller calls the value.
func Parse(name, text string) (time.Time, error) {
	t, problem := parse(strings.TrimSpace(text))
	if problem != "" {
		return time.Time{}, firn.Errorf(firn.ErrInvalid, "%s %.64q %s", name, text, problem)
	}
	return t.UTC(), nil
}

const (
	notInCalendar = "is not in the calendar; check the month, the day and the time"
	zoneAdvice    = "Z for UTC, an offset like +01:00, or a name like Europe/Zurich"
)

func parse(text string) (_ time.Time, problem string) {
	m := spelling.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}, "is no moment; write it like 2026-03-01T14:32:07Z, 2026-03-01 14:32 Europe/Zurich or 2026-03-01"
	}
	date, clock, seconds, fraction, zone := m[1], m[2], m[3], m[4], m[5]
	isLeapSecond := seconds == ":60"
	if isLeapSecond {
		seconds = ":59" // so that it stays in its day
	}
	wall, err := time.Parse(time.DateTime, date+" "+cmp.Or(clock, "00:00")+cmp.Or(seconds, ":00")+fraction)
	switch {
	case err != nil:
		return time.Time{}, notInCalendar
	case zone == "" && clock == "":
		return wall, ""
	case zone == "":
		return time.Time{}, "has no time zone; add " + zoneAdvice
	}
	t, problem := resolve(wall, zone)
	if problem == "" && isLeapSecond && t.UTC().Format("15:04") != "23:59" {
		return time.Time{}, notInCalendar
	}
	return t, problem
}

// bracketed matches an optional offset and a zone in brackets, as in RFC 9557. Java puts UTC
// or GMT before a zone that is itself an offset.
var bracketed = regexp.MustCompile(`^([^\[]*)\[!?(?:(?:UTC|GMT)([+-]\d\d:\d\d)|([^\[\]]+))\](?:\[!?u-ca=(?:iso8601|gregory)\])?$`)

// resolveBoth is resolve for an offset together with a zone, which must have that offset then.
func resolveBoth(wall time.Time, offset, zone string) (_ time.Time, problem string) {
	t, problem := resolve(wall, offset)
	if problem != "" {
		return t, problem
	}
	var agrees bool
	if place, err := time.LoadLocation(zone); err == nil && place != time.Local {
		_, seconds := t.In(place).Zone()
		agrees = wall.Sub(t) == time.Duration(seconds)*time.Second
	} else if byZone, problem := resolve(wall, zone); problem == "" {
		agrees = byZone.Equal(t)
	} else {
		return time.Time{}, problem
	}
	if !agrees {
		return time.Time{}, "has an offset that disagrees with its zone at that time; correct one of the two, or leave it out"
	}
	return t, ""
}

// resolve returns the moment at which the clocks of a zone show a time.
func resolve(wall time.Time, zone string) (_ time.Time, problem string) {
	if m := bracketed.FindStringSubmatch(zone); m != nil {
		if zone = m[2] + m[3]; m[1] != "" {
			return resolveBoth(wall, m[1], zone)
		}
	}
	for _, layout := range []string{"Z07:00", "Z0700", "Z07"} {
		if t, err := time.Parse(layout, strings.ToUpper(zone)); err == nil {
			_, offset := t.Zone()
			return wall.Add(-time.Duration(offset) * time.Second), ""
		}
	}
	place, err := time.LoadLocation(zone)
	if err != nil || zone == "" || place == time.Local {
		return time.Time{}, "has an unknown time zone; give " + zoneAdvice
	}
	return inZone(wall, place)
}

// inZone returns the one moment at which the clocks of a place show a time.
func inZone(wall time.Time, place *time.Location) (found time.Time, problem string) {
	for _, days := range []int{-1, 1} {
		_, offset := wall.AddDate(0, 0, days).In(place).Zone()
		t := wall.Add(-time.Duration(offset) * time.Second)
		if _, then := t.In(place).Zone(); then != offset {
			continue
		}
		if !found.IsZero() && !found.Equal(t) {
			return found, "comes twice, because the clocks are put back; give an offset like +01:00 instead of the zone's name"
		}
		found = t
	}
	if found.IsZero() {
		return found, "does not exist, because the clocks are put forward; give another time"
	}
	return found, ""
}
