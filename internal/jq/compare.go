package jq

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// purpose says what a comparison is for, which matters only to timestamps.
type purpose uint8

const (
	forOrder    purpose = iota
	forEquality         // only whether the result is 0 counts
	forKeys             // of values from sortKey: strings are text
)

// compare is gojq.Compare, but an exact program compares all digits of numbers, and timestamps as
// instants. It may end the run.
func (m *machine) compare(l, r any, p purpose) int {
	if !m.exact {
		return gojq.Compare(l, r)
	}
	switch left := l.(type) {
	case int, float64, *big.Int, json.Number:
		if isNumber(r) {
			return m.compareNumbers(l, r)
		}
	case string:
		if right, ok := r.(string); ok && p == forKeys {
			return strings.Compare(left, right)
		} else if ok {
			return m.compareStrings(left, right, p)
		}
	case []any:
		if right, ok := r.([]any); ok {
			return slices.CompareFunc(left, right, func(a, b any) int { return m.compare(a, b, p) })
		}
	case map[string]any:
		if right, ok := r.(map[string]any); ok {
			return m.compareObjects(left, right, p)
		}
	}
	if m.strict && p != forEquality {
		m.requireSameType(l, r)
	}
	return gojq.Compare(l, r)
}

func (m *machine) compareObjects(l, r map[string]any, p purpose) int {
	names := slices.Sorted(maps.Keys(l))
	order := slices.Compare(names, slices.Sorted(maps.Keys(r)))
	for i := 0; order == 0 && i < len(names); i++ {
		order = m.compare(l[names[i]], r[names[i]], p)
	}
	return order
}

// freeBytes is how long two numbers may be together before their comparison costs steps. Results are shorter.
const freeBytes = 256

func (m *machine) compareNumbers(l, r any) int {
	left, _ := l.(json.Number)
	right, _ := r.(json.Number)
	switch bytes := len(left) + len(right); {
	case m.budget.stopped != nil, bytes > freeBytes && m.budget.pay(bytes/16) != nil:
		return 0
	case isFinite(l) && isFinite(r):
	case isFinite(l): // gojq takes 1e999 for infinite
		return gojq.Compare(0, r)
	case isFinite(r):
		return gojq.Compare(l, 0)
	default:
		return gojq.Compare(l, r)
	}
	if m.isInexact(l) || m.isInexact(r) {
		return m.compareInexact(l, r)
	}
	a, ok := numberOf(l)
	b, also := numberOf(r)
	switch {
	case !ok || !also:
	case !a.isFloat && !b.isFloat:
		return cmp.Compare(a.integer, b.integer)
	case a.float != b.float || fitsFloat(l, a.float) && fitsFloat(r, b.float):
		return cmp.Compare(a.float, b.float)
	}
	return m.long(l).Cmp(m.long(r))
}

func (m *machine) equals(l, r any) bool {
	if m.strict {
		m.requireSameType(l, r)
	}
	return m.compare(l, r, forEquality) == 0
}

// unlessStopped returns the result of a function that has compared values, or why the run must end.
func (b *budget) unlessStopped(result any) any {
	if b.stopped != nil {
		return b.stopped
	}
	return result
}

// without is l - r.
func (m *machine) without(l, r []any) any {
	return m.budget.unlessStopped(slices.DeleteFunc(append([]any{}, l...), func(item any) bool {
		return slices.ContainsFunc(r, func(other any) bool { return m.equals(item, other) })
	}))
}

// positions is indices(x) for an array.
func (m *machine) positions(list []any, x any) any {
	part, ok := x.([]any)
	if !ok {
		part = []any{x}
	}
	found := []any{}
	for i := 0; len(part) > 0 && i+len(part) <= len(list); i++ {
		if slices.EqualFunc(list[i:i+len(part)], part, m.equals) {
			found = append(found, i)
		}
	}
	return m.budget.unlessStopped(found)
}

// bisect is bsearch(x).
func (m *machine) bisect(list []any, x any) any {
	i, found := slices.BinarySearchFunc(list, x, func(a, b any) int { return m.compare(a, b, forOrder) })
	if !found {
		i = -i - 1
	}
	return m.budget.unlessStopped(i)
}

// contains is jq's, but false where that fails for the types of its operands.
func (m *machine) contains(v, x any) bool {
	if m.strict {
		m.requireSameType(v, x)
	}
	switch x := x.(type) {
	case string:
		text, ok := v.(string)
		return ok && (strings.Contains(text, x) || m.equals(text, x))
	case []any:
		list, ok := v.([]any)
		return ok && !slices.ContainsFunc(x, func(wanted any) bool {
			return !slices.ContainsFunc(list, func(item any) bool { return m.contains(item, wanted) })
		})
	case map[string]any:
		object, ok := v.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(x)) {
			field, exists := object[name]
			ok = ok && exists && m.contains(field, x[name])
		}
		return ok
	}
	return m.equals(v, x)
}
