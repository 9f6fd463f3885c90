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
	Mod = "_firn_remainder"
)

// The functions that replace / where both operands may be integers in a row, and yet be amounts.
const (
	DivDecimal = "_firn_div_decimal" // keeps the remainder
	DivUntyped = "_firn_div_untyped" // warns if values from JSON or text lose one
	DivSum     = "_firn_div_sum"     // warns if a sum of integers loses one
	DivFloored = "_firn_div_floored" // likewise, but only if floor would round it the other way
)

var (
	overflow       = &cause{firn.WarnPrecision, "%v %s %v is too large for an integer, so the result is a real of about 15 digits; CAST an operand to decimal"}
	divisionByZero = &cause{firn.WarnStatement, "%v is divided by zero, which returns NULL; if that is intended, write nullif(divisor, 0)"}
	lostRemainder  = &cause{firn.WarnType, "%v / %v drops the remainder, because these values from JSON or text are whole; write CAST(x AS decimal) to keep it, or CAST(x AS integer)"}
	sumRemainder   = &cause{firn.WarnPrecision, "%v / %v drops the remainder, because a sum of integers is an integer; write CAST(sum(x) AS decimal) to keep it, or CAST(a / b AS integer) if that is meant"}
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

	decimalDivision  = &operator{"/", true, nil, decimal.Fraction.Quo, divideReals}
	decimalRemainder = &operator{"%", true, nil, decimal.Fraction.Mod, math.Mod}
)

func addIntegers(a, b int64) (int64, bool)      { return a + b, (a+b > a) == (b > 0) }
func subtractIntegers(a, b int64) (int64, bool) { return a - b, (a-b < a) == (b > 0) }
func divideIntegers(a, b int64) (int64, bool)   { return a / b, a != math.MinInt64 || b != -1 }
func divideReals(a, b float64) float64          { return a / b }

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
		c.warn(divisionByZero, a)
		return
	}
	if bothIntegers(a, b) && o.integers != nil {
		if result, fits := o.integers(a.integer, b.integer); fits {
			ctx.ResultInt64(result)
			return
		}
		if c.arithmetic == Real {
			c.warn(overflow, a, o.symbol, b)
		} else if c.firstLong == nil {
			result, _ := o.fractions(a.exact(), b.exact()) // it has at most 38 digits
			c.noteLong(result)
		}
	}
	x, isExact := c.exactly(a)
	y, isAlso := c.exactly(b)
	if !isExact || !isAlso || o.divides && y.Sign() == 0 {
		ctx.ResultFloat(o.reals(a.real(), b.real()))
		return
	}
	o.computeExactly(c, ctx, x, y)
}

func (o *operator) computeExactly(c calculator, ctx sqlite3.Context, x, y decimal.Fraction) {
	result, exact := o.fractions(x, y)
	if !result.Ends() { // also of reals, so that x / 3 * 3 is x
		c.arithmetic = Quotients
	}
	c.result(ctx, result, exact)
}

// divideOrWarn is / with a warning for a remainder that integers drop, if that matters.
func divideOrWarn(lost *cause, matters func(a, b int64) bool) computation {
	return func(c calculator, ctx sqlite3.Context, args []sqlite3.Value) {
		a, b, ok := c.operands(args)
		if !ok {
			return
		}
		drops := bothIntegers(a, b) && b.integer != 0 && a.integer%b.integer != 0
		if drops && c.isNew(lost) && matters(a.integer, b.integer) {
			c.warn(lost, a, b)
		}
		division.compute(c, ctx, a, b)
	}
}

func always(_, _ int64) bool       { return true }
func differInSign(a, b int64) bool { return (a < 0) != (b < 0) }
