package sqlfunc

import (
	"bytes"
	"fmt"
	"math"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// SQLite's date functions answer NULL to whatever they do not understand, know no zones, and
// cannot be called by a function that replaces them. These fail instead, and stop at the end of a
// month as PostgreSQL does. Their other results are SQLite's; TestDatesAgreeWithSQLite compares them.

// ExactDatetime is like datetime, but keeps the microseconds and gives the stored form.
const ExactDatetime = "_firn_datetime"

// FractionDatetime keeps them in the form of datetime.
const FractionDatetime = "_firn_fraction_datetime"

// failNoTime is for a value that is used as a time.
func (s *Statement) failNoTime(v sqlite3.Value) {
	s.fail("%s is not a valid time; write times like 2026-03-01T14:30:00Z, convert seconds since 1970 with datetime(x, 'unixepoch') "+
		"and other formats with CAST(x AS timestamp), or keep only the rows WHERE pg_input_is_valid(x, 'timestamp')", shown(v))
}

func now(s *Statement, ctx sqlite3.Context, _ []sqlite3.Value) {
	ctx.ResultText(s.Now.UTC().Format(firn.SQLTimeLayout))
}

// date has a shortcut for stored times, since reports call it for every row.
func date(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if len(args) == 1 {
		if text := args[0].RawText(); isPlainlyStored(text) {
			s.resultText(ctx, append(s.buffer[:0], text[:len(time.DateOnly)]...))
			return
		}
	}
	if r, ok := s.evaluate(ctx, args); ok && r.lacksDate {
		s.failNoTime(args[0])
	} else if ok {
		s.resultText(ctx, r.appendDate(s.buffer[:0]))
	}
}

func timeOfDay(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if r, ok := s.evaluateClock(ctx, args); ok {
		s.resultText(ctx, r.appendTime(s.buffer[:0]))
	}
}

// timeAsText makes a variant of datetime.
func timeAsText(appendText func(reading, []byte) []byte) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if r, ok := s.evaluate(ctx, args); ok {
			s.resultText(ctx, appendText(r, s.buffer[:0]))
		}
	}
}

func julianday(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if r, ok := s.evaluate(ctx, args); ok {
		ctx.ResultFloat(r.julianDay())
	}
}

func unixepoch(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch r, ok := s.evaluate(ctx, args); {
	case !ok:
	case r.subsec:
		ctx.ResultFloat(r.unixExact())
	default:
		ctx.ResultInt64(r.unix())
	}
}

// timediff(a, b) is the modifier that leads from b to a.
func timediff(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	to, hasTo := s.evaluate(ctx, args[:1])
	from, hasFrom := s.evaluate(ctx, args[1:])
	if !hasTo || !hasFrom {
		return
	}
	sign, direction := byte('+'), 1
	if to.unixMilli() < from.unixMilli() {
		sign, direction = '-', -1
	}
	restAfter := func(months int, last modifierKind) int64 {
		moved := from
		moved.addMonths(direction * months)
		moved.settleDay(last)
		return int64(direction) * (to.unixMilli() - moved.unixMilli()) * millisecond
	}
	a, b := to.fields(), from.fields()
	months := direction * ((a.Year()-b.Year())*12 + int(a.Month()-b.Month()))
	for min(restAfter(months, floor), restAfter(months, ceiling)) < 0 { // a month counts once it is surely complete
		months--
	}
	rest := reading{micros: restAfter(months, floor), subsec: true}
	text := appendYear(append(s.buffer[:0], sign), months/12)
	text = appendTwo(append(text, '-'), months%12)
	text = appendTwo(append(text, '-'), int(rest.micros/day))
	s.resultText(ctx, rest.appendTime(append(text, ' ')))
}

// evaluate applies modifiers to a time. If it returns false, the function's result is NULL or an error.
func (s *Statement) evaluate(ctx sqlite3.Context, args []sqlite3.Value) (reading, bool) {
	r, ok := s.evaluateClock(ctx, args)
	if ok && r.lacksDate && r.micros < year0 {
		s.failNoTime(args[0])
	}
	return r, ok
}

