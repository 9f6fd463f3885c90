package jq

import (
	"slices"
	"strconv"

	"github.com/itchyny/gojq"
)

// AddsDefaults reports whether an expression is an earlier one with no other changes than in its layout,
// and defaults that do what null did, as in .total += ($event.data.tip // 0). Where the earlier one
// has succeeded, it then gives the same result, except that a sum of only nulls is 0.
func AddsDefaults(earlier, later string) bool {
	before, had := withoutDefaults(earlier)
	after, has := withoutDefaults(later)
	keeps := func(had, has string) bool { return had == "" || had == has }
	return before != "" && before == after && slices.EqualFunc(had, has, keeps)
}

// withoutDefaults returns an expression in a standard layout, and for each operand the default that it has removed.
func withoutDefaults(text string) (plain string, defaults []string) {
	q, err := gojq.Parse(text)
	if err != nil {
		return "", nil
	}
	operands := findOperands(q).operands
	for _, o := range operands {
		removed, last := "", lastStage(o.query)
		if last.Op == gojq.OpAlt && len(last.FuncDefs) == 0 && o.takesForNull(last.Right.String()) {
			removed = last.Right.String()
			*last = *last.Left
		}
		defaults = append(defaults, removed)
	}
	for _, o := range slices.Backward(operands) { // inner ones first, because they are copied
		inner := *withoutParentheses(o.query)
		*o.query = gojq.Query{Term: term(&inner)}
	}
	return q.String(), defaults
}

// takesForNull reports whether a constant has the same effect as null in this place, unless null fails there.
func (o neededValue) takesForNull(constant string) bool {
	isEmpty := slices.Contains([]string{"0", `""`, "[]", "{}"}, constant)
	number, err := strconv.ParseFloat(constant, 64)
	switch o.use {
	case summand, counted:
		return isEmpty
	case joined:
		return constant == `""`
	case factor:
		return isEmpty || err == nil
	case compared:
		return err == nil && o.in != nil && ordersLikeNull(number, o)
	}
	return false
}

// ordersLikeNull takes a comparison with a literal number, which is greater than null.
func ordersLikeNull(number float64, o neededValue) bool {
	other, op := o.in.Right, o.in.Op
	if other == o.query {
		mirrored := map[gojq.Operator]gojq.Operator{gojq.OpLt: gojq.OpGt, gojq.OpGt: gojq.OpLt, gojq.OpLe: gojq.OpGe, gojq.OpGe: gojq.OpLe}
		other, op = o.in.Left, mirrored[op]
	}
	limit, err := strconv.ParseFloat(other.String(), 64)
	isEqualLikeLess := op == gojq.OpLe || op == gojq.OpGt
	return err == nil && (number < limit || number == limit && isEqualLikeLess)
}
