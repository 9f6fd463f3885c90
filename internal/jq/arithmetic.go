package jq

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn/internal/encoding/decimal"
)

// builtin is one of gojq's own operations, which it does not export. It is slower than a call in
// a program, and gets the rare operands and those that are errors.
type builtin func(l, r any) any

// newBuiltin compiles an expression of . and $r. It has no constants, so goroutines can share it.
func newBuiltin(expression string) builtin {
	query, err := gojq.Parse(expression)
	if err != nil {
		panic("jq: " + err.Error())
	}
	code, err := gojq.Compile(query, gojq.WithVariables([]string{"$r"}))
	if err != nil {
		panic("jq: " + err.Error())
	}
	return func(l, r any) any {
		result, _ := code.Run(l, r).Next() // there is always one, which may be an error
		return result
	}
}

// operator is an arithmetic operator.
type operator struct {
	integers func(a, b int64) (any, bool) // false: left to other
	decimal  func(a, b float64) float64
	binary   func(a, b float64) float64                      // nil for modulo; see remainder
	short    func(a, b float64) (float64, decimal.Precision) // for exact programs
	long     func(x, y decimal.Long) (decimal.Long, bool)    // likewise; nil for division
	divides  bool
	other    builtin
}

var (
	addition = &operator{
		integers: func(a, b int64) (any, bool) { return asInt(a + b) },
		decimal:  withoutPrecision(decimal.Add),
		short:    decimal.Add,
		long:     decimal.Long.Add,
		binary:   func(a, b float64) float64 { return a + b },
		other:    newBuiltin(". + $r"),
	}
	subtraction = &operator{
		integers: func(a, b int64) (any, bool) { return asInt(a - b) },
		decimal:  withoutPrecision(decimal.Sub),
		short:    decimal.Sub,
		long:     decimal.Long.Sub,
		binary:   func(a, b float64) float64 { return a - b },
		other:    newBuiltin(". - $r"),
	}
	multiplication = &operator{
		integers: func(a, b int64) (any, bool) { return int(a * b), math.Abs(float64(a)*float64(b)) < math.MaxInt/2 },
		decimal:  withoutPrecision(decimal.Mul),
		short:    decimal.Mul,
		long:     decimal.Long.Mul,
		binary:   func(a, b float64) float64 { return a * b },
		other:    newBuiltin(". * $r"),
	}
	division = &operator{
		integers: func(a, b int64) (any, bool) {
			if a%b == 0 {
				return asInt(a / b)
			}
			return float64(a) / float64(b), true
		},
		decimal: decimal.Div,
		short:   decimal.Quo,
		binary:  func(a, b float64) float64 { return a / b },
		divides: true,
		other:   newBuiltin(". / $r"),
	}
	modulo = &operator{
		integers: func(a, b int64) (any, bool) { return asInt(a % b) },
		decimal:  decimal.Mod,
		short:    decimal.Rem,
		long:     decimal.Long.Mod,
		divides:  true,
		other:    newBuiltin(". % $r"),
	}
	builtinAdd = newBuiltin("add")
)

func asInt(n int64) (any, bool) { return int(n), int64(int(n)) == n }

func withoutPrecision(f func(a, b float64) (float64, decimal.Precision)) func(a, b float64) float64 {
	return func(a, b float64) float64 {
		result, _ := f(a, b)
		return result
	}
}

// arithmetic returns the functions that replace gojq's operators. Each is one instruction, as the
// operator is, so that a binary program takes the steps that it always took.
func (m *machine) arithmetic() []gojq.CompilerOption {
	of := func(name string, f func(l, r any) any) gojq.CompilerOption {
		return gojq.WithFunction(name, 2, 2, func(_ any, args []any) any { return f(args[0], args[1]) })
	}
	return []gojq.CompilerOption{
		of("__plus", func(l, r any) any { return m.checkedSum(l, r, false) }),
		of("__accumulate", func(l, r any) any { return m.checkedSum(l, r, true) }),
		of("__increase", func(l, r any) any {
			if l == nil && r != nil { // even a strict program may begin a sum with +=
				return m.add(l, r, true)
			}
			return m.checkedSum(l, r, true)
		}),
		of("__spell", m.spell),
		of("__subtract", func(l, r any) any { return m.compute(subtraction, l, r) }),
		of("__multiply", m.multiply),
		of("__divide", func(l, r any) any { return m.compute(division, l, r) }),
		of("__modulo", m.remainder),
		gojq.WithFunction("__total", 0, 0, func(v any, _ []any) any { return m.total(v) }),
	}
}

