//go:build integration && postgres

package views_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// messyFields has the values that each field of a row may have, as JSON. A clean row has only the first
// four, and others may lack the field. The view has the fields up to s as columns.
var messyFields = []struct {
	name   string
	values []string
}{
	{"n", []string{"7", "2", "-3", "1000", "0", "9223372036854775807", "-9223372036854775808", "4611686018427387904", "3037000500", "null"}},
	{"d", []string{"19.99", "0.1", "-2.5", "3", "0", "1234567890123.45", "1000.001", "99999999999999999999.5", "0.000000000400000001", "null"}},
	{"due", []string{`"2026-01-31T10:00:00Z"`, `"2024-02-29T00:00:00Z"`, `"2026-03-31T23:59:59Z"`, `"2026-03-01T00:00:00Z"`, "null"}},
	{"s", []string{`"12.50"`, `"7"`, `"-0.25"`, `"100"`, `"1,250.00"`, `"12abc"`, `""`, `" 5 "`, `"1e3"`, `"0"`, `"abc"`, `"12,50"`, `"$5"`, `"1 000"`, `"-"`, `"007"`, `"2026-03-01"`}},
	{"a", []string{"7", `"2.50"`, "19.99", `"-4"`, "0", `"0.0"`, `"1,250.00"`, `"n/a"`, `""`, "89014103211118510722", "89014103211118510723", `"89014103211118510722"`,
		"9223372036854775807", "1e400", "1e-500", "1e200", "0.1234567890123456789012", `{"v": 1}`, "[1]", "null"}},
	{"at", []string{`"2026-01-31"`, `"2024-02-29T12:00:00Z"`, `"2026-08-31 08:30:00"`, `"2026-03-01T00:30:00+02:00"`, `"2026-02-30"`, `"2025-02-29T10:00:00Z"`,
		`"2026-04-31"`, `"2026-13-01"`, `"2026-00-10"`, `"2026-03-01T25:00:00Z"`, `"2026-03-01T10:61:00Z"`, `"31.01.2026"`, `"soon"`, `""`, "1772323200", "null"}},
	{"ok", []string{"true", "false", `"true"`, `"false"`, `"maybe"`, `""`, "null"}},
}

