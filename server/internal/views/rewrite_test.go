//go:build integration

package views_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// startBills returns a node with three bills at the positions 1 to 3, of which the last changes at 4.
func startBills(t *testing.T) *node {
	n := start(t)
	n.append("bill-1", `B {"net":0.10,"tax":0.20,"paid":0.30,"n":1,"ok":true,"due":"2026-03-01T10:00:00Z","day":"2026-03-01","name":"ann","price":"9.50","version":"1.1","mixed":5}`)
	n.append("bill-2", `B {"net":50,"tax":9.5,"paid":49.99,"n":2,"ok":false,"due":"2026-03-02","day":"2026-03-02","name":"bob","price":"120.00","version":"1.10","mixed":"7"}`)
	n.append("bill-3", `B {"n":7,"due":"2026-03-01T11:00:00+02:00","moved":"2026-03-01T15:00:00Z","name":"ann","price":"45.00","mixed":100}`)
	n.append("bill-3", `B {"weight":1.5}`)
	n.define(`{view: bills, category: bill, initial: {}, on: {B: '. + $event.data'}, indexes: [[due], [paid], [day]],
	  columns: {net: decimal, tax: decimal, paid: decimal, n: integer, ok: boolean, due: time, moved: time, day: text, name: text,
	    price: text, version: text, mixed: json, weight: real}}`)
	return n
}

// TestTypes runs testdata/types.txt, whose head describes it.
func TestTypes(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	text := strings.ReplaceAll(string(must(os.ReadFile("testdata/types.txt"))), "\r", "")
	for entry := range strings.SplitSeq(strings.ReplaceAll(text, "\n\t", "\t"), "\n") {
		if entry == "" || entry[0] == '#' {
			continue
		}
		lines, want := strings.Split(entry, "\t"), map[string]string{}
		for _, line := range lines[1:] {
			word, rest, _ := strings.Cut(line, " ")
			want[word] = rest
		}
		q := firn.SQLQuery{SQL: lines[0], Args: argsIn(want["args"])}
		if want["plan"] != "" {
			q.SQL = "EXPLAIN QUERY PLAN " + q.SQL
			n.wantAnswer(q, want)
			continue
		}
		n.wantAnswer(q, want)
		q.At = firn.PositionPoint(3)
		n.wantAnswer(q, want)
		q.SQL = strings.ReplaceAll(q.SQL, "bills", "bills_history")
		if !strings.Contains(q.SQL, "GROUP BY") { // the history has another key
			n.wantAnswer(q, want)
		}
	}
}

// argsIn reads arguments as the shell passes them, @TIME as a time, and #2 as a whole decimal.
func argsIn(words string) (args []any) {
	for word := range strings.FieldsSeq(words) {
		var arg any
		switch word[0] {
		case '@':
			arg = must(time.Parse(time.RFC3339, word[1:]))
		case '[':
			arg = json.RawMessage(word)
		case '"', 't', 'f', 'n':
			check(json.Unmarshal([]byte(word), &arg))
		default:
			arg = json.Number(strings.TrimPrefix(word, "#"))
			if n, err := json.Number(word).Int64(); err == nil {
				arg = n
			}
		}
		args = append(args, arg)
	}
	return args
}

func (n *node) wantAnswer(q firn.SQLQuery, want map[string]string) {
	n.t.Helper()
	result, err := n.views.SQL(n.t.Context(), q)
	var names, types []string
	for _, c := range result.Columns {
		names, types = append(names, c.Name), append(types, string(c.StaticType))
	}
	whole := map[string]string{"rows": rowsText(result.Rows), "names": strings.Join(names, "|"), "types": strings.Join(types, "|")}
	parts := map[string]string{"error": "", "warning": "", "plan": ""}
	if err != nil {
		parts["error"] = err.Error()
	}
	for _, w := range result.Warnings {
		parts["warning"] += w.Message + ". "
	}
	if want["plan"] != "" {
		parts["plan"] = fmt.Sprint(result.Rows)
	}
	if unwanted := want["noplan"]; unwanted != "" && strings.Contains(parts["plan"], unwanted) {
		n.t.Errorf("%s has %s", q.SQL, parts["plan"])
	}
	for what, got := range whole {
		if want[what] != "" && got != want[what] {
			n.t.Errorf("%.300s %v, at %v: %s\n got %s\nwant %s", q.SQL, q.Args, q.At, what, got, want[what])
		}
	}
	for what, got := range parts {
		if !strings.Contains(got, want[what]) || want[what] == "" && got != "" {
			n.t.Errorf("%.300s %v, at %v: %s\n got %s\nwant %s", q.SQL, q.Args, q.At, what, got, want[what])
		}
	}
}

