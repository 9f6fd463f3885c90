package sqlfunc

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// sum replaces SQLite's aggregate. Where a value is counted depends on that value alone, so a window
// can take it out again.
type sum struct {
	calculator

	values   int
	reals    int // how many of the values are not integers
	binaries int // how many of the reals are in binary

	exact  decimal.Sum
	binary floatSum
}

func (s *sum) Step(ctx sqlite3.Context, arg ...sqlite3.Value) {
	x, typ := s.readFast(arg[0])
	if typ == needsReading {
		s.add(arg[0], 1)
		s.report(ctx)
		return
	}
	if s.values++; typ != sqlite3.INTEGER {
		s.reals++
	}
	s.exact.Add(x)
}

func (s *sum) Inverse(_ sqlite3.Context, arg ...sqlite3.Value) { s.add(arg[0], -1) }

func (s *sum) add(v sqlite3.Value, sign int) {
	n := s.operand(v)
	if n.typ == sqlite3.NULL {
		return
	}
	if s.values += sign; s.values == 0 {
		*s = sum{calculator: s.calculator}
		return
	}
	if n.typ != sqlite3.INTEGER {
		s.reals += sign
	}
	switch x, isExact := s.exactly(n); {
	case isExact && sign > 0:
		s.exact.Add(x)
	case isExact:
		s.exact.Add(x.Neg())
	default:
		s.binary.add(n.real() * float64(sign))
		if s.binaries += sign; s.binaries == 0 {
			s.binary = floatSum{}
		}
	}
}

func (s *sum) Value(ctx sqlite3.Context) {
	total, exact := s.exact.Total()
	if s.values == 0 {
		return
	}
	if s.reals == 0 {
		if n, fits := total.AsInt(); fits {
			ctx.ResultInt64(n)
			return
		}
		if s.arithmetic == Real {
			s.fail("the sum %s is out of range for an integer; write sum(CAST(x AS decimal))", Digits(total))
		}
	}
	s.resultTotal(ctx, total, exact, 1)
}

// resultTotal sets the sum of all values divided by a count. total is that of the exact ones.
func (s *sum) resultTotal(ctx sqlite3.Context, total decimal.Fraction, exact bool, count int) {
	switch {
	case s.binaries > 0:
		f := s.binary.plus(total)
		ctx.ResultFloat(f / float64(count))
		if !isReal(f, true) {
			s.fail("a sum of %d reals"+outsideRange, s.values)
		}
	case count > 1:
		mean, isExact := total.Quo(integerNumber(int64(count)).exact())
		s.result(ctx, mean, exact && isExact)
	default:
		s.result(ctx, total, exact)
	}
	s.report(ctx)
}

// total is a sum that is never an integer, and is 0 for no values.
type total struct{ sum }

func (t *total) Value(ctx sqlite3.Context) {
	total, exact := t.exact.Total()
	t.resultTotal(ctx, total, exact, 1)
}

// Avg is avg with an exact sum.
const Avg = "_firn_avg"

type average struct{ sum }

func (a *average) Value(ctx sqlite3.Context) {
	if total, exact := a.exact.Total(); a.values > 0 {
		a.resultTotal(ctx, total, exact, a.values)
	}
}

// Finite(x) is x, a result of SQLite's faster avg of reals.
const Finite = "_firn_finite"

func finite(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if !isReal(args[0].Float(), true) {
		s.fail("the sum of the reals in avg" + outsideRange)
	}
}

// floatSum is Neumaier's summation, as SQLite has it.
type floatSum struct{ sum, lost float64 }

func (s *floatSum) add(f float64) {
	next := s.sum + f
	if math.Abs(s.sum) > math.Abs(f) {
		s.lost += s.sum - next + f
	} else {
		s.lost += f - next + s.sum
	}
	s.sum = next
}

func (s floatSum) plus(x decimal.Fraction) float64 {
	s.add(x.Float())
	return s.sum + s.lost
}
