package jq

import (
	"encoding/json"

	"github.com/itchyny/gojq"
)

// operation is a binary operator in a shortcut. It reports false to leave the run to gojq.
type operation func(m *machine, l, r any) (any, bool)

var operations = map[gojq.Operator]operation{
	gojq.OpAdd: (*machine).plus,
	gojq.OpSub: (*machine).minus,
	gojq.OpMul: (*machine).times,
	gojq.OpDiv: (*machine).over,
	gojq.OpMod: func(m *machine, l, r any) (any, bool) { return m.paidFor(m.remainder(l, r)) },
	gojq.OpEq:  func(m *machine, l, r any) (any, bool) { return succeeded(m.equal(l, r, true)) },
	gojq.OpNe:  func(m *machine, l, r any) (any, bool) { return succeeded(m.equal(l, r, false)) },
	gojq.OpLt:  comparison(func(c int) bool { return c < 0 }),
	gojq.OpLe:  comparison(func(c int) bool { return c <= 0 }),
	gojq.OpGt:  comparison(func(c int) bool { return c > 0 }),
	gojq.OpGe:  comparison(func(c int) bool { return c >= 0 }),
}

func truthy(v any) bool { return v != nil && v != false }

func comparison(holds func(int) bool) operation {
	return func(m *machine, l, r any) (any, bool) {
		if m.budget.compared(l, r) != nil || m.misordered(l, r, holds) || m.mixesTypes(l, r) {
			return nil, false
		}
		return holds(m.compare(l, r, forOrder)), m.budget.stopped == nil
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
			return v, false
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

func truth(of shortcut) shortcut { return chosen(of, fixed(true), fixed(false)) }

// alternative is left // right.
func alternative(left, right shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		switch v, ok := left(m, input, values); {
		case ok && truthy(v):
			return v, true
		case ok || v == noValue{}:
			return right(m, input, values)
		}
		return nil, false
	}
}

// bound is source as $name | body.
func bound(source, body shortcut, a access) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := source(m, input, values)
		if s, isState := v.(*State); isState {
			v = s.asMap()
		}
		if s, isState := input.(*State); ok && isState && a == mayEdit {
			if _, isLazy := v.(lazyObject); !isLazy {
				_, ok = m.admit(s, v, 0) // edits must not show in the variable
			}
		}
		if !ok {
			return nil, false
		}
		return body(m, input, append(values, v))
	}
}

// selected is term.a[k].
func selected(term shortcut, keys []shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		v, ok := term(m, input, values)
		for i := 0; ok && i < len(keys); i++ {
			var key any
			if key, ok = keys[i](m, input, values); ok {
				v, ok = indexed(v, key)
			}
		}
		if !ok {
			return nil, false
		}
		return v, true
	}
}

func indexed(v, key any) (any, bool) {
	switch key := key.(type) {
	case string:
		child, _, ok := fieldOf(v, key)
		return child, ok
	case int:
		list, isList := v.([]any)
		if key < 0 {
			key += len(list)
		}
		if 0 <= key && key < len(list) {
			return list[key], true
		}
		return nil, isList || v == nil
	}
	return nil, false
}

// listed is [a, b].
func listed(items []shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		list := make([]any, 0, len(items))
		for _, item := range items {
			if v, ok := item(m, input, values); ok {
				list = append(list, v)
			} else if v != (noValue{}) {
				return nil, false
			}
		}
		return list, true
	}
}

// interpolated is "\(a) and \(b)".
func interpolated(parts []shortcut) shortcut {
	return func(m *machine, input any, values []any) (any, bool) {
		text := make([]byte, 0, 64)
		for _, part := range parts {
			v, ok := part(m, input, values)
			if !ok || m.written(v) != nil {
				return nil, false
			}
			if text = append(text, AsText(v)...); m.budget.text(len(text)) != nil {
				return nil, false
			}
		}
		return string(text), true
	}
}

// entries is {a: b, (c): d}.
type entries []entry

type entry struct{ name, value shortcut }

func (e entry) compute(m *machine, input any, values []any) (namedValue, bool) {
	key, ok := e.name(m, input, values)
	name, isString := key.(string)
	if !ok || !isString {
		return namedValue{}, false
	}
	v, ok := e.value(m, input, values)
	return namedValue{name, forced(v)}, ok
}

func (all entries) object(m *machine, input any, values []any) (any, bool) {
	object := make(map[string]any, len(all))
	for _, e := range all {
		f, ok := e.compute(m, input, values)
		if !ok {
			return nil, false
		}
		object[f.name] = f.value
	}
	return object, true
}

// record is like object, for one that is only added to the state.
func (all entries) record(m *machine, input any, values []any) (_ any, ok bool) {
	fields := make([]namedValue, len(all))
	for i, e := range all {
		if fields[i], ok = e.compute(m, input, values); !ok {
			return nil, false
		}
	}
	return &Record{fields: fields}, true
}

// succeeded takes the result of a function that gojq calls too, which may be an error.
func succeeded(result any) (any, bool) {
	_, failed := result.(error)
	return result, !failed
}

func (m *machine) paidFor(result any) (any, bool) {
	_, ok := succeeded(result)
	return result, ok && m.budget.shallow(result) == nil
}

// The operators do what their definitions in prelude.jq do.

func (m *machine) plus(l, r any) (any, bool) {
	if l == nil && m.strict {
		return nil, false
	}
	return m.increase(l, r)
}

// increase is l += r.
func (m *machine) increase(l, r any) (any, bool) {
	if r == nil && m.strict {
		return nil, false
	}
	if l == nil {
		l, r = r, nil
	}
	if r != nil {
		return m.paidFor(m.add(l, r, false))
	}
	if text, ok := l.(json.Number); ok && m.exact {
		return m.paidFor(m.normalized(text))
	} else if ok { // gojq computes with it all the same, so 1.50 becomes 1.5
		return computedNumber(string(text))
	}
	return m.paidFor(l)
}

func (m *machine) minus(l, r any) (any, bool) {
	if m.budget.apart(l, r) != nil {
		return nil, false
	}
	return m.paidFor(m.compute(subtraction, l, r))
}

func (m *machine) times(l, r any) (any, bool) {
	switch m.plain(l, r) {
	case true:
		return m.paidFor(m.multiply(l, r))
	case false:
		return succeeded(m.merged(l, r, 0))
	}
	return nil, false
}

func (m *machine) over(l, r any) (any, bool) {
	if m.budget.exploded(l) != nil {
		return nil, false
	}
	return succeeded(m.compute(division, l, r))
}
