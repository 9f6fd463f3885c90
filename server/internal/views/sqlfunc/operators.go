package sqlfunc

import (
	"math"
	"math/big"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that replace the operators + - * / and %. They differ from these in their
// warnings, and in that decimals are exact.
const (
	Add = "_firn_add"
	Sub = "_firn_sub"
	Mul = "_firn_mul"
	Div = "_firn_div"
	Mod = "_firn_mod"
)

// The functions that replace / where both operands may be integers in a row, and yet be amounts.
const (
	DivDecimal = "_firn_div_decimal" // keeps the remainder
	DivUntyped = "_firn_div_untyped" // warns if values from JSON or text lose one
	DivSum     = "_firn_div_sum"     // warns if a sum of integers loses one
	DivFloored = "_firn_div_floored" // likewise, but only if floor would round it the other way
)

var (
	lostDigits     = &cause{firn.WarnPrecision, "%v %s %v needs more than 15 digits, so the result is not exact; round the operands first, or CAST measurements to real"}
	overflow       = &cause{firn.WarnPrecision, "%v %s %v is too large for an integer, so the result is a real of about 15 digits; use a larger unit"}
	divisionByZero = &cause{firn.WarnStatement, "%v is divided by zero, which returns NULL; if that is intended, write nullif(divisor, 0)"}
	lostRemainder  = &cause{firn.WarnType, "%v / %v drops the remainder, because these values from JSON or text are whole; write CAST(x AS decimal) to keep it, or CAST(x AS integer)"}
	sumRemainder   = &cause{firn.WarnPrecision, "%v / %v drops the remainder, because a sum of integers is an integer; write CAST(sum(x) AS decimal) to keep it, or CAST(a / b AS integer) if that is meant"}
)

// operator is one whose result always ends.
type operator struct {
	symbol    string
	integers  func(a, b int64) (result int64, fits bool)
	decimals  func(a, b float64) (float64, decimal.Precision)
	fractions func(result, a, b *big.Rat) *big.Rat
}

var (
	addition       = &operator{"+", addIntegers, decimal.Add, (*big.Rat).Add}
	subtraction    = &operator{"-", subtractIntegers, decimal.Sub, (*big.Rat).Sub}
	multiplication = &operator{"*", multiplyIntegers, decimal.Mul, (*big.Rat).Mul}
)

func addIntegers(a, b int64) (int64, bool)      { return a + b, (a+b > a) == (b > 0) }
func subtractIntegers(a, b int64) (int64, bool) { return a - b, (a-b < a) == (b > 0) }

func multiplyIntegers(a, b int64) (int64, bool) {
	if a == -1 {
		return -b, b != math.MinInt64
	}
	return a * b, a == 0 || a*b/a == b
}

// CheckNegated(x) is x. It warns of the one integer that a minus sign turns into a real.
const CheckNegated = "_firn_check_negated"

func checkNegated(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if args[0].Type() == sqlite3.INTEGER && args[0].Int64() == math.MinInt64 {
		s.warn(overflow, 0, "-", args[0].Int64())
	}
}

// operands returns the two arguments, unless one is NULL.
func (s *Statement) operands(args []sqlite3.Value) (a, b number, ok bool) {
	a, b = s.operand(args[0]), s.operand(args[1])
	return a, b, a.typ != sqlite3.NULL && b.typ != sqlite3.NULL
}

func bothIntegers(a, b number) bool { return a.typ == sqlite3.INTEGER && b.typ == sqlite3.INTEGER }

func (o *operator) call(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	a, b, ok := s.operands(args)
	if !ok {
		return
	}
	if bothIntegers(a, b) {
		if result, fits := o.integers(a.integer, b.integer); fits {
			ctx.ResultInt64(result)
			return
		}
	}
	result, precision := o.decimals(a.float, b.float)
	switch {
	case bothIntegers(a, b):
		s.warn(overflow, a, o.symbol, b)
	case s.isLong(a) || s.isLong(b):
		s.warn(lostDigits, a, o.symbol, b)
	case precision != decimal.Exact || a.isLongInteger() || b.isLongInteger():
		result = o.longResult(s, a, b, result, precision)
	}
	ctx.ResultFloat(result)
}

// longResult handles an operation in which an operand or the result has more than 15 digits.
func (o *operator) longResult(s *Statement, a, b number, result float64, precision decimal.Precision) float64 {
	onlyMeasures := s.measures && !s.amounts && !s.divides
	if onlyMeasures || !inDecimalRange(a.float) || !inDecimalRange(b.float) {
		return result
	}
	exact := func() *big.Rat { return o.fractions(new(big.Rat), s.fraction(a), s.fraction(b)) }
	byChance := s.looksApproximate(a.float) || s.looksApproximate(b.float)
	hasMeasurement := precision == decimal.Binary && s.noteMeasurement(a, b)
	areAmounts := !s.approximate || !byChance
	if !s.amounts {
		areAmounts = areAmounts && !s.measures && !hasMeasurement
	}
	switch cancels := o != multiplication && math.Abs(result) < math.Abs(a.float)/1000; {
	case areAmounts && precision == decimal.Rounded && s.decimals && s.amounts:
		s.warn(lostDigits, a, o.symbol, b)
	case areAmounts && precision == decimal.Rounded && !s.wouldWarn(byChance, lostDigits): // it is the nearest already
	case areAmounts:
		f, isExact := nearest(exact())
		if !isExact {
			s.warnOfAmounts(byChance, lostDigits, a, o.symbol, b)
		}
		return f
	case cancels && !s.approximate: // the noise of the operands would be among the first digits
		result, _ = nearest(exact())
	case o == multiplication && s.divides:
		result = withoutNoise(result)
	}
	if !areAmounts && s.approximate {
		s.noteResultOfQuotient(result, func() bool { return shows(result, exact()) })
	}
	if !areAmounts && s.wouldWarnOfMeasurement() && !shows(result, exact()) {
		s.warnOfMeasurement()
	}
	return result
}

// withoutNoise returns the short decimal that a product misses only by the rounding of an endless
// quotient, so that x / 3 * 3 is x. Any other number changes, if at all, after its 15th digit.
func withoutNoise(f float64) float64 {
	const shortDigits, noise = 12, 4e-16
	size := math.Abs(f)
	if size < 1e-9 || size > 1e12 || math.IsNaN(f) {
		return f
	}
	scale := math.Pow10(shortDigits - int(math.Ceil(math.Log10(size))))
	if short := math.Round(f*scale) / scale; math.Abs(short-f) <= noise*size {
		return short
	}
	return f
}

// isLong reports whether an operand of decimal arithmetic is exact, but has too many digits for it.
func (s *Statement) isLong(n number) bool {
	if n.typ == sqlite3.INTEGER {
		return s.decimals && n.isLongInteger()
	}
	return s.isLongSum(n.float)
}

// hasLongAmount reports whether an operand of / or % is an amount with more than 15 digits.
func (s *Statement) hasLongAmount(a, b number) bool {
	isLong := func(n number) bool {
		if n.typ == sqlite3.INTEGER || math.Abs(n.float) < fineLimit {
			return n.isLongInteger() || s.isLongSum(n.float)
		}
		_, isDecimal := decimal.Of(n.float)
		isAmount := !isDecimal && (isLongAmount(n.float) || s.isFineAmount(n.float))
		return isAmount || s.isLongSum(n.float)
	}
	return (isLong(a) || isLong(b)) && s.mayBeAmounts(a, b)
}

// hasLongFraction reports whether an operand of / or % was written with a fraction that fills a float64.
func (s *Statement) hasLongFraction(a, b number) bool {
	return !s.approximate && s.mayBeAmounts(a, b) && s.noteMeasurement(a, b)
}

func (s *Statement) mayBeAmounts(a, b number) bool {
	return !s.measures && inDecimalRange(a.float) && inDecimalRange(b.float)
}

// divide makes / as SQLite has it. lost is the warning for a dropped remainder; nil: there is none.
func divide(lost *cause) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		switch a, b, ok := s.operands(args); {
		case !ok:
		case b.float == 0:
			s.warn(divisionByZero, a)
		case !bothIntegers(a, b):
			ctx.ResultFloat(s.quotient(a, b))
		case a.integer == math.MinInt64 && b.integer == -1:
			s.warn(overflow, a, "/", b)
			ctx.ResultFloat(-a.float)
		default:
			if lost != nil && a.integer%b.integer != 0 && s.isNew(lost) {
				s.warn(lost, a, b)
			}
			ctx.ResultInt64(a.integer / b.integer)
		}
	}
}

