package jq

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// misordered reports whether a comparison of two amounts is wrong, because jq puts all strings after
// all numbers, and "9.50" after "100.00". Two strings of digits alone may be codes.
func (m *machine) misordered(l, r any, holds func(int) bool) bool {
	left, leftIsText := l.(string)
	right, rightIsText := r.(string)
	if !leftIsText && !rightIsText {
		return false
	}
	a, ok := m.amountValue(l)
	b, also := m.amountValue(r)
	if !ok || !also {
		return false
	}
	mayBeCodes := leftIsText && rightIsText && !strings.ContainsAny(left+right, ".-")
	return !mayBeCodes && holds(m.compare(a, b, forOrder)) != holds(gojq.Compare(l, r))
}

func (m *machine) amountValue(v any) (any, bool) {
	if text, ok := v.(string); ok && m.isAmount(v) && !isGrouped(text) {
		return json.Number(text), true
	}
	return v, isNumber(v)
}

// misorder is two values for which misordered holds.
type misorder [2]any

func (o misorder) String() string {
	return fmt.Sprintf("%s and %s are not compared as numbers; %s, or compare text on purpose with [.a] < [.b]", gojq.Preview(o[0]), gojq.Preview(o[1]), convertAdvice)
}

func (m *machine) checkOrder(l, r any, holds func(int) bool) error {
	if !m.misordered(l, r, holds) {
		return nil
	}
	return m.doubt(m.checked || !m.inherited, misorder{l, r})
}

// checkExtreme pays for max, or for min if sign is -1, and checks the item that it will choose.
func (m *machine) checkExtreme(v any, sign int) error {
	items, _ := v.([]any)
	if err := m.budget.ordered(v); err != nil || len(items) == 0 {
		return err
	}
	chosen := slices.MaxFunc(items, func(a, b any) int { return sign * gojq.Compare(a, b) })
	for _, item := range items {
		if err := m.checkOrder(chosen, item, func(c int) bool { return sign*c >= 0 }); err != nil {
			return err
		}
	}
	return nil
}