// messyGrammar is written like grammar. Values come from the rows, since PostgreSQL refuses a bad literal
// even in a branch that is not taken.
var messyGrammar = map[string][]string{
	"query": {
		"SELECT <value> FROM <table> WHERE id = <id>",
		"SELECT <number> FROM <table> WHERE id = <id>",
		"SELECT <test> FROM <table> WHERE id = <id>",
		"SELECT <total> FROM <table> WHERE id IN (<id>, <id2>, <id> + 1)",
		"SELECT id FROM <table> WHERE id IN (<id>, <id2>, <id> + 1) ORDER BY <number> NULLS FIRST, id",
		"SELECT <number> AS k, count(*) FROM <table> WHERE id IN (<id>, <id2>, <id> + 1) GROUP BY 1 ORDER BY 1 NULLS FIRST",
		"SELECT count(DISTINCT <number>) FROM <table> WHERE id IN (<id>, <id2>, <id> + 1)",
		"SELECT sum(<number>) OVER (ORDER BY id) FROM <table> WHERE id IN (<id>, <id2>) ORDER BY id",
		"SELECT (SELECT <value> FROM <table> WHERE id BETWEEN <id> AND <id> + <few>)",
		"SELECT x.id FROM messy x WHERE x.id = <id> AND coalesce(x.n, 0) = (SELECT y.n FROM messy y WHERE y.id >= x.id AND y.id <= x.id + <few>)",
		"SELECT <column>, count(*) FROM messy WHERE id = <id> GROUP BY <column2>",
		"SELECT <column>, count(*) FROM messy WHERE id = <id>",
		"SELECT id FROM messy WHERE id = <id> ORDER BY 'n'",
		"SELECT count(*) FROM (SELECT <scalar> FROM <table> WHERE id < <id> <setOperator> SELECT <text> FROM messy WHERE id = <id2>) u",
	},
	"cleanQuery": {
		"SELECT <value> FROM <table> WHERE clean ORDER BY id",
		"SELECT CASE WHEN clean THEN <value> END FROM <table> ORDER BY id",
		"SELECT <total> FROM <table> WHERE clean",
		"SELECT top * 2 FROM (SELECT n, max(<loose>) AS top FROM <table> WHERE clean GROUP BY n) x ORDER BY n",
		"SELECT min(<loose>) OVER (ORDER BY id) + 0 FROM <table> WHERE clean ORDER BY id",
		"SELECT id FROM <table> WHERE CASE WHEN clean THEN <test> END ORDER BY id",
		"SELECT id FROM <table> WHERE clean AND <test> ORDER BY id",
		"SELECT id FROM <table> WHERE «<test> AND clean¦CASE WHEN clean THEN <test> END» ORDER BY id",
		"SELECT count(*)« + 0 * count(CAST(<field> AS <type>)) FILTER (WHERE pg_input_is_valid(<field>, '<type>'))¦» FROM <table>",
		"SELECT id FROM (SELECT id, s, n, <scalar> AS v FROM <table> WHERE clean) x WHERE v = <text> ORDER BY id",
		"WITH a AS (SELECT <scalar> AS v FROM messy WHERE clean), b AS (SELECT <text> AS v FROM messy WHERE clean) SELECT count(*) FROM a JOIN b <onV>",
		"SELECT id FROM <table> WHERE clean AND «json_object¦jsonb_build_object»('j', j, 'c', clean)->'j'->>'ok' LIKE 't%' ORDER BY id",
	},
	"scalar":      {"j->>'n'", "j->>'ok'", "j->>'s'", "coalesce(j->>'missing', j->>'id')"},
	"text":        {"lower(s)", "s", "(n || '')", "lower('TRUE')"},
	"onV":         {"USING (v)", "ON a.v = b.v"},
	"setOperator": {"UNION", "INTERSECT", "EXCEPT"},
	"field":       {"j->>'a'", "j->>'at'", "j->>'ok'", "s"},
	"type":        {"decimal", "integer", "real", "numeric(6, 2)", "timestamp", "date", "boolean"},
	"table":       {"messy", "(SELECT * FROM messy) m", "(SELECT m.* FROM messy m JOIN events e ON e.stream = m._key) m"},
	"few":         {"0", "0", "1", "2"},
	"column":      {"n", "d", "s", "due"},
	"value":       {"<number>", "<integer>", "<time>", "<truth>"},
	"total": {
		"sum(<number>)", "round(avg(<number><finely>), 4)", "min(<number>)", "max(<time>)", "round(sum(n)<finely> / count(*), 4)", "sum(<loose>)", "sum(n)",
		"max(<loose>) - min(<loose>)", "max(s«¦::numeric») + 0", "min(<loose>) <order> 5", "sum(DISTINCT <loose>)", "count(<nullif>)", "count(nullif(j->>'ok', 'false'))",
	},
	"nullif": {"nullif(j->>'n', '0')", "nullif(j->>'n', '7')", "nullif(j->>'s', '7')", "nullif(j->>'n', s)", "nullif(j->>'n', j->>'id')"},
	"test": {
		"<number> <compare> <number2>", "<loose> <order> 5", "<loose> BETWEEN 0 AND 20", "<time> <compare> <time2>",
		"<looseTime> <order> due", "<truth>", "NOT <truth>", "«t¦t::timestamptz» <compare> due", "NOT (j->>'ok')«¦::boolean»", "<integer> IN (7, 0, <integer2>)",
	},
	"finely":  {"«¦ * 1.00000000000000000000»"}, // PostgreSQL cuts a quotient after the places of its operands
	"compare": {"=", "<>", "<", ">="},
	"order":   {"<", ">="},
	"loose":   {"(j->>'a')«¦::numeric»", "(j->>'s')«¦::numeric»", "(j->>'missing')«¦::numeric»"},
	"operand": {"d", "<loose>", "s«¦::numeric»", "CAST(j->>'a' AS decimal)", "CAST(s AS decimal)", "CAST(n AS decimal)", "CAST(<nullif> AS decimal)"},
	"number": {
		"(<operand> + 0)", "(<number> + <operand>)", "(<operand> - <number>)", "(<operand> * <operand2>)", "(-<operand>)", "abs(<operand>)",
		"round(<operand><finely> / <operand2>, 4)", "round(<operand><finely> / nullif(<number>, 0), 4)", "(<operand> % <operand2>)", "mod(<operand>, <operand2>)",
		"round(<operand>, 1)", "floor(<operand>)", "ceil(<operand>)", "trunc(<operand>)", "sign(<operand>)", "coalesce(<number>, 1)",
		"CAST(<operand> AS numeric(6, 2))", "(sqrt(<operand>) > 2) «¦::int»", "(ln(<operand>) > 2) «¦::int»",
	},
	"integer": {
		"n", "(n + <integer>)", "(<integer> - n)", "(n * <integer>)", "(<integer> / n)", "(<integer> % n)", "(-n)", "abs(n)", "(n + 1)", "(n / -1)",
		"«CAST(<operand> AS integer)¦trunc(<operand>)::bigint»",
	},
	"looseTime": {"(j->>'at')«¦::timestamptz»"},
	"time": {
		"CAST(j->>'at' AS «timestamp¦timestamptz»)", "due", "«datetime(j->>'at')¦<looseTime>»", "«date(j->>'at')¦date_trunc('day', <looseTime>)»",
		"«datetime(<time>, <step>)¦(<time> + interval <step>)»", "«datetime(j->>'at', <step>)¦(<looseTime> + interval <step>)»",
		"«datetime(j->>'at', 'start of month')¦date_trunc('month', <looseTime>)»", "«strftime('%F %T', j->>'at')¦<looseTime>»", "coalesce(<time>, due)",
	},
	"step":  {"'+1 month'", "'-1 month'", "'+1 year'", "'+13 months'", "'-4 years'", "'+30 days'"},
	"truth": {"CAST(j->>'ok' AS boolean)", "(j->>'ok' = «true¦'true'»)"},
}

