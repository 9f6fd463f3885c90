package sqlfunc

import (
	"errors"
	"math"
	"math/big"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/internal/decimal"
)

// sum replaces SQLite's aggregate. In a statement that uses a decimal column it adds exactly.
type sum struct {
	run     *Statement
	values  int
	inexact int // how many of them are not integers

	integer int64
	units   int64    // ten-thousandths, in which most amounts can be counted
	rest    *big.Rat // what fits neither; nil: 0

	floats floatSum // without decimals: the values that are not integers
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

// plus returns the sum with an integer, which it adds in two parts that a float64 can hold.
func (s *floatSum) plus(n int64) float64 {
	all, low := *s, n%(1<<14)
	all.add(float64(n - low))
	all.add(float64(low))
	return all.sum + all.lost
}

const (
	unitsInOne   = 10_000
	longSumsMax  = 100_000 // with more than decimal.Digits digits, in one statement
	sumPlacesMax = 45
)

func (s *sum) Step(_ sqlite3.Context, arg ...sqlite3.Value)    { s.add(arg[0], 1) }
func (s *sum) Inverse(_ sqlite3.Context, arg ...sqlite3.Value) { s.add(arg[0], -1) }

func (s *sum) add(v sqlite3.Value, sign int) {
	switch v.NumericType() {
	case sqlite3.NULL:
		return
	case sqlite3.INTEGER:
		s.addWhole(&s.integer, v.Int64(), sign, 1)
	default:
		s.inexact += sign
		s.addFloat(v.Float() * float64(sign))
	}
	s.values += sign
}

// addWhole adds n/per to a counter, or to the rest if the counter would overflow.
func (s *sum) addWhole(counter *int64, n int64, sign int, per int64) {
	const safe = 1 << 62
	if n > -safe && n < safe && *counter > -safe && *counter < safe {
		*counter += n * int64(sign)
		return
	}
	part := big.NewRat(n, per)
	s.addRest(part.Mul(part, big.NewRat(int64(sign), 1)))
}

func (s *sum) addRest(part *big.Rat) {
	if s.rest != nil {
		part.Add(part, s.rest)
	}
	s.rest = part
}

func (s *sum) addFloat(f float64) {
	if !s.run.decimals || math.IsInf(f, 0) {
		s.floats.add(f)
	} else if units := math.Round(f * unitsInOne); units/unitsInOne == f && math.Abs(units) < 1e15 {
		s.addWhole(&s.units, int64(units), 1, unitsInOne)
	} else if part, ok := new(big.Rat).SetString(s.run.Decimal(f)); ok {
		s.addRest(part)
	}
}

func (s *sum) Value(ctx sqlite3.Context) {
	switch {
	case s.values == 0:
		ctx.ResultNull()
	case math.IsInf(s.floats.sum, 0) || math.IsNaN(s.floats.sum):
		ctx.ResultFloat(s.floats.sum)
	case s.rest == nil && s.inexact == 0:
		ctx.ResultInt64(s.integer)
	case s.rest == nil && !s.run.decimals:
		ctx.ResultFloat(s.floats.plus(s.integer))
	case s.rest == nil && s.integer == 0 && max(s.units, -s.units) < 1e15:
		ctx.ResultFloat(float64(s.units) / unitsInOne)
	default:
		s.exactValue(ctx)
	}
}

func (s *sum) exactValue(ctx sqlite3.Context) {
	total := big.NewRat(s.units, unitsInOne)
	if total.Add(total, big.NewRat(s.integer, 1)); s.rest != nil {
		total.Add(total, s.rest)
	}
	f, _ := total.Float64()
	switch {
	case s.inexact == 0 && total.Num().IsInt64():
		ctx.ResultInt64(total.Num().Int64())
	case s.inexact == 0:
		ctx.ResultError(errors.New("integer overflow in sum; use total, which gives a real"))
	case !s.run.decimals:
		ctx.ResultFloat(f + s.floats.plus(0))
	default:
		ctx.ResultFloat(f)
		ctx.ResultError(s.run.rememberSum(f, strings.TrimSuffix(strings.TrimRight(total.FloatString(sumPlacesMax), "0"), ".")))
	}
}

// rememberSum keeps the digits of a sum that its float64 has lost, for the answer.
func (r *Statement) rememberSum(f float64, exact string) error {
	known, found := r.longSums[f]
	switch {
	case found && known != exact || len(r.longSums) >= longSumsMax:
		return errors.New("sums of more than 15 digits cannot be told apart here; add fewer rows, or round the values")
	case decimal.Text(f) != exact:
		if r.longSums == nil {
			r.longSums = map[float64]string{}
		}
		r.longSums[f] = exact
	}
	return nil
}

// Decimal returns the decimal that a value in this statement represents.
func (r *Statement) Decimal(f float64) string {
	if exact, ok := r.longSums[f]; ok {
		return exact
	}
	return decimal.Text(f)
}
