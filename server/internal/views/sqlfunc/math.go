package sqlfunc

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that replace SQLite's for long numbers.
const (
	Abs     = "_firn_abs"
	Floor   = "_firn_floor"
	Ceiling = "_firn_ceiling"
)

var undefined = &cause{firn.WarnStatement, "%s is not defined for %v, and returns NULL; filter out such rows"}

// argument converts a value as SQLite's mathematical functions do. Text that is no number counts
// as NULL, with a warning.
func (s *Statement) argument(v sqlite3.Value) number {
	n, isNumber := s.read(v)
	if !isNumber {
		s.warnNoNumber(v, "NULL")
	}
	return n
}

// resultRounded rounds to the places in the optional second argument.
func (c calculator) resultRounded(ctx sqlite3.Context, n number, how decimal.Rounding, args []sqlite3.Value) {
	places := integerNumber(0)
	if len(args) > 1 {
		places = c.operand(args[1])
	}
	switch {
	case n.typ == sqlite3.NULL || places.typ == sqlite3.NULL:
	case !n.isFinite():
		ctx.ResultFloat(n.float)
	case n.typ == sqlite3.INTEGER && places.sign() >= 0 && math.Abs(n.real()) >= 1<<53: // a real would lose digits
		ctx.ResultInt64(n.integer)
	default:
		c.result(ctx, n.exact().Round(int(max(-placesMax, min(places.real(), placesMax))), how), true)
	}
}

func round(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	c.resultRounded(ctx, c.operand(args[0]), decimal.HalfAway, args)
}

// roundTowards makes floor, ceil and trunc. SQLite's trunc takes no places.
func roundTowards(how decimal.Rounding) computation {
	return func(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
		if n := c.argument(args[0]); n.typ == sqlite3.INTEGER && len(args) == 1 {
			ctx.ResultInt64(n.integer)
		} else {
			c.resultRounded(ctx, n, how, args)
		}
	}
}

func abs(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	if n := c.operand(args[0]); n.sign() < 0 {
		subtraction.compute(c, ctx, integerNumber(0), n)
	} else {
		c.resultNumber(ctx, n)
	}
}

func mod(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	if a, b := c.argument(args[0]), c.argument(args[1]); a.typ != sqlite3.NULL && b.typ != sqlite3.NULL {
		decimalRemainder.compute(c, ctx, a, b)
	}
}

func pow(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	base, exponent := c.argument(args[0]), c.argument(args[1])
	if base.typ == sqlite3.NULL || exponent.typ == sqlite3.NULL {
		return
	}
	if result, exact := c.exactPower(base, exponent); exact {
		c.result(ctx, result, true)
		return
	}
	result := math.Pow(base.real(), exponent.real())
	if rate, _ := base.long.Sub(integerNumber(1).exact()); math.Abs(rate.Float()) < 0.5 && rate.Sign() != 0 { // a real would lose its last digits
		result = math.Exp(exponent.real() * math.Log1p(rate.Float()))
	}
	if math.IsNaN(result) {
		c.warn(undefined, "a fractional power", base)
	}
	ctx.ResultFloat(result)
}

// exactPower returns a whole power, unless it has too many digits.
func (c calculator) exactPower(base, exponent number) (_ decimal.Fraction, exact bool) {
	x, isExact := c.exactly(base)
	if !isExact || x.Sign() == 0 || math.Abs(exponent.real()) > placesMax {
		return x, false
	}
	n, isWhole := exponent.exact().AsInt()
	if !isWhole {
		return x, false
	}
	if x, exact = x.Pow(max(n, -n)); exact && n < 0 {
		return integerNumber(1).exact().Quo(x)
	}
	return x, exact
}

// sqrt is exact for the square of a short decimal.
func sqrt(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	n := s.argument(args[0])
	switch square, isDecimal := decimal.Of(n.real()); {
	case n.typ == sqlite3.NULL:
		return
	case n.sign() < 0:
		s.warn(undefined, "sqrt", n)
		return
	case isDecimal && square.Exponent%2 == 0:
		if root := int64(math.Sqrt(float64(square.Units))); root*root == square.Units {
			ctx.ResultFloat(decimal.Number{Units: root, Exponent: square.Exponent / 2}.Float())
			return
		}
	}
	ctx.ResultFloat(math.Sqrt(n.real()))
}

// logarithm makes ln or log10.
func logarithm(f func(float64) float64) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		switch n := s.argument(args[0]); {
		case n.typ == sqlite3.NULL:
		case n.sign() <= 0:
			s.warn(undefined, "the logarithm", n)
		default:
			ctx.ResultFloat(f(n.real()))
		}
	}
}

// log10 is exact for the powers of ten, for some of which math.Log10 is not.
func log10(f float64) float64 {
	result := math.Log10(f)
	if whole := math.Round(result); math.Pow10(int(whole)) == f {
		return whole
	}
	return result
}