func TestScalesFollowTheStatement(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	for scale, columns := range map[int]string{
		0:               `n, weight, n * ?1`,
		firn.ShortScale: `net, -net * n + 0.5, coalesce(sum(net), 0), round(net / ?1, 2), iif(ok, net, NULL), CAST(mixed->>'a' AS decimal)`,
		firn.LongScale:  `net * tax, net / 3, avg(net) + tax, net * ?1, coalesce(net, ?1), net + 1e-12, CAST(net AS numeric(38, 18))`,
	} {
		for _, arg := range []any{2, 0.5, nil} {
			for _, c := range n.ask(firn.SQLQuery{SQL: "SELECT " + columns + " FROM bills GROUP BY _key", Args: []any{arg}}).Columns {
				if c.Scale != scale {
					t.Errorf("%s with %v has the scale %d, want %d", c.Name, arg, c.Scale, scale)
				}
			}
		}
	}
}

func TestStaticTypesOfTables(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	for _, c := range n.ask(firn.SQLQuery{SQL: `SELECT * FROM bills JOIN bills_history USING (_key), events`}).Columns {
		if c.StaticType != c.Type {
			t.Errorf("got %+v", c)
		}
	}
}

func TestRewritingKeepsTheLimits(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	for sql, rows := range map[string]string{
		"SELECT 0.1" + strings.Repeat(" + 0.1", 199):                                      `[[20]]`,
		"SELECT net" + strings.Repeat(" + net", 190) + " FROM bills WHERE n = 1":          `[[19.10]]`,
		"SELECT datetime(now()) = now()" + strings.Repeat(" AND 1", 197):                  `[[1]]`,
		"SELECT " + strings.Repeat("0.1 + (", 199) + "0.1" + strings.Repeat(")", 199):     `[[20]]`,
		"SELECT 0.3 IN (" + strings.Repeat(".1+.2,", firn.SQLBytesMax/6-10) + "0) AS has": `[[1]]`,
	} {
		n.wantAnswer(firn.SQLQuery{SQL: sql}, map[string]string{"rows": rows})
		n.refuses("SELECT 0.1"+strings.Repeat(" + 0.1", 200), firn.ErrTooLarge, "200 levels")
	}
}

func TestRewritingFollowsTheDefinition(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	const sql = `SELECT coalesce(n, 0) / 2, n * 0.1 = 0.7 FROM bills WHERE n = 7`
	n.want(sql, `[[3,1]]`)
	n.define(`{view: bills, category: bill, initial: {}, on: {B: '. + $event.data'}, columns: {n: decimal}}`)
	if r := n.ask(firn.SQLQuery{SQL: sql}); rowsText(r.Rows) != `[[3.50,1]]` || r.Columns[0].StaticType != firn.DecimalColumn {
		t.Errorf("got %+v", r)
	}
}

func TestAStatementThatCannotBeRewrittenIsRefused(t *testing.T) {
	t.Parallel()
	sql := "SELECT 1"
	for range 16 {
		sql = "WITH c(x) AS (SELECT 1 UNION SELECT x + 0.1 FROM c WHERE x < (" + sql + ")) SELECT x FROM c"
	}
	n := start(t)
	n.refuses(sql, firn.ErrInvalid, "cannot be evaluated exactly (it is too complex)")
	for _, ordinary := range []string{"SELECT 0.1 + 0.2;", "; SELECT 0.1 + 0.2 ;; -- end", "/* a */ VALUES (0.1 + 0.2) /* open", "\ufeffSELECT 0.1 + 0.2"} {
		n.want(ordinary, "[[0.3]]")
	}
}

func TestTypesOfTimesInIndexedText(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("log-1", `L {"at":"2026-03-01T10:00:00Z","us":"03/01/2027","z":"2026-03-01T10:00:00Z"}`)
	n.append("log-2", `L {"at":"2026-03-02T01:00:00+14:00"}`)
	n.append("log-3", `L {"at":"2026-02-28T23:30:00-12:00"}`)
	n.define(`{view: logs, category: log, columns: {at: text, us: text, z: text}, indexes: [[at], [us]]}`)
	for condition, want := range map[string]map[string]string{
		"at BETWEEN datetime(now(), '-1 hour') AND now()": {"rows": "[[2]]"},
		"z > '2026-03-01T11:00:00+00:00'":                 {"rows": "[[0]]"},
		"us > date(now())":                                {"error": "03/01/2027"},
		"us > now()":                                      {"error": "03/01/2027"},
	} {
		n.wantAnswer(firn.SQLQuery{SQL: "SELECT count(*) FROM logs WHERE " + condition}, want)
	}
}

