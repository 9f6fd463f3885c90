package sqlfunc

import (
	"math"
	"time"
)

// Lengths of time, in microseconds. A time.Duration holds only 292 years.
const (
	millisecond = 1000
	second      = 1000 * millisecond
	minute      = 60 * second
	hour        = 60 * minute
	day         = 24 * hour
)

// Points in time, in microseconds since 1970.
const (
	julianEpoch = -210_866_760_000 * second // noon of 24 November 4714 BC, the first time that SQLite knows
	year0       = -62_167_219_200 * second
	year2000    = 946_684_800 * second
	year10000   = 253_402_300_800 * second

	outOfRange = 2 * year10000
)

// reading is what a clock and a calendar show.
type reading struct {
	micros int64          // since they showed 1970-01-01 00:00
	zone   *time.Location // where they are; nil: that was not said, and counts as UTC

	excessDays int  // by how many days the date was past the end of its month, as 30 February is
	lacksDate  bool // only a time of day, or a length of time, was given
	subsec     bool // milliseconds are to be shown
}

func (r reading) inRange() bool { return julianEpoch <= r.micros && r.micros < year10000 }

// fields returns a time whose fields in UTC are the reading's.
func (r reading) fields() time.Time { return time.UnixMicro(r.micros).UTC() }

// since returns the time since the last full second, day or other unit.
func (r reading) since(unit int64) int64 { return (r.micros%unit + unit) % unit }

// millis rounds to the milliseconds that SQLite shows, but never into the next second.
func (r reading) millis() int64 { return min((r.since(second)+millisecond/2)/millisecond, 999) }

func (r reading) unix() int64      { return (r.micros - r.since(second)) / second }
func (r reading) unixMilli() int64 { return r.unix()*1000 + r.millis() }

// unixExact keeps the microseconds that SQLite lacks, since times are compared by it. Where a float is too
// short for them, it stays in its second.
func (r reading) unixExact() float64 {
	return min(float64(r.micros)/second, math.Nextafter(float64(r.unix()+1), math.Inf(-1)))
}

func (r reading) julianDay() float64 {
	return float64(r.unixMilli()-julianEpoch/millisecond) / (day / millisecond)
}

// setDate keeps the time of day. A day that the month lacks counts on into the next month.
func (r *reading) setDate(year int, month time.Month, dayOfMonth int) {
	date := time.Date(year, month, dayOfMonth, 0, 0, 0, 0, time.UTC)
	r.micros, r.excessDays = date.UnixMicro()+r.since(day), 0
	if dayOfMonth > 28 && date.Day() != dayOfMonth {
		r.excessDays = date.Day()
	}
}

func (r *reading) addMonths(months int) {
	year, month, dayOfMonth := r.fields().Date()
	r.setDate(year, month+time.Month(months), dayOfMonth)
}

// settleDay moves a day that its month lacks back to the month's end, unless the next modifier is
// 'ceiling', or leaves the choice to a later one.
func (r *reading) settleDay(next modifierKind) {
	if next == subsec {
		return
	}
	if next != ceiling {
		r.micros -= int64(r.excessDays) * day
	}
	r.excessDays = 0
}

// microsIn returns the length of so many units. It rounds to milliseconds as SQLite does, which
// hides the noise in a number that was computed from Julian days.
func microsIn(count float64, unit int64) int64 {
	const limit = outOfRange / millisecond
	return int64(max(-limit, min(math.Round(count*float64(unit/millisecond)), limit))) * millisecond
}
