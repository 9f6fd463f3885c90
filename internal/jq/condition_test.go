//go:build integration

package jq_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

func TestAnAssignmentIsNoCondition(t *testing.T) {
	isRefused := func(err error) bool {
		return errors.Is(err, firn.ErrInvalid) && strings.Contains(err.Error(), "use ==")
	}
	assignments := []string{
		`.a = 1`, `.a |= 1`, `.a += 1`, `.a -= 1`, `.a *= 1`, `.a /= 1`, `.a %= 1`, `.a //= 1`, `(.a = 1)?`, `.b > 1 and .a = 1`,
		`.b | .a = 1`, `.b as $b | .a = $b`, `(.a = 1) // false`, `if .b then .a = 1 else false end`, `try (.a = 1) catch false`,
	}
	others := []string{`.a == 1`, `(.a = 1 | .b) > 2`, `.a = 1 | .b`, `(.a = 1).b`, `(.a = 1) == .`, `.a == "x = 1"`, `[.a = 1] | length > 0`}
	places := []string{
		`if @ then 1 end`, `if .x then 1 elif @ then 2 end`, `select(@)`, `(@) and true`, `false or (@)`, `(@) | not`, `(@) | not | tostring`,
		`any(@)`, `all(.[]; @)`, `map(@) | any`, `[.[] | @] | all`, `[while(@; .)]`, `until(@; .)`,
		`.n = (.n | round(2)) | .l |= map(select(@))`, `def f: select(@); f`, `"\(select(@))"`,
	}
	for i, condition := range append(assignments, others...) {
		want := i < len(assignments)
		if _, err := jq.CompileCondition(condition); isRefused(err) != want || !want && err != nil {
			t.Errorf("%s: %v", condition, err)
		}
		for _, place := range places {
			rule := strings.ReplaceAll(place, "@", condition)
			if err := new(jq.Cost).Add(rule); isRefused(err) != want {
				t.Errorf("%s: %v", rule, err)
			}
			if _, err := jq.Compile(rule); err != nil {
				t.Errorf("%s, if it is stored: %v", rule, err)
			}
		}
	}
	for _, rule := range []string{`if .a then .b = 1 else .c = 1 end`, `until(.n > 3; .n += 1)`, `any(.a = 1; .b)`, `.a = (.b and .c)`, `.a |= not`, `map(.a = 1) | any(.b)`} {
		if err := new(jq.Cost).Add(rule); err != nil {
			t.Errorf("%s: %v", rule, err)
		}
	}
}
