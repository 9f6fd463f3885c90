//go:build integration

package sqlfunc

import (
	"fmt"
	"strings"
	"testing"
)

// binaryValues are those with which binary arithmetic is exact.
var binaryValues = strings.Split(`NULL|0|1|-1|7|-2|2.0|0.5|-2.25|0.0|1e999|''|'3'|' 4 '|'3.0'|'1e2'|'abc'|'12,50'|'1.5x'|'2e'|'2e1x'|'-.5.'|'.'|'5.x'|'+7up'|'0x10'|x'31'|x'312e35'|x''|'2026-03-01'`, "|")

func TestOperatorsAgreeWithSQLite(t *testing.T) {
	ours, theirs := replaced(t), builtin(t)
	compare := func(values []string, operators map[string]string) {
		for name, symbol := range operators {
			for _, a := range values {
				for _, b := range values {
					sql := fmt.Sprintf("%s(%s, %s)", name, a, b)
					if got, want := ours.eval(Plain+"("+sql+")"), theirs.eval(a+" "+symbol+" "+b); got != want {
						t.Errorf("%s is %s, and in SQLite %s", sql, got, want)
					}
				}
			}
		}
	}
	compare(binaryValues, map[string]string{Add: "+", Sub: "-", Mul: "*", Div: "/"})
	integers := strings.Fields(`NULL 0 1 -1 7 -2 '9' 'x' 3037000500 4294967296 9223372036854775807 -9223372036854775808`)
	compare(integers, map[string]string{Add: "+", Sub: "-", Mul: "*", Div: "/", Mod: "%"})
}

func TestOperatorsAreExact(t *testing.T) {
	replaced(t).want(`_firn_add(0.1, '0.20'), _firn_sub(50, 49.99), _firn_mul(1.1, 1.1), _firn_div(0.3, 0.1), _firn_remainder(-9.99, 1), _firn_remainder(9007199254740993, 2.0)`,
		`0.3 0.01 1.21 3.0 -0.99 1.0`)
}

func TestWarningsOfOperators(t *testing.T) {
	db := replaced(t)
	db.warns(`_firn_add(value, 1) FROM json_each('["12,50", "abc"]')`, `13 1`, `"12,50" is not a number, and is treated as 12`)
	db.warns(`_firn_sub('2026-03-01T10:00:00Z', 3600)`, `-1574`, `datetime(t, '+1 hour')`)
	db.warns(`_firn_div(1.5, 0), _firn_remainder(1, 0.0), mod(1, 0)`, `NULL NULL NULL`, `1.5 is divided by zero`)
	db.want(`_firn_div(NULL, 0), _firn_div(1, nullif(0, 0))`, `NULL NULL`)
	db.warns(`_firn_add(9223372036854775807, 1) > 0`, `1`, `too large for an integer`)
	db.want(`_firn_exact_add(9999999999999.99, 0.0001), _firn_exact_add(9223372036854775807, 1)`, `9999999999999.9901 9223372036854775808`)
	db.warns(`_firn_exact_add(1e100, 1) = 1e100`, `1`, `100 digits`)
	db.want(`_firn_quotients_add(1e100, 1) = 1e100`, `1`)
	const amounts = ` FROM (SELECT value AS cents, value / 100.0 AS net FROM generate_series(1, 5000000, 997))`
	db.want(`sum(round(_firn_mul(_firn_div(net, 12), 3), 2) <> (cents + 2) / 4 / 100.0)`+amounts, `0`)
}