func TestMisspeltDaysFailWhereverAnIndexHasThem(t *testing.T) {
	t.Parallel()
	days := map[string][]string{
		"sound": {"0001-01-01", "2026-02-28", "2026-03-01", "2026-03-01 10:00", "2026-03-02", "2100-01-01", "9999-12-31"},
		"late":  {"2026-03-02", "2100-01-01", "31.01.2026", "9999-12-31"},
		"last":  {"2026-03-02", "soon"},
		"early": {"0001-01-01", "03/01/2027", "1850-01-01", "2026-03-02"},
		"first": {"03/01/2027", "2026-03-02"},
	}
	n := start(t)
	for org, all := range days {
		for i, day := range all {
			n.append(fmt.Sprintf("log-%s-%d", org, i), fmt.Sprintf(`L {"org": %q, "day": %q}`, org, day))
		}
		n.define(fmt.Sprintf(`{view: %s_days, category: log, prefix: log-%[1]s-, columns: {day: text}, indexes: [day]}`, org))
	}
	n.define(`{view: logs, category: log, columns: {org: text, day: text}, indexes: [[org, day], [_position, day]]}`)
	for condition, count := range map[string]string{
		"day >= date('2026-03-01')":                                       "[[5]]",
		"date('2026-03-01') >= day":                                       "[[3]]",
		"day BETWEEN date('2026-03-01') AND date('2026-03-02')":           "[[3]]",
		"day > date('2026-03-01') AND day < date('2026-03-01', '+1 day')": "[[1]]",
	} {
		n.want("SELECT count(*) FROM sound_days WHERE "+condition, count)
		n.want("SELECT count(*) FROM logs WHERE org = ? AND "+condition, count, "sound")
		n.want("SELECT count(*) FROM logs WHERE "+condition+" AND org = ?", count, "sound")
		for org, bad := range map[string]string{"late": "31.01.2026", "last": "soon", "early": "03/01/2027", "first": "03/01/2027"} {
			n.refuses("SELECT count(*) FROM "+org+"_days WHERE "+condition, firn.ErrInvalid, bad)
		}
	}
	n.refuses("SELECT count(*) FROM logs WHERE org = 'first' AND day > date('2026-03-01')", firn.ErrInvalid, "03/01/2027")
	n.refuses("SELECT count(*) FROM logs WHERE org = 'last' AND day < now()", firn.ErrInvalid, "soon")
	n.want("SELECT count(*) FROM first_days WHERE pg_input_is_valid(day, 'date') AND day > date('2026-03-01')", "[[1]]")
	n.want("SELECT count(*) FROM first_days WHERE _key = 'log-first-1' AND day > date('2026-03-01')", "[[1]]")

	for _, condition := range []string{"org = 'sound' AND day > date(now())", "org = 'sound' AND day > now()"} {
		plan := rowsText(n.ask(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN SELECT count(*) FROM logs WHERE " + condition}).Rows)
		if strings.Contains(plan, "SCAN logs") || strings.Count(plan, "org=?") != 2 {
			t.Errorf("%s reads other rows than those of its org: %s", condition, plan)
		}
	}
}

func TestColumnsInJSON(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i, data := range []string{`{"ok": true, "j": {"a": [1.10, "x y"]}}`, `{"ok": false, "j": {"a": []}}`, `{"j": "7"}`, `{"j": 7}`, `{}`} {
		n.append(fmt.Sprint("doc-", i), "D "+data)
	}
	n.define(`{view: docs, category: doc, columns: {ok: boolean, j: json}}`)
	n.want(`SELECT count(*) FROM docs WHERE json_array(ok, j) = '[' || iif(ok, 'true', NOT ok, 'false', 'null') || ',' || coalesce(json(j), 'null') || ']'`, "[[5]]")
	n.want(`SELECT CAST(json_group_array(ok ORDER BY _key) AS text) = '[true,false,null,null,null]' FROM docs`, "[[1]]")
	n.want(`SELECT json_array(nullif(j->>'$', false)) = '[7]' FROM docs WHERE _key = 'doc-3'`, "[[1]]")
	n.want(`SELECT json_array_length(j, ?) FROM docs ORDER BY _key`, "[[2],[0],[null],[null],[null]]", "$.a")
	n.refuses(`SELECT json_array_length(j, '$') FROM docs`, firn.ErrInvalid, "needs an array")
}
