package jq

import (
	"math"
	"slices"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// roundings has each way to round for a float64.
var roundings = [...]func(float64) float64{
	decimal.HalfAway: math.Round, decimal.HalfEven: math.RoundToEven,
	decimal.Floor: math.Floor, decimal.Ceiling: math.Ceil, decimal.Truncate: math.Trunc,
}

// isLong reports whether a number, to which f is nearest, must not be computed with as f.
func (m *machine) isLong(v any, f float64) bool {
	return m.exact && (!fitsFloat(v, f) || m.isInexact(v))
}

// roundExactly rounds a finite number to so many places.
func (m *machine) roundExactly(v any, places int, how decimal.Rounding) any {
	if !m.isInexact(v) {
		if places >= 0 && isInteger(v) {
			return v
		}
		return valueOf(m.paidLong(v).Round(int64(places), how))
	}
	x, scale := m.operand(v), math.Pow10(places)
	scaled, margin := float64(x.near*scale), float64((x.slack+float64(2*slackOf(x.near)))*scale)
	if units := roundings[how](scaled - margin); units == roundings[how](scaled+margin) && math.Abs(units) < 1e15 {
		return decimal.Number{Units: int64(units), Exponent: -places}.Float()
	}
	digits := m.long(v).Magnitude() + 1 + int64(places)
	if x.num == nil || digits > decimal.LongDigits {
		m.rounded = true
		return valueOf(m.paidLong(v).Round(int64(places), how))
	}
	quotient, _ := m.paidLong(x.num).Quo(m.paidLong(x.den), int(max(digits, 0)))
	return valueOf(quotient.Round(int64(places), how))
}

const (
	powerMax     = 1 << 20 // the largest exponent of a power that is computed by multiplying
	productSteps = 10      // what squaring costs
)

// exactPower is pow(base; exponent) for a whole exponent. It reports false if that has too many digits.
func (m *machine) exactPower(base, exponent any) (any, bool) {
	x, n := m.operand(base), m.operand(exponent).near
	isWhole := n == math.Trunc(n) && math.Abs(n) <= powerMax && !m.isLong(exponent, n)
	if !isWhole || !isFinite(base) || x.num == nil || m.sign(base) == 0 {
		return nil, false
	}
	num, ok := m.raise(m.long(x.num), int(math.Abs(n)))
	den, also := m.raise(m.long(x.den), int(math.Abs(n)))
	if !ok || !also {
		return nil, false
	}
	if n < 0 {
		num, den = den, num
	}
	return m.compute(division, valueOf(num), valueOf(den)), true
}

func (m *machine) raise(x decimal.Long, n int) (_ decimal.Long, exact bool) {
	if n == 0 {
		return decimal.LongOf(1), true
	}
	if x.Len() > decimal.LongDigits {
		return x, false
	}
	root, exact := m.raise(x, n/2)
	if !exact {
		return root, false
	}
	m.budget.steps -= productSteps
	square, exact := root.Mul(root)
	if !exact || n%2 == 0 {
		return square, exact
	}
	return square.Mul(x)
}

const (
	// plainDigits is the most digits of a function's result that is taken to be exact, as the 1.1 of
	// 1.21 | sqrt is. A float64 of 16 digits rarely ends in so many zeros by chance.
	plainDigits = 10

	// sensitivity is by how much a function is taken to magnify the relative error of an operand, as a
	// power with this exponent does.
	sensitivity = 1000
)

// estimated returns what a function has computed from the nearest float64 of its operands.
func (m *machine) estimated(result float64, operands ...any) any {
	if !m.exact || math.IsNaN(result) {
		return result
	}
	relative, isPlain := 1e-15, true
	for _, v := range operands {
		x := m.operand(v)
		if m.isLong(v, x.near) {
			relative, isPlain = relative+float64(x.slack/math.Abs(x.near)*sensitivity), false
		} else if math.IsInf(result, 0) && isSpecial(x.near) {
			return result // and no overflow
		}
	}
	if isPlain && !math.IsInf(result, 0) && decimal.LongOf(result).Len() <= plainDigits {
		return result
	}
	return m.estimate(result, float64(math.Abs(result)*relative))
}

// mathCalls are the calls of a function by the number of its arguments.
var mathCalls = [...]string{0: "", 2: "($r[0]; $r[1])", 3: "($r[0]; $r[1]; $r[2])"}

// mathFunction is one of gojq's functions of package math. The first argument is its name.
func (m *machine) mathFunction(v any, args []any) any {
	name, operands := args[0].(string), slices.Clone(args[1:])
	call := library(name + mathCalls[len(operands)])
	if len(operands) == 0 {
		operands = []any{v}
	}
	if !slices.ContainsFunc(operands, func(v any) bool { return !isNumber(v) || isNaN(v) }) {
		if result, ok := m.exactFunction(name, operands); ok {
			return result
		}
	}
	switch result := call(v, operands).(type) {
	case float64:
		return m.estimated(result, operands...)
	case []any: // of frexp and modf
		for i, part := range result {
			if f, ok := part.(float64); ok {
				result[i] = m.estimated(f, v)
			}
		}
		return result
	default:
		return result
	}
}

// exactFunction computes the functions of package math that need not lose a digit.
func (m *machine) exactFunction(name string, x []any) (any, bool) {
	switch name {
	case "fabs":
		return m.compute(addition, 0, m.unsigned(x[0])), true
	case "rint", "nearbyint":
		if isFinite(x[0]) {
			return m.roundExactly(x[0], 0, decimal.HalfEven), true
		}
	case "fmin":
		return m.compute(addition, 0, slices.MinFunc(x, m.compareNumbers)), true
	case "fmax":
		return m.compute(addition, 0, slices.MaxFunc(x, m.compareNumbers)), true
	case "fdim":
		if m.compareNumbers(x[0], x[1]) <= 0 {
			return 0, true
		}
		return m.compute(subtraction, x[0], x[1]), true
	case "fma":
		return m.compute(addition, m.compute(multiplication, x[0], x[1]), x[2]), true
	}
	return nil, false
}
