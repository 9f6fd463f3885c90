package jq

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/itchyny/gojq"
	"github.com/itchyny/timefmt-go"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/times"
)

// The date functions of an exact program keep nanoseconds, which a float64 of Unix seconds cannot.

const (
	nanoPlaces   = 9
	secondsIndex = 5    // in the array that gmtime returns
	unixMax      = 1e12 // beyond the year 30000; gojq gets such times
)

func (m *machine) fromDate(v any) any {
	text, isText := v.(string)
	w, ok := times.ScanWritten(text)
	switch {
	case ok && w.ZoneName != "":
		return fmt.Errorf("fromdate cannot read %q, because rules do not know time zones by name; store the time with an offset like +01:00", text)
	case ok && w.HasClock && !w.HasOffset:
		return fmt.Errorf(`fromdate cannot read %q, because it has no time zone; add one, as in (.at + "Z" | fromdate)`, text)
	case ok:
		return m.withNanos(float64(w.Instant().Unix()), w.Wall.Nanosecond())
	}
	if err := m.budget.shallow(v); err != nil {
		return err
	}
	result := library("fromdate")(v, nil) // it also takes fields without their leading zeros
	if _, failed := result.(error); failed && isText {
		return fmt.Errorf("fromdate cannot read %s; it takes a time like 2026-03-01T14:32:07.5+01:00, and strptime takes other formats", gojq.Preview(v))
	}
	return result
}

// withNanos adds nanoseconds to whole seconds, which may be an error.
func (m *machine) withNanos(seconds any, nanos int) any {
	if _, ok := succeeded(seconds); !ok || nanos == 0 {
		return seconds
	}
	return m.compute(addition, seconds, decimal.Number{Units: int64(nanos), Exponent: -nanoPlaces}.Float())
}

// unixTime reports false unless v is a number of seconds of an ordinary size.
func (m *machine) unixTime(v any) (time.Time, bool) {
	f, ok := gojq.ToFloat64(v)
	if !ok || math.IsNaN(f) || math.Abs(f) > unixMax {
		return time.Time{}, false
	}
	if f == math.Trunc(f) && !m.isLong(v, f) {
		return time.Unix(int64(f), 0).UTC(), true
	}
	v = m.roundExactly(v, nanoPlaces, decimal.Floor)
	whole := m.roundExactly(v, 0, decimal.Floor)
	seconds, _ := gojq.ToFloat64(whole)
	fraction, _ := gojq.ToFloat64(m.compute(subtraction, v, whole))
	return time.Unix(int64(seconds), int64(math.Round(fraction*1e9))).UTC(), true
}

func (m *machine) gmtime(v any) any {
	t, ok := m.unixTime(v)
	if !ok {
		return library("gmtime")(v, nil)
	}
	return []any{t.Year(), int(t.Month()) - 1, t.Day(), t.Hour(), t.Minute(), m.withNanos(t.Second(), t.Nanosecond()), int(t.Weekday()), t.YearDay() - 1}
}

func (m *machine) mktime(v any) any {
	fields, _ := v.([]any)
	nanos := 0
	if len(fields) > secondsIndex {
		if t, ok := m.unixTime(fields[secondsIndex]); ok {
			const fieldsRead = 8
			fields = slices.Clone(fields[:min(len(fields), fieldsRead)])
			fields[secondsIndex] = float64(t.Unix())
			v, nanos = fields, t.Nanosecond()
		}
	}
	return m.withNanos(library("mktime")(v, nil), nanos)
}

// timeOf takes seconds, or an array as gmtime returns it.
func (m *machine) timeOf(v any) (time.Time, bool) {
	if _, isList := v.([]any); isList {
		v = m.mktime(v)
	}
	return m.unixTime(v)
}

func (m *machine) toDate(v any) any {
	t, ok := m.timeOf(v)
	if !ok {
		return library("todate")(v, nil)
	}
	return timefmt.Format(t, "%Y-%m-%dT%H:%M:%SZ")
}

func (m *machine) strftime(v, format any) any {
	t, ok := m.timeOf(v)
	if text, isText := format.(string); ok && isText {
		return timefmt.Format(t, text)
	}
	return library("strftime($r)")(v, format)
}

// decimalSeconds removes the binary error from the seconds in a new array from strptime.
func decimalSeconds(fields []any) any {
	fields[secondsIndex] = decimal.Round(fields[secondsIndex].(float64), nanoPlaces)
	return fields
}

// cutsOffset reports whether left + right is like .at[:19] + "Z", unless that is applied to one of
// the event's own times, which are in UTC.
func cutsOffset(left, right *gojq.Query) bool {
	if !isBare(right, gojq.TermTypeString) || right.Term.Str.Str != "Z" {
		return false
	}
	text := strings.TrimRight(left.String(), ")")
	for _, slice := range []string{"[:19]", "[0:19]"} {
		if of, ok := strings.CutSuffix(text, slice); ok {
			return of != "$event.time" && of != "$event.occurred"
		}
	}
	return false
}