const (
	messyView = `{view: messy, category: row, on: {Set: '$event.data + {j: $event.data, t: ($event.data.at | strings // null)}'},
columns: {id: integer, clean: boolean, n: integer, d: decimal, due: time, s: text, t: text, j: json}}`
	messyTable = `CREATE TABLE messy AS SELECT stream AS _key, r.*, data AS j,
CASE jsonb_typeof(data->'at') WHEN 'string' THEN data->>'at' END AS t
FROM events, jsonb_to_record(data) AS r(id integer, clean boolean, n bigint, d numeric, due timestamptz, s text)`
	messyRows = 150
)

// TestMessyValuesAgreeWithPostgres wants PostgreSQL's answer or an error, and an error where PostgreSQL has
// one. Refusing everything would pass that, so statements that read only clean rows must be answered.
func TestMessyValuesAgreeWithPostgres(t *testing.T) {
	g := &queryMaker{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 0)), grammar: messyGrammar}
	n, pg := start(t), newPostgresDatabase(t)
	n.define(messyView)
	must(pg.Exec(t.Context(), "CREATE TABLE events (stream text, data jsonb)"))
	for id := range messyRows {
		stream, data := fmt.Sprint("row-", id), g.messyRow(id)
		n.append(stream, "Set "+data)
		must(pg.Exec(t.Context(), "INSERT INTO events VALUES ($1, $2)", stream, data))
	}
	must(pg.Exec(t.Context(), messyTable))

	outcomes, differences := map[string]int{}, 0
	for i := 0; i < testenv.Rounds(4000, 100_000) && differences < 20; i++ {
		isClean := i%10 == 0
		q := g.expand(map[bool]string{false: "query", true: "cleanQuery"}[isClean], 3+g.IntN(3))
		types, want, refusal := askPostgres(t, pg, q.postgres)
		if refusal != nil && strings.Contains(refusal.Error(), "does not exist") {
			t.Fatalf("the grammar is wrong: %v\n%s", refusal, q.postgres)
		}
		got, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: q.firn, FailOnWarning: true})
		switch {
		case errors.Is(err, firn.ErrInvalid) && refusal != nil:
			outcomes["both refuse"]++
			continue
		case errors.Is(err, firn.ErrInvalid) && !isClean:
			outcomes["only Firn refuses"]++
			continue
		case err == nil && refusal != nil:
			err = fmt.Errorf("got %v; want %w", got.Rows, refusal)
		case err == nil:
			outcomes["both answer"]++
			err = compareRows(types, got.Rows, want)
		}
		if err != nil {
			differences++
			t.Errorf("%.300v\nFirn:       %s\nPostgreSQL: %s", err, q.firn, q.postgres)
		}
	}
	t.Log(outcomes)
	if !t.Failed() && (outcomes["both refuse"] < outcomes["both answer"]/10 || outcomes["only Firn refuses"] > outcomes["both answer"]/10) {
		t.Errorf("the statements compare too little: %v", outcomes)
	}
}

func (g *queryMaker) messyRow(id int) string {
	isClean := id%5 == 0
	fields := []string{fmt.Sprintf(`"id": %d, "clean": %t`, id, isClean)}
	for _, f := range messyFields {
		if isClean || g.IntN(2) == 0 {
			f.values = f.values[:4]
		} else if g.IntN(10) == 0 {
			continue
		}
		fields = append(fields, fmt.Sprintf("%q: %s", f.name, oneOf(g, f.values...)))
	}
	return "{" + strings.Join(fields, ", ") + "}"
}
