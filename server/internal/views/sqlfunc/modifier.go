package sqlfunc

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// modifier is an argument after the time in a date function: https://sqlite.org/lang_datefunc.html.
type modifier struct {
	kind   modifierKind
	months int
	micros int64
	period period
	day    time.Weekday
	zone   *time.Location
}

type modifierKind uint8

const (
	shift       modifierKind = iota // by micros
	shiftMonths                     // by months, then by micros
	startOf                         // the period
	endOf
	nextWeekday
	previousWeekday
	floor
	ceiling
	subsec
	toZone
	toUTC

	// These say what a number counts, and come first.
	unixSeconds
	julianDays
	eitherUnit
)

type period uint8

const (
	oneDay period = iota
	oneMonth
	oneYear
)

var namedModifiers = map[string]modifier{
	"start of day":   {kind: startOf, period: oneDay},
	"start of month": {kind: startOf, period: oneMonth},
	"start of year":  {kind: startOf, period: oneYear},
	"end of day":     {kind: endOf, period: oneDay},
	"end of month":   {kind: endOf, period: oneMonth},
	"end of year":    {kind: endOf, period: oneYear},
	"floor":          {kind: floor},
	"ceiling":        {kind: ceiling},
	"subsec":         {kind: subsec},
	"subsecond":      {kind: subsec},
	"utc":            {kind: toUTC},
	"unixepoch":      {kind: unixSeconds},
	"julianday":      {kind: julianDays},
	"auto":           {kind: eitherUnit},
}

// shiftUnits has the units of '+3 days'. Of months and years, only a fraction counts in micros.
var shiftUnits = map[string]struct {
	months int
	micros int64
}{
	"second": {0, second}, "minute": {0, minute}, "hour": {0, hour}, "day": {0, day},
	"month": {1, 30 * day}, "year": {12, 365 * day},
}

func parseModifier(text string) (modifier, error) {
	if text == "UTC" { // the name of a zone, unlike the modifier 'utc'
		return modifier{kind: toZone, zone: time.UTC}, nil
	}
	lower := strings.ToLower(text)
	for _, parse := range []func(string) (modifier, bool){parseShift, parseWeekday, parseDifference} {
		if m, ok := parse(lower); ok {
			return m, nil
		}
	}
	if m, ok := namedModifiers[lower]; ok {
		return m, nil
	}
	if zone, err := loadZone(text); err == nil || strings.Contains(text, "/") {
		return modifier{kind: toZone, zone: zone}, err
	}
	return modifier{}, fmt.Errorf("the date modifier %.40q is not supported; use %s", text, adviceFor(lower))
}

func adviceFor(modifier string) string {
	switch {
	case modifier == "localtime":
		return "a zone such as 'Europe/Berlin', so that all nodes give the same answer"
	case strings.Contains(modifier, "weekday"):
		return "'weekday 0' for the next Sunday, up to 'weekday 6' for Saturday"
	case strings.Contains(modifier, "of week"):
		return "'weekday -1', 'start of day' for the start of the week's Monday"
	case strings.Contains(modifier, "week"):
		return "weeks as days, such as '-7 days'"
	}
	return "one step in each argument: '+3 days' (or seconds, minutes, hours, months, years), 'start of month' (or day, year), 'weekday 1', 'unixepoch', or a zone such as 'Europe/Berlin'"
}

// parseCount reads a number without the further forms of Go, such as inf.
func parseCount(text string) (float64, bool) {
	if n, err := strconv.Atoi(text); err == nil && n != 0 { // faster, but drops the sign of -0
		return float64(n), true
	}
	count, err := strconv.ParseFloat(text, 64)
	return count, err == nil && !strings.ContainsAny(text, "nx_")
}

