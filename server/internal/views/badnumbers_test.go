//go:build integration

package views_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestBadNumbers(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("pay-1", `Paid {"amount":"1,250.00","kind":"typed"}`, `Paid {"amount":10.50,"kind":"card"}`, `Noted {"amount":"12abc","kind":"typed"}`)
	n.append("pay-2", `Paid {"amount":1e400,"kind":"huge"}`, `Paid {"amount":"7","kind":"card"}`)
	n.define(`{view: pays, category: pay, key: $event.position, on: {"*": '$event.data | .amount |= tostring'},
	  columns: {amount: text, kind: text}, indexes: [[amount]]}`)

	for _, value := range []string{`"1,250.00"`, `""`, `"NaN"`, `{"a":1}`, `1e400`, `"1e-500"`, `1e-500`} {
		message := fmt.Sprintf("%q is not a valid number", strings.Trim(value, `"`))
		if strings.Contains(value, "1e") {
			message = strings.Trim(value, `"`) + " is out of range"
		}
		for use := range strings.SplitSeq(`x + 1|-x|x > 1|x & 1|~x|sum(x)|avg(x)|total(x) OVER ()|round(x)|round(1, x)|abs(x)|floor(x)|sin(x)|ln(x)|`+
			`log(2, x)|pow(2, x)|substr('a', x)|char(x)|printf('%d', x)|1 LIMIT x|CAST(x AS integer)|CAST(x AS real)|CAST(x AS decimal)|CAST(x AS numeric(9, 2))`, "|") {
			sql := "SELECT " + strings.ReplaceAll(use, "x", "(?->>0)")
			n.wantAnswer(firn.SQLQuery{SQL: sql, Args: []any{"[" + value + "]"}}, map[string]string{"error": message})
		}
	}
	for expression, message := range map[string]string{
		"5 % 0": "division by zero", "5 / false": "division by zero", "mod(5.5, 0)": "division by zero",
		"acos(2)": "acos(2) is undefined", "log(1, 2)": "log(1, 2)", "log(0, 2)": "log(0, 2)", "log2(-1)": "log2(-1)", "atanh(1)": "atanh(1)",
		"exp(1000)": "exp(1000)", "exp(-1000)": "exp(-1000)", "pow(-1, 5.000000000000000001)": "is undefined", "pow(0, -1)": "pow(0, -1)", "pow(10, 400)": "1e+400", "pow(sqrt(0.25), 2000)": "pow(0.5, 2000)",
		"1e400": "1e400 is out", "1e200 * 1e200": "1e+400 is out", "1e-300 * 1e-300": "1e-600 is out", "1e-300 / 1e300": "1e-600 is out",
		"sqrt(2) * 1e308 * 2": "is out of range", "sqrt(2) * 1e-300 / 1e300": "is out of range", "CAST(1e-400 AS real)": "1e-400 is out",
		"CAST(x AS integer) FROM (SELECT CAST(1e20 AS real) AS x)": "1e+20 is out", "('1' || char(0) || 'x') + 1": "not a valid number",
		"CAST(sqrt(1e40) AS integer)": "out of range for an integer", "CAST('100000000000000000000' AS integer)": "out of range for an integer",
		"CAST(99.995 AS numeric(4, 2))": "99.995 is out of range for numeric(4, 2)", "CAST(1 AS interval)": "the type interval is not supported",
		"sum(CAST(value AS real)) FROM json_each('[1e308, 1e308]')": "is out of range", "avg(CAST(value AS real)) FROM json_each('[1e308, 1e308]')": "is out of range",
		"pg_input_is_valid('1', 'money')": "the type money is not supported",
	} {
		n.refuses("SELECT "+expression, firn.ErrInvalid, message)
	}
	n.want("SELECT exp(-9000 / 2.0), pow(0.5, 2000), exp(-744.9) * 0.1, CAST(x AS integer) FROM (SELECT CAST(-2.7 AS real) AS x)", "[[0,0,0,-2]]")
	n.wantAnswer(firn.SQLQuery{SQL: "SELECT -9223372036854775808 / ?", Args: []any{-1}}, map[string]string{"error": "out of range for an integer"})

	for typ, want := range map[string]string{
		"decimal": "1110000", "numeric(3, 1)": "1100000", "integer": "1100000", "double precision": "1110000",
		"timestamp": "0000100", "date": "0000100", "boolean": "1010010", "json": "1111000", "text": "1111111",
	} {
		n.want(`SELECT group_concat(pg_input_is_valid(value, ?), '') FROM json_each('[1, "2.5", 1e30, 1e400, "2026-03-01", "yes", "", null]')`, fmt.Sprintf("[[%q]]", want), typ)
	}

	for _, condition := range []string{
		"pg_input_is_valid($, 'decimal') AND CAST($ AS decimal) > 5",
		"CAST($ AS decimal) > 5 AND pg_input_is_valid($, 'decimal')",
		"CASE WHEN pg_input_is_valid($, 'decimal') THEN CAST($ AS decimal) END > 5",
		"$ * 2 > 5 AND # = 'card'",
		"(round($) > 5 OR $ + 1 = 0) AND # LIKE 'c%' AND 10 / $ > 0",
		"EXISTS (SELECT 1 WHERE # = 'card') AND CAST($ AS real) BETWEEN 1 AND 20",
	} {
		n.want("SELECT count(*) FROM events WHERE "+strings.NewReplacer("$", "data->>'amount'", "#", "data->>'kind'").Replace(condition), "[[2]]")
		n.want("SELECT count(*) FROM pays WHERE "+strings.NewReplacer("$", "amount", "#", "kind").Replace(condition), "[[2]]")
	}
	n.want("SELECT count(*) FROM events WHERE data->>'amount' > 5 AND stream LIKE '%1' AND revision > 0 AND type <> 'Noted'", "[[1]]")
	n.want("SELECT count(*) FROM pays WHERE amount > '' AND kind = 'card' AND CAST(amount AS decimal) > 5", "[[2]]") // whose index has only the amount
	n.want("SELECT sum(d) FROM (SELECT CAST(amount AS decimal) AS d, kind FROM pays) WHERE d > 5 AND kind = 'card'", "[[17.5]]")
	n.want("SELECT sum(data->>'amount') FILTER (WHERE pg_input_is_valid(data->>'amount', 'decimal')) FROM events", "[[17.5]]")
}
