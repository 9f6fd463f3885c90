package sqlfunc

import (
	"math"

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

var (
	lostDigits     = &cause{firn.WarnPrecision, "%v %s %v needs more than 15 digits, so the result is not exact; round the operands first"}
	overflow       = &cause{firn.WarnPrecision, "%v %s %v is too large for an integer, so the result is a real of about 15 digits; use a larger unit"}
	divisionByZero = &cause{firn.WarnStatement, "%v is divided by zero, which gives NULL; if that is meant, write nullif(divisor, 0)"}
)

// operator is one whose result always ends.
type operator struct {
	symbol   string
	integers func(a, b int64) (result int64, fits bool)
	decimals func(a, b float64) (float64, decimal.Precision)
}

var (
	addition       = &operator{"+", addIntegers, decimal.Add}
	subtraction    = &operator{"-", subtractIntegers, decimal.Sub}
	multiplication = &operator{"*", multiplyIntegers, decimal.Mul}
)

func addIntegers(a, b int64) (int64, bool)      { return a + b, (a+b > a) == (b > 0) }
func subtractIntegers(a, b int64) (int64, bool) { return a - b, (a-b < a) == (b > 0) }

func multiplyIntegers(a, b int64) (int64, bool) {
	if a == -1 {
		return -b, b != math.MinInt64
	}
	return a * b, a == 0 || a*b/a == b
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
	case precision == decimal.Rounded && s.isNew(lostDigits) && s.expectsExact(a.float, b.float, result):
		s.warn(lostDigits, a, o.symbol, b)
	case o == multiplication && s.divides && precision != decimal.Exact:
		result = withoutNoise(result)
	}
	ctx.ResultFloat(result)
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
		return s.decimals && !decimal.Number{Units: n.integer}.Fits()
	}
	return s.isLongSum(n.float)
}

// expectsExact reports whether the rounding of a result deserves a warning.
func (s *Statement) expectsExact(a, b, result float64) bool {
	byChance := looksApproximate(a) || looksApproximate(b)
	if s.decimals {
		return !s.approximate || !byChance
	}
	// Numbers from JSON may be measurements as well.
	return isLargeAmount(result) && !s.approximate && !byChance
}

// amountPlaces is how many places most amounts have at most.
const amountPlaces = 4

// isLargeAmount reports whether 15 digits end before the last of amountPlaces.
func isLargeAmount(f float64) bool { return math.Abs(f) >= 1e11 && math.Abs(f) < 1e20 }

// looksApproximate reports whether a number may be a decimal only by chance, as about one in ten
// endless quotients is.
func looksApproximate(f float64) bool {
	n, ok := decimal.Of(f)
	return !ok || n.Exponent < -amountPlaces && max(n.Units, -n.Units) >= 1e9
}

func divide(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch a, b, ok := s.operands(args); {
	case !ok:
	case b.float == 0:
		s.warn(divisionByZero, a)
	case !bothIntegers(a, b):
		ctx.ResultFloat(decimal.Div(a.float, b.float))
	case a.integer == math.MinInt64 && b.integer == -1:
		s.warn(overflow, a, "/", b)
		ctx.ResultFloat(-a.float)
	default:
		ctx.ResultInt64(a.integer / b.integer)
	}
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
		ctx.ResultFloat(realRemainder(a, b))
	}
}

// realRemainder returns a % b for a divisor that is not zero.
func realRemainder(a, b number) float64 {
	wholeDivisor := b.float == math.Trunc(b.float) && math.Abs(b.float) < 1<<53
	if a.typ == sqlite3.INTEGER && wholeDivisor { // a may have more digits than a.float
		return float64(a.integer % int64(b.float))
	}
	return decimal.Mod(a.float, b.float)
}