// parseShift reads '+3 days'.
func parseShift(text string) (modifier, bool) {
	end := max(0, strings.IndexFunc(text, unicode.IsSpace))
	unit, known := shiftUnits[strings.TrimSuffix(strings.TrimSpace(text[end:]), "s")]
	count, ok := parseCount(text[:end])
	if unit.months == 0 {
		return modifier{kind: shift, micros: microsIn(count, unit.micros)}, known && ok
	}
	const countMax = 200_000 // leaves the range of times, but not that of an int64
	whole, fraction := math.Modf(max(-countMax, min(count, countMax)))
	return modifier{kind: shiftMonths, months: int(whole) * unit.months, micros: microsIn(fraction, unit.micros)}, ok
}

// parseWeekday reads 'weekday 1' and 'weekday -1'.
func parseWeekday(text string) (modifier, bool) {
	text, found := strings.CutPrefix(text, "weekday ")
	n, ok := parseCount(strings.TrimSpace(text))
	m := modifier{kind: nextWeekday, day: time.Weekday(math.Abs(n))}
	if math.Signbit(n) {
		m.kind = previousWeekday
	}
	isDay := n == math.Trunc(n) && math.Abs(n) < 7
	return m, found && ok && isDay
}

// parseDifference reads what timediff writes, ±YYYY-MM-DD HH:MM:SS.SSS, or either half of it.
func parseDifference(text string) (m modifier, ok bool) {
	rest := withoutSign([]byte(text))
	clock, hasClock := rest, true
	if hasSign := len(rest) < len(text); hasSign && strings.Count(text[1:], "-") >= 2 {
		date, after, found := strings.Cut(text[1:], " ")
		if m, ok = parseDateDifference(date); !ok {
			return m, false
		}
		clock, hasClock = []byte(after), found
	}
	if hasClock {
		r, ok := withClock(reading{}, clock)
		if !ok {
			return m, false
		}
		m.micros += r.micros
	}
	if text[0] == '-' {
		m.months, m.micros = -m.months, -m.micros
	}
	return m, true
}

func parseDateDifference(text string) (modifier, bool) {
	first, rest, _ := strings.Cut(text, "-")
	years, err := strconv.ParseUint(first, 10, 16)
	if err != nil || len(first) < len("2006") {
		return modifier{}, false
	}
	if len(rest) != len("01-02") || rest[2] != '-' {
		return modifier{}, false
	}
	months, days := twoDigits([]byte(rest), 11), twoDigits([]byte(rest[3:]), 30)
	return modifier{kind: shiftMonths, months: int(years)*12 + months, micros: int64(days) * day}, months >= 0 && days >= 0
}

func (m *modifier) namesUnit() bool { return m.kind >= unixSeconds }

func (m *modifier) apply(s *Statement, r *reading) {
	switch m.kind {
	case shift:
		r.micros += m.micros
	case shiftMonths:
		r.addMonths(m.months)
		r.micros += m.micros
	case startOf:
		r.micros = m.period.start(r.fields(), 0)
	case endOf:
		r.micros = m.period.start(r.fields(), 1) - 1 // the last microsecond; SQLite knows only milliseconds
	case nextWeekday:
		r.micros += int64(m.day-r.fields().Weekday()+7) % 7 * day
	case previousWeekday:
		r.micros -= int64(r.fields().Weekday()-m.day+7) % 7 * day
	case subsec:
		r.subsec = true
	case toZone:
		r.moveTo(m.zone)
	case toUTC:
		if r.zone == nil {
			s.fail("the modifier 'utc' needs to know the zone of %s; write utc(t, 'Europe/Berlin') for a local time, or leave the modifier out", r.appendDatetime(nil))
		}
		r.moveTo(time.UTC)
	}
}

// start returns the start of the period that is so many after the one around t.
func (p period) start(t time.Time, after int) int64 {
	year, month, dayOfMonth := t.Date()
	switch p {
	case oneDay:
		dayOfMonth += after
	case oneMonth:
		month, dayOfMonth = month+time.Month(after), 1
	case oneYear:
		year, month, dayOfMonth = year+after, time.January, 1
	}
	return time.Date(year, month, dayOfMonth, 0, 0, 0, 0, time.UTC).UnixMicro()
}

// CheckModifier returns the error that a date function gives for a modifier.
func CheckModifier(text string) error {
	_, err := parseModifier(text)
	return err
}
