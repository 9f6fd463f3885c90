//go:build integration

package definition

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views/past"
)

func TestContributionsAddUpToTheFold(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for _, rule := range []string{
		`.n += X`, `.n -= X`, `.n += X | .n -= Y`, `.n = X + .n - Y`, `.n += X * Y`, `.n += X / Y`, `.n += X / 3 | .n += Y / 3`,
		`.n += X | .n //= 0`, `.n += X | .n = (.n // 0.00) + Y`, `.n |= (. // 0) + (X | tonumber)`, `.n += (X | numbers)`, `.n += L`,
		`if X then .n += 1 elif Y then .n -= 1 else .m -= 1 end`, `.n = if X then .n + Y else .n end`,
		`.n += 1 | .m = X`, `.n += 1 | .m = X + Y`, `.n += 1 | .m = X / 3`, `X as $m | {n: (.n + 1), $m}`, `.n += X | .m += (Y | numbers)`,
		`reduce L as $x (.m += 1; .n += $x)`, `reduce L as $x (.; .n += ($x | numbers))`, `reduce L as $x (.; .n += ($x, 1))`,
		`reduce L as $x (.; .n += $x | .m += ($x | numbers))`, `reduce L as $x (.; .n -= $x)`,
		`.n += reduce L as $x (0; . + $x)`, `.n += add(L)`, `.n += first(L)`, `.n += last(L)`,
		`.n |= . + ([L] | map(numbers) | add)`, `.n |= . + (X | length)`, `.n |= . + if X == "5" then 1 else 0 end`,
	} {
		rule = strings.NewReplacer("X", "$event.data.x", "Y", "$event.data.y", "L", "$event.data.list[]").Replace(rule)
		compared := 0
		for _, initial := range []string{"null", "{}", "{n: 2}"} {
			for _, typ := range []string{"integer", "decimal", "real"} {
				const view = "{view: v, category: c, key: $event.type, initial: %s, columns: {n: %s, m: %[2]s}, on: {A: '%s'}}"
				compared += compareWithFold(t, fmt.Sprintf(view, initial, typ, rule), random)
			}
		}
		if compared == 0 {
			t.Errorf("%s: no event has contributed", rule)
		}
	}
}

// compareWithFold folds short random rows in both ways, and returns the number of events that it has compared.
func compareWithFold(t *testing.T, source string, random *rand.Rand) (compared int) {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatalf("%s: %v", source, err)
		}
	}
	d, err := Parse([]byte(source), false)
	check(err)
	p, err := NewPlan(d, onlyFolds{}, "")
	check(err)
	values := strings.Fields(`0 1 1 2 3 3 -6 1.0 0.10 -0.0 1e2 1e-7 99999999999999 0.30000000000000004 null null false "5" "" [] {}`)
	value := func() string { return values[random.IntN(len(values))] }
	for i := 0; i < 40 && p.Additive != nil; i++ {
		state, err := p.StartRow(nil)
		check(err)
		var total past.Total
		for range 5 {
			list := strings.Join([]string{value(), value()}[random.IntN(3):], ",")
			data := fmt.Appendf(nil, `{"x":%s,"y":%s,"list":[%s]}`, value(), value(), list)
			target := &Target{Entry: &Entry{Event: firn.Event{Type: "A", ContentType: firn.JSON, Data: data}}}
			c, ok, err := p.Additive.Contribution(t.Context(), target)
			check(err)
			if !ok || !p.Additive.IsExact(&total, &c) {
				continue
			}
			total.Add(&c)
			before := state.Text()
			want, err := p.ValuesAfter(t.Context(), state, target, nil)
			if got := p.Additive.Columns("A", &total); err != nil || target.RowRounded || !slices.Equal(got, want) {
				t.Errorf("%s: %s on %s: got %v, want %v, %v (rounded: %t)", source, data, before, got, want, err, target.RowRounded)
				return compared
			}
			compared++
		}
	}
	return compared
}
