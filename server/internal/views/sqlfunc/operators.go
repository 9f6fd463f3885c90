package sqlfunc

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// The functions that replace the operators + - * / and %. Decimals are exact in them, and they fail
// where SQLite would return NULL or a rounded number.
const (
	Add = "_firn_add"
	Sub = "_firn_sub"
	Mul = "_firn_mul"
	Div = "_firn_div"
	Mod = "_firn_remainder"
)

// The functions that replace / where both operands may be integers in a row, and yet be amounts.
const (
	DivDecimal = "_firn_div_decimal" // keeps the remainder
	DivUntyped = "_firn_div_untyped" // likewise, but integers that leave none give an integer
	DivEvenly  = "_firn_div_evenly"  // likewise, but integers that leave one fail
	DivFloored = "_firn_div_floored" // floor(a / b) of integers, as an integer
)

type operator struct {
	symbol    string
	divides   bool
	integers  func(a, b int64) (result int64, fits bool) // nil: they count as decimals
	fractions func(a, b decimal.Fraction) (result decimal.Fraction, exact bool)
	reals     func(a, b float64) float64
}

var (
	addition       = &operator{"+", false, addIntegers, decimal.Fraction.Add, func(a, b float64) float64 { return a + b }}
	subtraction    = &operator{"-", false, subtractIntegers, decimal.Fraction.Sub, func(a, b float64) float64 { return a - b }}
	multiplication = &operator{"*", false, multiplyIntegers, decimal.Fraction.Mul, func(a, b float64) float64 { return a * b }}
	remainder      = &operator{"%", true, func(a, b int64) (int64, bool) { return a % b, true }, decimal.Fraction.Mod, math.Mod}
	division       = &operator{"/", true, divideIntegers, decimal.Fraction.Quo, divideReals}

	untypedDivision  = &operator{"/", true, divideEvenly, decimal.Fraction.Quo, divideReals}
	evenDivision     = &operator{"/", true, divideEvenly, decimal.Fraction.Quo, divideReals}
	flooredDivision  = &operator{"/", true, divideDown, decimal.Fraction.Quo, divideReals}
	decimalDivision  = &operator{"/", true, nil, decimal.Fraction.Quo, divideReals}
	decimalRemainder = &operator{"%", true, nil, decimal.Fraction.Mod, math.Mod}
)

func addIntegers(a, b int64) (int64, bool)      { return a + b, (a+b > a) == (b > 0) }
func subtractIntegers(a, b int64) (int64, bool) { return a - b, (a-b < a) == (b > 0) }
func divideIntegers(a, b int64) (int64, bool)   { return a / b, a != math.MinInt64 || b != -1 }
func divideReals(a, b float64) float64          { return a / b }

func divideEvenly(a, b int64) (int64, bool) {
	quotient, fits := divideIntegers(a, b)
	return quotient, fits && a%b == 0
}

func divideDown(a, b int64) (int64, bool) {
	if a%b != 0 && (a < 0) != (b < 0) {
		return a/b - 1, true
	}
	return divideIntegers(a, b)
}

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

func (o *operator) call(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
	x, left := c.readFast(args[0])
	y, right := c.readFast(args[1])
	switch {
	case left == needsReading || right == needsReading || o.divides && y.Sign() == 0:
	case left != sqlite3.INTEGER || right != sqlite3.INTEGER || o.integers == nil:
		o.computeExactly(c, ctx, x, y)
		return
	default:
		if result, fits := o.integers(args[0].Int64(), args[1].Int64()); fits {
			ctx.ResultInt64(result)
			return
		}
	}
	if a, b, ok := c.operands(args); ok {
		o.compute(c, ctx, a, b)
	}
}

func (o *operator) compute(c calculator, ctx sqlite3.Context, a, b number) {
	if o.divides && b.sign() == 0 {
		c.fail("division by zero in %v %s 0; to get NULL instead, write nullif(divisor, 0)", a, o.symbol)
		return
	}
	if a.typ == sqlite3.INTEGER && b.typ == sqlite3.INTEGER && o.integers != nil {
		if result, fits := o.integers(a.integer, b.integer); fits {
			ctx.ResultInt64(result)
			return
		}
		if o == evenDivision && a.integer%b.integer != 0 {
			c.fail("%v / %v leaves a remainder, and is then multiplied; write CAST(x AS integer) / %[2]v for buckets, or x / %[2]v.0 for an exact result", a, b)
			return
		}
		if c.arithmetic == Real {
			c.fail("%v %s %v is out of range for an integer; CAST an operand to decimal", a, o.symbol, b)
			return
		}
	}
	x, isExact := c.exactly(a)
	y, isAlso := c.exactly(b)
	if isExact && isAlso && (!o.divides || y.Sign() != 0) {
		o.computeExactly(c, ctx, x, y)
		return
	}
	const leastNormal = 0x1p-1022 // below it, a decay is as good as 0
	mustNotVanish := (o.symbol == "*" || o.symbol == "/") && min(math.Abs(a.real()), math.Abs(b.real())) >= leastNormal
	f := o.reals(a.real(), b.real())
	ctx.ResultFloat(f)
	if !isReal(f, !mustNotVanish) {
		c.fail("%v %s %v"+outsideRange, a, o.symbol, b)
	}
}

func (o *operator) computeExactly(c calculator, ctx sqlite3.Context, x, y decimal.Fraction) {
	result, exact := o.fractions(x, y)
	if !result.Ends() { // also of reals, so that x / 3 * 3 is x
		c.arithmetic = Quotients
	}
	c.result(ctx, result, exact)
}