// evaluateClock is evaluate for a time of day, as which a fraction of days can be shown too.
func (s *Statement) evaluateClock(ctx sqlite3.Context, args []sqlite3.Value) (reading, bool) {
	if len(args) == 0 {
		return s.readClock(), true
	}
	if !s.readModifiers(ctx, args[1:]) {
		return reading{}, false
	}
	var unit *modifier
	if len(s.steps) > 0 && s.steps[0].namesUnit() {
		unit = &s.steps[0]
	}
	r, ok := s.readTime(args[0], unit)
	if !ok {
		return r, false
	}
	if settlesDay := len(s.steps) > 0 && (s.steps[0].kind == floor || s.steps[0].kind == ceiling); r.excessDays > 0 && !settlesDay {
		s.failNoTime(args[0])
	}
	for i := 0; i < len(s.steps) && max(r.micros, -r.micros) <= outOfRange; i++ { // further steps could overflow
		r.settleDay(s.steps[i].kind)
		s.steps[i].apply(s, &r)
	}
	r.settleDay(floor)
	return r, s.checkRange(r, args[0])
}

// readModifiers sets s.steps. It returns false if a modifier is NULL, or after setting an error.
func (s *Statement) readModifiers(ctx sqlite3.Context, args []sqlite3.Value) bool {
	s.steps = s.steps[:0]
	for i, arg := range args {
		text := arg.RawText()
		if text == nil {
			return false
		}
		m, err := s.modifiers.get(text, parseModifier)
		if err == nil && i > 0 && m.namesUnit() {
			err = fmt.Errorf("the date modifier %s sets the unit of a number; put it directly after the number", shown(arg))
		}
		if err != nil {
			ctx.ResultError(err)
			return false
		}
		s.steps = append(s.steps, m)
	}
	return true
}

// readTime reads the first argument of a date function. unit may be nil.
func (s *Statement) readTime(v sqlite3.Value, unit *modifier) (reading, bool) {
	switch v.Type() {
	case sqlite3.NULL:
		return reading{}, false
	case sqlite3.INTEGER, sqlite3.FLOAT:
		return s.readNumber(v, unit)
	}
	r, ok := s.readText(v.RawText())
	if ok && unit != nil && unit.kind != eitherUnit {
		s.fail("%s is not a number, which 'unixepoch' and 'julianday' need; leave the modifier out, or write 'auto'", shown(v))
	}
	if ok {
		return r, true
	}
	if typ := v.NumericType(); typ == sqlite3.INTEGER || typ == sqlite3.FLOAT {
		return s.readNumber(v, unit)
	}
	s.failNoTime(v)
	return r, false
}

func (s *Statement) readText(text []byte) (reading, bool) {
	if r, ok := parseReading(text); ok {
		return r, true
	}
	switch {
	case bytes.EqualFold(text, []byte("now")):
		return s.readClock(), true
	case bytes.EqualFold(text, []byte("subsec")), bytes.EqualFold(text, []byte("subsecond")):
		r := s.readClock()
		r.subsec = true
		return r, true
	}
	return withClock(reading{micros: year2000, lacksDate: true}, text)
}

func (s *Statement) readNumber(v sqlite3.Value, unit *modifier) (reading, bool) {
	n := v.Float()
	r := reading{micros: julianEpoch + microsIn(n, day)}
	if unit == nil {
		// Such as a year, or a date without quotes. A fraction may be a duration that time() is to show.
		r.lacksDate = r.micros < year0
		if isUnlikely := r.lacksDate && n >= 1 && n == math.Trunc(n); isUnlikely || !r.inRange() {
			s.failNoTime(v)
		}
		return r, r.inRange()
	}
	if guessesSeconds := unit.kind == eitherUnit && !r.inRange(); guessesSeconds || unit.kind == unixSeconds {
		r.micros = microsIn(n, second)
	}
	return r, s.checkRange(r, v)
}

// readClock returns 'now', which is the same throughout a statement.
func (s *Statement) readClock() reading {
	if s.Clock.IsZero() {
		s.Clock = time.Now()
	}
	return reading{micros: s.Clock.UnixMicro(), zone: time.UTC}
}

func (s *Statement) checkRange(r reading, from sqlite3.Value) bool {
	if !r.inRange() {
		s.fail("a time computed from %s is after the year 9999 or before 4714 BC; check the units: 'unixepoch' takes seconds, not milliseconds", shown(from))
	}
	return r.inRange()
}
