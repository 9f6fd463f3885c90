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
// cannot be called by a function that replaces them. These give the same results wherever SQLite
// gives one; TestDatesAgreeWithSQLite compares them.

// ExactDatetime is like datetime, but keeps the microseconds and gives the stored form.
const ExactDatetime = "_firn_datetime"

// FractionDatetime keeps them in the form of datetime.
const FractionDatetime = "_firn_fraction_datetime"

// EquatedDatetime is datetime for results that are matched with each other. It warns if two times
// differ only within a second.
const EquatedDatetime = "_firn_equated_datetime"

// SameSecond(a, b) reports whether two results of [ExactDatetime] are equal as datetime shows them.
// It warns if they are so only because their fractions are cut off.
const SameSecond = "_firn_same_second"

var (
	cutFraction  = &cause{firn.WarnPrecision, "%s and %s count as equal, because datetime gives whole seconds; add the modifier 'subsec' or use CAST(x AS timestamp), or compare unixepoch(x) if seconds are meant"}
	noTime       = &cause{firn.WarnType, "%s is not a valid time, so a date function returns NULL; write times like 2026-03-01T14:30:00Z, or filter out such rows"}
	numberAsTime = &cause{firn.WarnType, "a date function takes the number %s as days since 4714 BC; for seconds since 1970 write datetime(n, 'unixepoch'), and write a date like '2026-03-01'"}
	needlessUnit = &cause{firn.WarnType, "%s is not a number, so 'unixepoch' and 'julianday' give NULL; leave the modifier out, or write 'auto'"}
	beyondRange  = &cause{firn.WarnType, "a time computed from %s is after the year 9999 or before 4714 BC, and becomes NULL; check the units: 'unixepoch' takes seconds, not milliseconds"}
	missingDay   = &cause{firn.WarnStatement, "%s results in a day that the month does not have, and overflows into the next month; add 'floor' for the month's last day, as in date(t, '+1 month', 'floor'), or 'ceiling' to allow the overflow"}
)

func now(s *Statement, ctx sqlite3.Context, _ []sqlite3.Value) {
	ctx.ResultText(s.Now.UTC().Format(firn.SQLTimeLayout))
}

func sameSecond(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	a, b := args[0].RawText(), args[1].RawText()
	if a == nil || b == nil {
		return
	}
	secondA, _, _ := bytes.Cut(a, []byte("."))
	secondB, _, _ := bytes.Cut(b, []byte("."))
	same := bytes.Equal(secondA, secondB)
	if same && !bytes.Equal(a, b) && s.isNew(cutFraction) {
		s.warn(cutFraction, string(a), string(b))
	}
	ctx.ResultBool(same)
}

func equatedDatetime(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	const secondsMax = 50_000
	r, ok := s.evaluate(ctx, args)
	if !ok {
		return
	}
	s.resultText(ctx, r.appendDatetime(s.buffer[:0]))
	if !s.isNew(cutFraction) {
		return
	}
	whole := r.micros - r.since(second)
	earlier, seen := s.seconds[whole]
	switch {
	case seen:
	case len(s.seconds) < secondsMax:
		if s.seconds == nil {
			s.seconds = map[int64]int64{}
		}
		s.seconds[whole] = r.micros
		return
	default: // it cannot be remembered, so any fraction may matter
		earlier = whole
	}
	if earlier != r.micros {
		s.warn(cutFraction, string(reading{micros: earlier}.appendStored(nil)), string(reading{micros: r.micros}.appendStored(nil)))
	}
}

// date has a shortcut for stored times, since reports call it for every row.
func date(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if len(args) == 1 {
		if text := args[0].RawText(); isPlainlyStored(text) {
			s.resultText(ctx, append(s.buffer[:0], text[:len(time.DateOnly)]...))
			return
		}
	}
	if r, ok := s.evaluate(ctx, args); ok {
		s.resultText(ctx, r.appendDate(s.buffer[:0]))
	}
}

// timeAsText makes time or datetime.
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
	restAfter := func(months int) int64 {
		moved := from
		moved.addMonths(direction * months)
		return int64(direction) * (to.unixMilli() - moved.unixMilli()) * millisecond
	}
	a, b := to.fields(), from.fields()
	months := direction * ((a.Year()-b.Year())*12 + int(a.Month()-b.Month()))
	for restAfter(months) < 0 {
		months--
	}
	rest := reading{micros: restAfter(months), subsec: true}
	text := appendYear(append(s.buffer[:0], sign), months/12)
	text = appendTwo(append(text, '-'), months%12)
	text = appendTwo(append(text, '-'), int(rest.micros/day))
	s.resultText(ctx, rest.appendTime(append(text, ' ')))
}

// evaluate applies modifiers to a time. If it returns false, the function's result is NULL, or the
// error that it has set.
func (s *Statement) evaluate(ctx sqlite3.Context, args []sqlite3.Value) (reading, bool) {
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
	for i := 0; ok && i < len(s.steps); i++ {
		step := &s.steps[i]
		if step.kind != floor && step.kind != ceiling && step.kind != subsec {
			s.checkDay(&r, args[0])
		}
		step.apply(s, &r)
		if max(r.micros, -r.micros) > outOfRange { // further steps could overflow
			break
		}
	}
	if !ok || !s.checkRange(r, args[0]) {
		return r, false
	}
	s.checkDay(&r, args[0])
	return r, true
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
		s.warnOf(needlessUnit, v)
		return r, false
	}
	if ok {
		return r, true
	}
	if typ := v.NumericType(); typ == sqlite3.INTEGER || typ == sqlite3.FLOAT {
		return s.readNumber(v, unit)
	}
	s.warnOf(noTime, v)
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
	return withClock(reading{micros: year2000}, text)
}

func (s *Statement) readNumber(v sqlite3.Value, unit *modifier) (reading, bool) {
	n := v.Float()
	r := reading{micros: julianEpoch + microsIn(n, day)}
	if unit == nil {
		// Such as a year, or a date without quotes. A fraction may be a duration that time() is to show.
		isUnlikely := r.micros < year0 && n >= 1 && n == math.Trunc(n)
		if isUnlikely || !r.inRange() {
			s.warnOf(numberAsTime, v)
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
		s.warnOf(beyondRange, from)
	}
	return r.inRange()
}

// checkDay warns of a day that has counted on into the next month. PostgreSQL would stop at the
// month's end.
func (s *Statement) checkDay(r *reading, from sqlite3.Value) {
	if r.excessDays > 0 {
		s.warnOf(missingDay, from)
		r.excessDays = 0
	}
}
