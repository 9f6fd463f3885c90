package sqlfunc

import (
	"math"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// Arithmetic says how a function computes. It follows from the function's arguments in the statement.
type Arithmetic uint8

// The kinds of arithmetic.
const (
	// Real computes short numbers as decimals and others in binary, and gives the nearest real. Only
	// a quotient of short numbers is long. Integers must not overflow.
	Real Arithmetic = iota

	// Exact fails for a result that needs more than [decimal.LongDigits].
	Exact

	// Quotients is [Exact], but rounds such a result, since nobody expects all digits of a quotient.
	Quotients
)

// computingFunctions have a variant for each [Arithmetic].
var computingFunctions = []string{
	Add, Sub, Mul, Div, DivDecimal, DivUntyped, DivEvenly, DivFloored, Mod, Avg, Abs, Floor, Ceiling,
	"sum", "total", "mod", "pow", "power", "round", "trunc",
}

// Variant returns the name of a function that computes in this way. It is a name and not an argument,
// because an aggregate with DISTINCT takes only one.
func (a Arithmetic) Variant(function string) string {
	if a == Real || !slices.Contains(computingFunctions, function) {
		return function
	}
	return [...]string{Exact: "_firn_exact_", Quotients: "_firn_quotients_"}[a] + strings.TrimPrefix(function, "_firn_")
}

// calculator is a statement, as a function of one [Arithmetic] sees it.
type calculator struct {
	*Statement
	arithmetic Arithmetic
}

type computation func(c calculator, ctx sqlite3.Context, args []sqlite3.Value)

// placesMax is beyond the range of a real.
const placesMax = 400

// losesPlaces reports whether a quotient lacks some of the places that an answer shows. One that is not
// exact may have been cut to half the digits.
func losesPlaces(x decimal.Fraction, exact bool) bool {
	const places = 20
	if exact {
		return !x.Ends() && !x.Within(math.MinInt64, decimal.LongDigits-places)
	}
	return x.Magnitude() > decimal.LongDigits/2-places
}

// inRange reports whether a number is neither too small nor too large.
func inRange(x decimal.Fraction) bool {
	const realMagnitudeMax = 308
	return x.Within(-placesMax, realMagnitudeMax) || isReal(x.Float(), x.Sign() == 0)
}

// isReal reports whether a float64 has neither overflowed nor underflowed, and is a number.
func isReal(f float64, mayBeZero bool) bool {
	return math.Abs(f) <= math.MaxFloat64 && (f != 0 || mayBeZero)
}

const outsideRange = " is out of range; use numbers from 1e-300 to 1e308 in size"

// result sets what a function has computed.
func (c calculator) result(ctx sqlite3.Context, x decimal.Fraction, exact bool) {
	if c.arithmetic == Real {
		if f := x.Float(); isReal(f, x.Sign() == 0) {
			ctx.ResultFloat(f)
			return
		}
	} else if f, isHeld := x.AsFloat(); isHeld && exact && math.Abs(f) < 1<<53 { // as most are
		ctx.ResultFloat(f)
		return
	}
	switch {
	case c.arithmetic == Real || !inRange(x):
		c.fail("the result %v"+outsideRange, x.Long().Shortened(decimal.Digits))
	case !exact && c.arithmetic == Exact, losesPlaces(x, exact):
		c.fail("a result of about %v needs more than %d digits; round its operands, or CAST measurements to real", x.Long().Shortened(decimal.Digits), decimal.LongDigits)
	default:
		c.resultNumber(ctx, number{typ: longType, long: x})
	}
}

// readFast reads an integer, a short real or a key. For other values its type is needsReading.
// It saves a third of an operation's time, because a [number] does not fit into registers.
func (c calculator) readFast(v sqlite3.Value) (x decimal.Fraction, typ sqlite3.Datatype) {
	switch typ = v.Type(); typ {
	case sqlite3.INTEGER:
		return decimal.FractionOfNumber(decimal.Number{Units: v.Int64()}), typ
	case sqlite3.FLOAT:
		if n, isShort := decimal.Of(v.Float()); isShort {
			return decimal.FractionOfNumber(n), typ
		}
	case sqlite3.TEXT:
		if text := v.RawText(); isKey(text) && c.arithmetic != Real {
			if x, rest, ok := decimal.CutKey(text[len(keyMark):]); ok && len(rest) == 0 {
				return x, typ
			}
		}
	}
	return x, needsReading
}

const needsReading sqlite3.Datatype = 0

// exactly returns the value with which an operand counts, unless it is computed in binary.
func (c calculator) exactly(n number) (_ decimal.Fraction, ok bool) {
	switch {
	case c.arithmetic != Real, n.typ == sqlite3.INTEGER:
		return n.exact(), true
	case n.typ == longType && !n.long.Ends():
		return n.long, true
	}
	short, ok := decimal.Of(n.real())
	return decimal.FractionOfNumber(short), ok
}