// fractions returns the operator for numbers of which one is no integer.
func (m *machine) fractions(op *operator) func(a, b float64) float64 {
	if m.decimal {
		return op.decimal
	}
	return op.binary
}

// compute applies an operator. The result may be an error.
func (m *machine) compute(op *operator, l, r any) any {
	if m.exact {
		return m.computeExactly(op, l, r)
	}
	a, ok := numberOf(l)
	b, also := numberOf(r)
	switch {
	case !ok, !also, op.divides && b.float == 0:
	case a.isFloat || b.isFloat:
		return m.fractions(op)(a.float, b.float)
	default:
		if result, ok := op.integers(a.integer, b.integer); ok {
			return result
		}
	}
	return m.leaveToLibrary(op, l, r)
}

func (m *machine) leaveToLibrary(op *operator, l, r any) any {
	if op != addition && m.refusesNull(l, r) { // see sum
		return m.budget.stopped
	}
	result := op.other(l, r)
	if err, failed := result.(error); failed && m.decimal && slices.ContainsFunc([]any{l, r}, isAmount) {
		return fmt.Errorf("%w; %s", err, convertAdvice)
	}
	return result
}

// checkedSum is sum where the expression has begun no text. A shortcut leaves joined amounts to gojq, and so to this.
func (m *machine) checkedSum(l, r any, accumulates bool) any {
	left, _ := l.(string)
	if right, _ := r.(string); m.checked && m.joinsAmounts(left, right) {
		return m.budget.stop("%s", join{left: l, right: r, operator: "+"})
	}
	return m.sum(l, r, accumulates)
}

// sum is add where the expression has a +.
func (m *machine) sum(l, r any, accumulates bool) any {
	if m.refusesNull(l, r) {
		return m.budget.stopped
	}
	return m.add(l, r, accumulates)
}

// add is l + r. accumulates says that it was written as += or . + r.
func (m *machine) add(l, r any, accumulates bool) any {
	switch l := l.(type) {
	case nil:
		if _, parses := r.(json.Number); !parses {
			return r
		}
	case string:
		if r, ok := r.(string); ok {
			return m.concatenate(l, r, accumulates)
		}
	case []any:
		if r, ok := r.([]any); ok && len(l) > 0 && len(r) > 0 {
			return slices.Concat(l, r)
		}
	case map[string]any:
		if r, ok := r.(map[string]any); ok && len(l) > 0 && len(r) > 0 {
			both := maps.Clone(l)
			maps.Copy(both, r)
			return both
		}
	}
	return m.compute(addition, l, r)
}

func (m *machine) multiply(l, r any) any {
	product := m.compute(multiplication, l, r)
	if m.isAmount(r) {
		l, r = r, l
	}
	if m.isAmount(l) && isNumber(r) && l != "0" { // zeros are for padding
		return m.noteRepetition(l, r, product)
	}
	return product
}

// remainder is l % r, for which jq drops the fractions first. Rules rely on that, as in . / 60 % 60.
func (m *machine) remainder(l, r any) any {
	if m.exact && m.inherited && isNumber(l) && isNumber(r) {
		a, b := m.toWhole("%", l, decimal.Truncate), m.toWhole("%", r, decimal.Truncate)
		return m.compute(modulo, a, b)
	}
	a, _ := numberOf(l)
	b, _ := numberOf(r)
	if fractions := a.isFloat || b.isFloat; !m.inherited || !fractions {
		return m.compute(modulo, l, r)
	}
	return modulo.other(l, r)
}

// total is jq's add.
func (m *machine) total(v any) any {
	items, _ := v.([]any)
	if object, ok := v.(map[string]any); ok {
		for _, name := range slices.Sorted(maps.Keys(object)) {
			items = append(items, object[name])
		}
	}
	if m.strict && slices.Contains(items, nil) {
		return m.budget.stop("add cannot sum up a list that has null; give each item a default, as in map(.amount // 0)")
	}
	items = slices.DeleteFunc(slices.Clone(items), func(item any) bool { return item == nil })
	if m.exact && len(items) == 1 && isNumber(items[0]) {
		return m.add(nil, items[0], false)
	}
	if !m.decimal || len(items) < 2 || !isNumber(items[0]) {
		result := builtinAdd(v, nil)
		if text, ok := result.(string); ok {
			m.noteTotal(items, text)
		}
		return m.budget.unlessStopped(result)
	}
	if err := m.budget.pay(len(items)); err != nil {
		return err
	}
	sum := items[0]
	for _, item := range items[1:] {
		sum = m.compute(addition, sum, item)
		if _, failed := sum.(error); failed || m.budget.stopped != nil {
			break
		}
	}
	return sum
}
