package jq

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// decimalFunctions returns those of withDecimals.
func (m *machine) decimalFunctions() []gojq.CompilerOption {
	whole := func(name string, how decimal.Rounding) gojq.CompilerOption {
		return gojq.WithFunction("__"+name, 0, 0, func(v any, _ []any) any { return m.toWhole(name, v, how) })
	}
	unary := func(name string, f func(float64) float64) gojq.CompilerOption {
		return gojq.WithFunction("__"+name, 0, 0, func(v any, _ []any) any {
			x, err := floats(name, v)
			if err != nil {
				return err
			}
			return m.estimated(f(x[0]), v)
		})
	}
	powerOf := func(name string, base int) gojq.CompilerOption {
		return gojq.WithFunction("__"+name, 0, 0, func(v any, _ []any) any { return m.power(name, base, v) })
	}
	return []gojq.CompilerOption{
		gojq.WithFunction("__round", 0, 1, m.round), whole("floor", decimal.Floor), whole("ceil", decimal.Ceiling), whole("trunc", decimal.Truncate),
		gojq.WithIterFunction("__steps", 3, 3, m.newRange), gojq.WithFunction("__fmod", 2, 2, m.fmod),
		gojq.WithFunction("__pow", 2, 2, func(_ any, args []any) any { return m.power("pow", args[0], args[1]) }),
		powerOf("exp2", 2), powerOf("exp10", 10), unary("exp", m.budget.exp),
		unary("log", func(x float64) float64 { return m.budget.log(x, one) }),
		unary("log2", func(x float64) float64 { return m.budget.log(x, ln2) }),
		unary("log10", func(x float64) float64 { return m.budget.log(x, ln10) }),
	}
}

func (m *machine) power(function string, base, exponent any) any {
	x, err := floats(function, base, exponent)
	if err != nil {
		return err
	}
	if m.exact {
		if result, ok := m.exactPower(base, exponent); ok {
			return result
		}
	}
	return m.estimated(m.budget.pow(x[0], x[1]), base, exponent)
}

func (m *machine) fmod(_ any, args []any) any {
	switch x, err := floats("fmod", args...); {
	case err != nil:
		return err
	case m.exact && m.sign(args[1]) != 0:
		return m.compute(modulo, args[0], args[1])
	default:
		return decimal.Mod(x[0], x[1])
	}
}

// floats returns the operands of a function, up to three.
func floats(function string, values ...any) (all [3]float64, _ error) {
	for i, v := range values {
		f, ok := gojq.ToFloat64(v)
		switch {
		case isAmount(v):
			return all, fmt.Errorf("%s cannot be applied to: %s; %s", function, kindOf(v), convertAdvice)
		case !ok:
			return all, fmt.Errorf("%s cannot be applied to: %s", function, kindOf(v))
		}
		all[i] = f
	}
	return all, nil
}

// isInteger reports whether gojq holds a value as an integer, which may not fit a float64.
func isInteger(v any) bool {
	switch v := v.(type) {
	case int, *big.Int:
		return true
	case json.Number:
		return !strings.ContainsAny(string(v), ".eE")
	}
	return false
}

func (m *machine) toWhole(function string, v any, how decimal.Rounding) any {
	f := roundings[how]
	x, err := floats(function, v)
	switch {
	case err != nil:
		return err
	case m.isLong(v, x[0]):
		return m.roundExactly(v, 0, how)
	case isInteger(v):
		return v
	case f(x[0]) == 0:
		return 0 // not -0
	}
	return f(x[0])
}

const placesMax = 100

// round is round and round(places).
func (m *machine) round(v any, args []any) any {
	x, err := floats("round", append([]any{v}, args...)...)
	switch places := x[1]; {
	case err != nil:
		return err
	case places != math.Trunc(places) || math.Abs(places) > placesMax:
		return fmt.Errorf("round(%v) needs a whole number of places from -%d to %[2]d, as in (.total | round(2))", places, placesMax)
	case m.isLong(v, x[0]):
		return m.roundExactly(v, int(places), decimal.HalfAway)
	case places >= 0 && isInteger(v):
		return v
	default:
		return decimal.Round(x[0], int(places))
	}
}

// rangeIter is range(next; end; step).
type rangeIter struct {
	m               *machine
	next, end, step any
}

func (m *machine) newRange(_ any, args []any) gojq.Iter {
	if _, err := floats("range", args...); err != nil {
		return gojq.NewIter(err)
	}
	return &rangeIter{m, args[0], args[1], args[2]}
}

func (r *rangeIter) Next() (any, bool) {
	v := r.next
	if direction := r.m.compare(r.step, 0, forOrder); direction == 0 || r.m.compare(r.end, v, forOrder) != direction {
		return nil, false
	}
	r.next = r.m.compute(addition, v, r.step)
	return v, true
}
