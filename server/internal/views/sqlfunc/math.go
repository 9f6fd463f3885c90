package sqlfunc

import (
	"math"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that replace SQLite's for long numbers.
const (
	Abs     = "_firn_abs"
	Floor   = "_firn_floor"
	Ceiling = "_firn_ceiling"
	Exp     = "_firn_exp" // may underflow to 0, as PostgreSQL's does for a numeric
)

// resultRounded rounds to the places in the optional second argument.
func (c calculator) resultRounded(ctx sqlite3.Context, n number, how decimal.Rounding, args []sqlite3.Value) {
	places := integerNumber(0)
	if len(args) > 1 {
		places = c.operand(args[1])
	}
	switch {
	case n.typ == sqlite3.NULL || places.typ == sqlite3.NULL:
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
		if n := c.operand(args[0]); n.typ == sqlite3.INTEGER && len(args) == 1 {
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
	if a, b, ok := c.operands(args); ok {
		decimalRemainder.compute(c, ctx, a, b)
	}
}

func pow(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	base, exponent, ok := c.operands(args)
	if !ok {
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
	losesSign := base.sign() < 0 && exponent.compare(realNumber(exponent.real())) != 0
	ctx.ResultFloat(result)
	if losesSign || !isReal(result, base.sign() == 0 || c.arithmetic != Real) {
		c.fail("pow(%v, %v)"+noResult, base, exponent)
	}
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

const noResult = " is undefined, or out of range for a real; skip such values with WHERE or CASE"

// partialFunctions replace those of SQLite that return NULL or infinity for some numbers.
var partialFunctions = map[string]func(float64) float64{
	"acos": math.Acos, "acosh": math.Acosh, "asin": math.Asin, "atanh": math.Atanh, "cosh": math.Cosh, "sinh": math.Sinh,
	"exp": math.Exp, Exp: math.Exp, "ln": math.Log, "log": log10, "log10": log10, "log2": math.Log2, "sqrt": sqrt,
	"degrees": func(f float64) float64 { return f * (180 / math.Pi) },
}

func partial(name string) scalar {
	f := partialFunctions[name]
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if n := s.operand(args[0]); n.typ != sqlite3.NULL {
			x := n.real()
			result := f(x)
			ctx.ResultFloat(result)
			if !isReal(x, x == 0 && n.sign() == 0) || !isReal(result, name != "exp") {
				s.fail("%s(%v)"+noResult, strings.TrimPrefix(name, "_firn_"), n)
			}
		}
	}
}

func logToBase(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if base, n, ok := s.operands(args); ok {
		result := math.Log(n.real()) / math.Log(base.real())
		ctx.ResultFloat(result)
		if base.real() == 0 || !isReal(result, true) {
			s.fail("log(%v, %v)"+noResult, base, n)
		}
	}
}

// sqrt is exact for the square of a short decimal.
func sqrt(f float64) float64 {
	if square, isDecimal := decimal.Of(f); isDecimal && f > 0 && square.Exponent%2 == 0 {
		if root := int64(math.Sqrt(float64(square.Units))); root*root == square.Units {
			return decimal.Number{Units: root, Exponent: square.Exponent / 2}.Float()
		}
	}
	return math.Sqrt(f)
}

// log10 is exact for the powers of ten, for some of which math.Log10 is not.
func log10(f float64) float64 {
	result := math.Log10(f)
	if whole := math.Round(result); math.Pow10(int(whole)) == f {
		return whole
	}
	return result
}
