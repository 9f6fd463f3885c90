package times

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// offsetAndUTC matches a contradiction that time.Parse settles for UTC. Imported events and the rows
// of views have that instant, so it must stay.
var offsetAndUTC = regexp.MustCompile(`(?i)^(\d{4}-\d\d-\d\d[t ]\d\d?:\d\d:[\d.,]+) +[+-]\d{4} +utc$`)

// ParseData reads a time as files and other systems write it: in a format, or else as any
// timestamp. If format is nil, it also reads Unix times. A time that names no zone is called local.
// It is returned as if it were in UTC, for [InZone].
func ParseData(text string, format *Format) (t time.Time, isLocal, ok bool) {
	if format != nil {
		if t, ok := format.Parse(text); ok {
			return t, !format.hasZone, true
		}
	} else if t, ok := ParseEpoch(text); ok {
		return t, false, true
	}
	ts, err := dataPolicy.parse(text)
	if errors.Is(err, errUnknownZone) {
		ts, err = dataPolicy.parse(offsetAndUTC.ReplaceAllString(text, "$1 UTC"))
	}
	if err != nil {
		return time.Time{}, false, false
	}
	return ts.Time, !ts.HasZone, true
}

// HasSpelling reports whether a text is spelled like a date that needs no format. It need not be
// in the calendar.
func HasSpelling(text string) bool {
	f, ok := scanFields(singleSpaced(text))
	if !ok || f.zone == "" {
		return ok
	}
	_, err := dataPolicy.resolve(sampleTime, f.zone)
	return f.hasClock && !errors.Is(err, errUnknownZone)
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

// FieldBytesMax is the length of the longest time that [ParseField] reads.
const FieldBytesMax = 128

// ParseField is like [ParseData] for a field of an event's data, which can hold any text. The result
// is in microseconds, as events' times are.
func ParseField(text string, format *Format) (t time.Time, isLocal, ok bool) {
	if len(text) > FieldBytesMax {
		return time.Time{}, false, false
	}
	t, isLocal, ok = ParseData(strings.TrimSpace(text), format)
	return t.Truncate(time.Microsecond), isLocal, ok
}
