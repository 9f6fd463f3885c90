package sqlfunc

import (
	"errors"
	"math"
	"math/big"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

var roundedSum = &cause{firn.WarnPrecision, "a sum of about %v needs more than 15 digits, so it is not exact; add up a decimal column of a view, or CAST measurements to real"}

var roundedAverage = &cause{firn.WarnPrecision, "an average of about %v keeps only 15 digits, so it may be rounded; use a larger unit, or CAST measurements to real"}

// sum replaces SQLite's aggregate. It is exact as long as each value is an integer or a decimal.
// Where a value is counted depends on that value alone, so a window can take it out again.
type sum struct {
	statement *Statement

	values   int
	reals    int // how many of the values are not integers
	binaries int // how many of the reals are in binary
	doubtful int // how many of the reals in exact may be decimals only by chance
	measured int // how many of the reals have a fraction that fills a float64

	exact  exactSum
	binary floatSum
}

func (s *sum) Step(_ sqlite3.Context, arg ...sqlite3.Value)    { s.add(arg[0], 1) }
func (s *sum) Inverse(_ sqlite3.Context, arg ...sqlite3.Value) { s.add(arg[0], -1) }

func (s *sum) add(v sqlite3.Value, sign int) {
	switch s.statement.numericType(v) {
	case sqlite3.NULL:
		return
	case sqlite3.INTEGER:
		s.exact.addInteger(v.Int64(), sign)
	case sqlite3.FLOAT:
		s.addReal(v.Float(), sign)
	default:
		s.addReal(s.statement.operand(v).float, sign)
	}
	s.values += sign
}

func (s *sum) addReal(f float64, sign int) {
	s.reals += sign
	if long := s.statement.longSum(f); long != nil {
		s.exact.addRest(long, sign)
		return
	}
	n, isDecimal := decimal.Of(f)
	if isDecimal && n.Exponent < -amountPlaces && max(n.Units, -n.Units) >= 1e13 {
		s.doubtful += sign
	}
	// Unless it may be a quotient or a measurement, a number has the digits with which it was written.
	isWritten := !s.statement.measures && inDecimalRange(f) && (!s.statement.hasDivision || isLongAmount(f))
	if !isDecimal && isWritten {
		n = shortest(f)
		switch {
		case n.Exponent >= -amountPlaces:
		case s.statement.isFineAmount(f):
			s.doubtful += sign
		default:
			s.measured += sign
			s.statement.measurement = f
		}
	}
	isMeasured := !isDecimal && n.Exponent < -amountPlaces && !s.statement.amounts
	switch {
	case (isDecimal || isWritten) && n.Exponent >= -fractionPlaces && math.Abs(f) < 1e18:
		s.exact.addDecimal(n.Units*int64(sign), n.Exponent)
	case isDecimal && s.statement.decimals, isWritten && !isMeasured: // too slow for measurements, which are often this small
		s.exact.addRest(shownFraction(f), sign)
	default:
		s.binary.add(f * float64(sign))
		s.binaries += sign
		if s.binaries == 0 {
			s.binary = floatSum{}
		}
	}
}

func (s *sum) Value(ctx sqlite3.Context) {
	switch {
	case s.values == 0:
	case s.reals > 0:
		s.realValue(ctx)
	case s.exact.rest == nil:
		ctx.ResultInt64(s.exact.whole)
	case s.exact.rat().Num().IsInt64():
		ctx.ResultInt64(s.exact.rat().Num().Int64())
	default:
		ctx.ResultError(errors.New("integer overflow in sum; use total, which gives a real"))
	}
}

func (s *sum) realValue(ctx sqlite3.Context) {
	if f, ok := s.short(); ok {
		ctx.ResultFloat(f)
		return
	}
	if s.keepsAllDigits() {
		s.statement.resultLong(ctx, s.exact.rat())
		return
	}
	if !s.hasAmounts() {
		ctx.ResultFloat(s.ofMeasurements(1))
		return
	}
	f, isExact := nearest(s.exact.rat())
	if !isExact {
		s.statement.warnOfAmounts(s.doubtful > 0, roundedSum, number{float: f})
	}
	ctx.ResultFloat(f)
}

// ofMeasurements returns the sum divided by a count, in binary arithmetic.
func (s *sum) ofMeasurements(count int) float64 {
	f := s.exact.plus(s.binary) / float64(count)
	isExact := func() bool {
		exact := s.exact.rat()
		return s.binaries == 0 && shows(f, exact.Quo(exact, big.NewRat(int64(count), 1)))
	}
	if s.statement.hasDivision {
		s.statement.noteResultOfQuotient(f, isExact)
	} else if s.measured > 0 && s.statement.wouldWarnOfMeasurement() && !isExact() {
		s.statement.warnOfMeasurement()
	}
	return f
}

// hasAmounts reports whether the rounding of the sum deserves a warning.
func (s *sum) hasAmounts() bool {
	byChance := s.doubtful+s.measured > 0 && s.statement.approximate
	areMeasurements := !s.statement.amounts && (s.statement.measures || s.measured > 0)
	return s.binaries == 0 && !byChance && !areMeasurements
}

// short returns the sum, if it is a decimal of ordinary size.
func (s *sum) short() (float64, bool) {
	if s.binaries > 0 {
		return 0, false
	}
	return s.exact.short()
}

// keepsAllDigits reports whether the digits after the 15th mean something.
func (s *sum) keepsAllDigits() bool {
	byChance := s.doubtful > 0 && s.statement.approximate
	return s.statement.decimals && s.binaries == 0 && s.measured == 0 && !byChance
}

// total is a sum that is always a real, also of no values.
type total struct{ sum }

func (t *total) Value(ctx sqlite3.Context) { t.realValue(ctx) }

// Avg is avg with an exact sum.
const Avg = "_firn_avg"

type average struct{ sum }

func (a *average) Value(ctx sqlite3.Context) {
	switch f, isShort := a.short(); {
	case a.values == 0:
	case isShort && math.Abs(f) < centsLimit:
		mean, precision := decimal.Quo(f, float64(a.values))
		a.statement.noteDivision(number{float: f}, number{float: float64(a.values)}, mean, precision)
		ctx.ResultFloat(mean)
	case a.binaries == 0 && a.measured == 0, a.hasAmounts(): // the average can be short although the sum is not
		ctx.ResultFloat(a.ofExactSum())
	default:
		ctx.ResultFloat(a.ofMeasurements(a.values))
	}
}

// ofExactSum warns as a quotient does: if the cents are lost, or digits that the sum had.
func (a *average) ofExactSum() float64 {
	exact := a.exact.rat()
	_, holdsSum := nearest(exact)
	f, isExact := nearest(exact.Quo(exact, big.NewRat(int64(a.values), 1)))
	if isExact || !a.hasAmounts() {
		return f
	}
	if _, ends := exact.FloatPrec(); math.Abs(f) >= centsLimit || ends && !holdsSum {
		a.statement.warnOfAmounts(a.doubtful > 0, roundedAverage, number{float: f})
	} else {
		a.statement.noteQuotient(f, exact)
	}
	return f
}

// CheckAverage(x) is x, a result of SQLite's avg of integers. That is faster than [Avg], but does
// not tell whether it is exact, so this warns of each that has no room for cents.
const CheckAverage = "_firn_check_average"

func checkAverage(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if f := args[0].Float(); math.Abs(f) >= centsLimit && !s.measures {
		s.warn(roundedAverage, number{float: f})
	} else if args[0].Type() != sqlite3.NULL && inDecimalRange(f) {
		s.noteAverage(f)
	}
}
