// Package timetext reads times as files and other systems write them. The import and the columns
// of views both use it, so that they give a text the same instant.
//
// A time that names no zone is called local. It is returned as if it were in UTC, for [InZone].
package timetext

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

// Parse reads a time in a format, or in any spelling in which day and month cannot be confused.
// If format is nil, it also reads counts since 1970.
func Parse(text string, format *Format) (t time.Time, isLocal, ok bool) {
	if format != nil {
		if t, ok := format.Parse(text); ok {
			return t, !format.hasZone, true
		}
	} else if t, ok := ParseEpoch(text); ok {
		return t, false, true
	}
	if m := dotNetDate.FindStringSubmatch(text); m != nil {
		millis, err := strconv.ParseInt(m[1], 10, 64)
		return time.UnixMilli(millis), false, err == nil
	}
	if t, isLocal, ok := ParseISO(text); ok {
		return t, isLocal, true
	}
	iso := toISO(text)
	if iso == "" {
		return time.Time{}, false, false
	}
	if t, isLocal, ok := ParseISO(iso); ok {
		return t, isLocal, true
	}
	t, err := moment.Parse("the time", iso)
	return t, false, err == nil
}

// HasSpelling reports whether a text is spelled like a date that needs no format. It need not be
// in the calendar.
func HasSpelling(text string) bool {
	_, _, isISO := ParseISO(text)
	return isISO || toISO(text) != ""
}

// ParseISO reads a time as ISO 8601 and SQL write it.
func ParseISO(text string) (t time.Time, isLocal, ok bool) {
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

// ParseEpoch reads seconds, milliseconds, microseconds, ticks of 100 ns or nanoseconds since
// 1970, or .NET's ticks since the year 1. At most one of these gives a time from 1995 to 2099.
func ParseEpoch(text string) (time.Time, bool) {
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

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// FieldBytesMax is the length of the longest time that [ParseField] reads.
const FieldBytesMax = 128

// ParseField is like [Parse] for a field of an event's data, which can hold any text. The result is
// in microseconds, as events' times are.
func ParseField(text string, format *Format) (t time.Time, isLocal, ok bool) {
	if len(text) > FieldBytesMax {
		return time.Time{}, false, false
	}
	t, isLocal, ok = Parse(strings.TrimSpace(text), format)
	return t.Truncate(time.Microsecond), isLocal, ok
}