func divideFloored(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	var lost *cause
	if isNegative := args[0].Float()*args[1].Float() < 0; isNegative {
		lost = sumRemainder
	}
	divide(lost)(s, ctx, args)
}

func divideDecimals(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch a, b, ok := s.operands(args); {
	case !ok:
	case b.float == 0:
		s.warn(divisionByZero, a)
	default:
		ctx.ResultFloat(s.quotient(a, b))
	}
}

// centsLimit is the size from which 15 digits end before the cents.
const centsLimit = 1e13

// quotient returns a / b for a divisor that is not zero. Most quotients never end, so it warns only
// if the cents are lost, or digits that a long operand had.
func (s *Statement) quotient(a, b number) float64 {
	f, precision := decimal.Quo(a.float, b.float)
	isLarge := math.Abs(f) >= centsLimit && s.mayBeAmounts(a, b)
	exact := func() *big.Rat { return new(big.Rat).Quo(s.fraction(a), s.fraction(b)) }
	switch {
	case isLarge, s.hasLongAmount(a, b):
	case !s.hasLongFraction(a, b):
		s.noteDivision(a, b, f, precision)
		return f
	case !s.amounts:
		if s.wouldWarnOfMeasurement() && !shows(f, exact()) {
			s.warnOfMeasurement()
		}
		return f
	}
	result := exact()
	f, isExact := nearest(result)
	if _, ends := result.FloatPrec(); !isExact && (isLarge || ends) {
		s.warn(lostDigits, a, "/", b)
	} else {
		s.noteQuotient(f, result)
	}
	return f
}

// remainder keeps the fractions of its operands, which SQLite's % drops.
func remainder(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch a, b, ok := s.operands(args); {
	case !ok:
	case b.float == 0:
		s.warn(divisionByZero, a)
	case bothIntegers(a, b):
		ctx.ResultInt64(a.integer % b.integer)
	default:
		ctx.ResultFloat(s.realRemainder(a, b))
	}
}

// realRemainder returns a % b for a divisor that is not zero.
func (s *Statement) realRemainder(a, b number) float64 {
	wholeDivisor := b.float == math.Trunc(b.float) && math.Abs(b.float) < 1<<53
	if a.typ == sqlite3.INTEGER && wholeDivisor { // a may have more digits than a.float
		return float64(a.integer % int64(b.float))
	}
	if isAmount := s.hasLongAmount(a, b); isAmount || s.hasLongFraction(a, b) {
		x, y := s.fraction(a), s.fraction(b)
		quotient := new(big.Rat).Quo(x, y)
		quotient.SetInt(new(big.Int).Quo(quotient.Num(), quotient.Denom()))
		f, isExact := nearest(x.Sub(x, y.Mul(y, quotient)))
		if !isExact {
			s.warnOfAmounts(!isAmount, lostDigits, a, "%", b)
		}
		return f
	}
	return decimal.Mod(a.float, b.float)
}
