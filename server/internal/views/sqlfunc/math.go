package sqlfunc

import (
	"math"
	"math/big"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

var undefined = &cause{firn.WarnStatement, "%s is not defined for %v, and returns NULL; filter out such rows"}

// placesMax is beyond the range of float64.
const placesMax = 400

// argument converts a value as SQLite's mathematical functions do. Text that is no number counts
// as NULL, with a warning.
func (s *Statement) argument(v sqlite3.Value) number {
	typ := s.numericType(v)
	if typ == sqlite3.TEXT || typ == sqlite3.BLOB {
		s.warnNoNumber(v, "NULL")
	}
	return numberAs(typ, v)
}

// places returns the optional second argument of round and trunc, unless it is NULL.
func (s *Statement) places(args []sqlite3.Value) (int, bool) {
	if len(args) < 2 {
		return 0, true
	}
	n := s.operand(args[1])
	return int(max(-placesMax, min(n.float, placesMax))), n.typ != sqlite3.NULL
}

func round(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	n := s.operand(args[0])
	switch places, ok := s.places(args); {
	case !ok || n.typ == sqlite3.NULL:
	case n.typ == sqlite3.INTEGER && places >= 0 && math.Abs(n.float) >= 1<<53: // a real would lose digits
		ctx.ResultInt64(n.integer)
	case places >= 0 && s.isLongSum(n.float):
		rounded, _ := new(big.Rat).SetString(s.longSum(n.float).FloatString(places)) // FloatString wrote it
		s.resultLong(ctx, rounded)
	default:
		s.checkAsReal(n)
		ctx.ResultFloat(decimal.Round(n.float, places))
	}
}

// truncToPlaces is trunc(x, places), which SQLite lacks.
func truncToPlaces(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	n := s.argument(args[0])
	places, ok := s.places(args)
	if !ok || n.typ == sqlite3.NULL {
		return
	}
	s.checkAsReal(n)
	result := decimal.Round(n.float, places)
	if math.Abs(result) > math.Abs(n.float) {
		result, _ = decimal.Sub(result, math.Copysign(math.Pow10(-places), result))
	}
	ctx.ResultFloat(result)
}

func mod(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	switch a, b := s.argument(args[0]), s.argument(args[1]); {
	case a.typ == sqlite3.NULL || b.typ == sqlite3.NULL:
	case b.float == 0:
		s.warn(divisionByZero, a)
	default:
		ctx.ResultFloat(s.realRemainder(a, b))
	}
}

func pow(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	base, exponent := s.argument(args[0]), s.argument(args[1])
	if base.typ == sqlite3.NULL || exponent.typ == sqlite3.NULL {
		return
	}
	result, ok := exactPower(base.float, exponent.float)
	if !ok {
		result = math.Pow(base.float, exponent.float)
	}
	if math.IsNaN(result) {
		s.warn(undefined, "a fractional power", base)
	}
	if math.Abs(result) >= centsLimit && inDecimalRange(result) && s.mayBeAmounts(base, exponent) {
		result = s.largePower(base, exponent, result)
	}
	ctx.ResultFloat(result)
}

// exponentMax is the last whole exponent with which a number other than 0 and 1 gives a decimal.
const exponentMax = 60

// largePower warns, as a quotient does, unless a power that has no room for cents is exact.
func (s *Statement) largePower(base, exponent number, result float64) float64 {
	isExact := false
	if exponent.float == math.Trunc(exponent.float) && math.Abs(exponent.float) <= exponentMax {
		b, e := s.fraction(base), big.NewInt(int64(math.Abs(exponent.float)))
		if exponent.float < 0 {
			b.Inv(b) // not 0, since the result is finite
		}
		result, isExact = nearest(new(big.Rat).SetFrac(new(big.Int).Exp(b.Num(), e, nil), new(big.Int).Exp(b.Denom(), e, nil)))
	}
	if !isExact {
		s.warn(lostDigits, base, "to the power of", exponent)
	}
	return result
}

// exactPower returns a whole power of a decimal, if no product on the way loses digits.
func exactPower(base, exponent float64) (float64, bool) {
	if exponent != math.Trunc(exponent) || math.Abs(exponent) > exponentMax {
		return 0, false
	}
	result := 1.0
	for range int(math.Abs(exponent)) {
		var precision decimal.Precision
		if result, precision = decimal.Mul(result, base); precision != decimal.Exact {
			return 0, false
		}
	}
	if exponent < 0 {
		return decimal.Div(1, result), true
	}
	return result, true
}

// sqrt is exact for the square of a decimal.
func sqrt(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	n := s.argument(args[0])
	switch square, isDecimal := decimal.Of(n.float); {
	case n.typ == sqlite3.NULL:
		return
	case n.float < 0:
		s.warn(undefined, "sqrt", n)
		return
	case isDecimal && square.Exponent%2 == 0:
		if root := int64(math.Sqrt(float64(square.Units))); root*root == square.Units {
			ctx.ResultFloat(decimal.Number{Units: root, Exponent: square.Exponent / 2}.Float())
			return
		}
	}
	ctx.ResultFloat(math.Sqrt(n.float))
}

// logarithm makes ln or log10.
func logarithm(f func(float64) float64) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		switch n := s.argument(args[0]); {
		case n.typ == sqlite3.NULL:
		case n.float <= 0:
			s.warn(undefined, "the logarithm", n)
		default:
			ctx.ResultFloat(f(n.float))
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
