package jq

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/itchyny/gojq"
)

// operation is a binary operator in a shortcut. It reports false to leave the run to gojq.
type operation func(m *machine, l, r any) (any, bool)

var operations = map[gojq.Operator]operation{
	gojq.OpAdd: (*machine).plus,
	gojq.OpSub: (*machine).minus,
	gojq.OpAnd: func(_ *machine, l, r any) (any, bool) { return truthy(l) && truthy(r), true },
	gojq.OpOr:  func(_ *machine, l, r any) (any, bool) { return truthy(l) || truthy(r), true },
	gojq.OpAlt: func(_ *machine, l, r any) (any, bool) {
		if truthy(l) {
			return l, true
		}
		return r, true
	},
	gojq.OpEq: comparison(func(c int) bool { return c == 0 }),
	gojq.OpNe: comparison(func(c int) bool { return c != 0 }),
	gojq.OpLt: comparison(func(c int) bool { return c < 0 }),
	gojq.OpLe: comparison(func(c int) bool { return c <= 0 }),
	gojq.OpGt: comparison(func(c int) bool { return c > 0 }),
	gojq.OpGe: comparison(func(c int) bool { return c >= 0 }),
}

func truthy(v any) bool { return v != nil && v != false }

func comparison(holds func(int) bool) operation {
	return func(m *machine, l, r any) (any, bool) {
		if m.compared(l, r) != nil || misordered(l, r, holds) {
			return nil, false
		}
		return holds(gojq.Compare(l, r)), true
	}
}

func identity(_ *machine, input any, _ []any) (any, bool) { return input, true }

func fixed(v any) shortcut {
	return func(*machine, any, []any) (any, bool) { return v, true }
}

func piped(left, right shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := left(m, input, values)
		if !ok {
			return nil, false
		}
		return right(m, v, values)
	}
}

func combined(left, right shortcut, op operation) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		l, ok := left(m, input, values)
		if !ok {
			return nil, false
		}
		r, ok := right(m, input, values)
		if !ok {
			return nil, false
		}
		return op(m, l, r)
	}
}

func chosen(condition, then, otherwise shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := condition(m, input, values)
		switch {
		case !ok:
			return nil, false
		case truthy(v):
			return then(m, input, values)
		}
		return otherwise(m, input, values)
	}
}

// selected is term.a[k].
func selected(term shortcut, keys []shortcut) shortcut {
	if len(keys) == 0 {
		return term
	}
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := term(m, input, values)
		for i := 0; ok && i < len(keys); i++ {
			var object map[string]any
			var name string
			object, name, ok = m.memberOf(v, keys[i], input, values)
			v = object[name]
		}
		return v, ok
	}
}

// memberOf returns v as an object, and the name that key computes. It reports false unless v
// is an object or null, and the name is a string.
func (m *machine) memberOf(v any, key shortcut, input any, values []any) (map[string]any, string, bool) {
	k, ok := key(m, input, values)
	name, isString := k.(string)
	object, isObject := v.(map[string]any)
	return object, name, ok && isString && (isObject || v == nil)
}

// updated is .a[k] = right, or another update. op gets the old value and that of right.
func updated(keys []shortcut, right shortcut, op operation) shortcut {
	var update func(m *machine, v any, keys []shortcut, input any, values []any) (any, bool)
	update = func(m *machine, v any, keys []shortcut, input any, values []any) (any, bool) {
		if len(keys) == 0 {
			r, ok := right(m, input, values)
			if !ok {
				return nil, false
			}
			return op(m, v, r)
		}
		object, name, ok := m.memberOf(v, keys[0], input, values)
		if !ok || m.pay(len(object)+1) != nil {
			return nil, false
		}
		child, ok := update(m, object[name], keys[1:], input, values)
		if object = maps.Clone(object); object == nil {
			object = map[string]any{}
		}
		object[name] = child
		return object, ok
	}
	return func(m *machine, input any, values []any) (any, bool) { return update(m, input, keys, input, values) }
}

func (m *machine) plus(l, r any) (any, bool) {
	if l == nil {
		l, r = r, nil
	}
	var sum any
	switch l := l.(type) {
	case json.Number, float64:
		a, ok := numberOf(l)
		if r == nil { // gojq computes with it all the same, so 1.50 becomes 1.5
			return a.value(), ok
		}
		b, also := numberOf(r)
		return m.sum(a, b), ok && also
	case string:
		if r, ok := r.(string); ok && !m.joinsAmounts(l, r) {
			sum = l + r
		}
	case []any:
		if r, ok := r.([]any); ok && len(l)+len(r) > 0 {
			sum = slices.Concat(l, r)
		}
	}
	if r == nil {
		sum = l
	} else if sum == nil {
		return nil, false
	}
	return sum, m.shallow(sum) == nil
}

func (m *machine) minus(l, r any) (any, bool) {
	a, ok := numberOf(l)
	b, also := numberOf(r)
	return m.sum(a, number{-b.integer, -b.float, b.isFloat}), ok && also
}

func (m *machine) sum(a, b number) any {
	if a.isFloat || b.isFloat {
		return m.fractions(addition)(a.float, b.float)
	}
	return number{integer: a.integer + b.integer}.value()
}
