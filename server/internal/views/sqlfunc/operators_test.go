//go:build integration

package sqlfunc

import (
	"fmt"
	"strings"
	"testing"
)

// binaryValues are those with which binary arithmetic is exact.
var binaryValues = strings.Split(`NULL|0|1|-1|7|-2|2.0|0.5|-2.25|0.0|'3'|' 4 '|'3.0'|'1e2'`, "|")

// agrees expects an error where SQLite makes NULL or infinity of numbers, or a real of integers.
func agrees(got, sqlites, sql string) bool {
	if sqlites == "NULL" && !strings.Contains(sql, "NULL") || strings.Contains(sqlites, "Inf") {
		return strings.HasPrefix(got, "sqlite3: ")
	}
	return got == sqlites || strings.Contains(got, "out of range for an integer") && strings.Contains(sqlites, ".")
}

func TestOperatorsAgreeWithSQLite(t *testing.T) {
	ours, theirs := replaced(t), builtin(t)
	compare := func(values []string, operators map[string]string) {
		for name, symbol := range operators {
			for _, a := range values {
				for _, b := range values {
					sql := fmt.Sprintf("%s(%s, %s)", name, a, b)
					if got, want := ours.eval(Plain+"("+sql+")"), theirs.eval(a+" "+symbol+" "+b); !agrees(got, want, sql) {
						t.Errorf("%s is %s, and in SQLite %s", sql, got, want)
					}
				}
			}
		}
	}
	compare(binaryValues, map[string]string{Add: "+", Sub: "-", Mul: "*", Div: "/"})
	integers := strings.Fields(`NULL 0 1 -1 7 -2 '9' 3037000500 4294967296 9223372036854775807 -9223372036854775808`)
	compare(integers, map[string]string{Add: "+", Sub: "-", Mul: "*", Div: "/", Mod: "%"})
}

func TestOperatorsAreExact(t *testing.T) {
	replaced(t).want(`_firn_add(0.1, '0.20'), _firn_sub(50, 49.99), _firn_mul(1.1, 1.1), _firn_div(0.3, 0.1), _firn_remainder(-9.99, 1), _firn_remainder(9007199254740993, 2.0)`,
		`0.3 0.01 1.21 3.0 -0.99 1.0`)
}

func TestLimitsOfOperators(t *testing.T) {
	db := replaced(t)
	db.refuses(`_firn_sub('2026-03-01T10:00:00Z', 3600)`, `datetime(t, '+1 hour')`)
	db.want(`_firn_div(NULL, 0), _firn_div(1, nullif(0, 0))`, `NULL NULL`)
	db.want(`_firn_exact_add(9999999999999.99, 0.0001), _firn_exact_add(9223372036854775807, 1)`, `9999999999999.9901 9223372036854775808`)
	db.refuses(`_firn_exact_add(1e100, 1)`, `100 digits`)
	db.refuses(`_firn_quotients_add(1e100, 1)`, `100 digits`)
	db.want(`_firn_quotients_add(1, 1e-100) = 1`, `1`)
	const amounts = ` FROM (SELECT value AS cents, value / 100.0 AS net FROM generate_series(1, 5000000, 997))`
	db.want(`sum(round(_firn_mul(_firn_div(net, 12), 3), 2) <> (cents + 2) / 4 / 100.0)`+amounts, `0`)
}
