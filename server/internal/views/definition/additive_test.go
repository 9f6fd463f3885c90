//go:build integration

package definition

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestWhichRulesAreAdditive(t *testing.T) {
	const unknown = "does more than"
	for reason, rules := range map[string][]string{
		"": {
			`.n += 1 | .total -= $event.data.amount`, `.n = (.n // 0) + 1`, `.n = 1 + .n - $event.data.x`, `.["n"] += -1`, `.n //= 0 | .n += 1`,
			`.n |= (. // 0) + ($event.data.x | tonumber)`, `{n: (.n + 1), total}`, `. + {n: (.n + 1), name: $event.data.name}`, `{n: .n + 1}`,
			`if $event.data.x > 1 then .n += 1 elif $event.erased then . else error("no") end`, `$event.data as {$x} | .n += $x * 2`,
			`.n += ($event.data.lines | map(.x) | add // 0)`, `.n += ($event.data.x // error("missing"))`, `.n += 1 | .name = "\($event.type)!"`,
			`.n += if $event.data.x then 1 else 0 end`, `.n = if $event.data.x then .n + 1 else .n end`,
		},
		unknown: {
			`.n += .n`, `.n += length`, `.n *= 2`, `.n = 1 - .n`, `.n = .n + .n`, `.n = (.n // 1) + 1`, `.n = .total + 1`, `.a.n += 1`, `null`,
			`.n = ([.n, $event.data.x] | max)`, `if .n < 5 then .n += 1 end`, `.n += $event.data[.name]`, `.n |= . + $event.data.x?`,
			`. as $old | .n += $old.n`, `.n += (1 as $x | .n)`, `.n += (if $event.data.x then 1 end)`, `.n += ({n} | .n)`, `.name = "\(.n)"`,
			`.[$event.type] += 1`, `try (.n += 1)`, `.n += 1 | .name //= "x"`, `. * {n: (.n + 1)}`, `def error: .n *= 2; error`,
			`reduce .n as $x (.; .n += $x)`, `.n += reduce 1 as $x (.n; .)`, `.n += add(.n)`, `{n: (.n + 1), n}`, `$event.type as $t | {n: (.n + 1), $t: 1}`,
		},
		"drops the field":  {`.total += 1 | {n: (.n + 1)}`},
		"and assign it":    {`if $event.erased then .n = 0 else .n += 1 end`},
		"text column name": {`.name += $event.type`},
		"counts or sums":   {`.name = $event.type`},
		"merges":           {`merge`},
	} {
		for _, rule := range rules {
			const view = "{view: v, category: c, key: $event.type, columns: {n: integer, total: decimal, name: text}, on: {A: '%s'}}"
			f, err := ParseFollower(&firn.Definition{Source: fmt.Appendf(nil, view, rule)}, nil)
			if err != nil {
				t.Errorf("%s: %v", rule, err)
			} else if f.Subtracts != (reason == "") || !strings.Contains(f.NotAdditive, reason) {
				t.Errorf("%s: got %q, want %q", rule, f.NotAdditive, reason)
			}
		}
	}
}
