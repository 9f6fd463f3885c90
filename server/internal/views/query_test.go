//go:build integration

package views_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

const salesView = `{view: sales, category: sale, initial: {}, on: {Sold: '. + $event.data'},
  columns: {total: decimal, sold: time, buyer: text, paid: boolean, weight: real, items: json, pieces: integer}, indexes: [[buyer], [sold]]}`

// startSales returns a node with three sales at the positions 1 to 3, of which the first changes at 4.
func startSales(t *testing.T) *node {
	n := start(t)
	n.append("sale-1", `Sold {"total":100.10,"sold":"2026-01-01T10:00:39Z","buyer":"ann","paid":false,"weight":1,"items":[1],"pieces":1}`)
	n.append("sale-2", `Sold {"total":"9.2","sold":"2026-01-01T10:00:39.5Z","buyer":"bob"}`)
	n.append("sale-3", `Sold {"total":20,"sold":"2026-01-01T11:00:00+02:00","buyer":"ann"}`)
	n.pass(time.Hour)
	n.append("sale-1", `Sold {"paid":true}`)
	n.define(salesView)
	return n
}

func TestArguments(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.want(`SELECT count(*) FROM sales WHERE buyer = ?`, `[[0]]`, `x' OR '1' = '1`)
	n.want(`SELECT ?2, ?1, ?3, ?4, typeof(?5), ?6`, `[[1,"a\u0000'; --",null,1.5,"blob",""]]`, "a\x00'; --", true, nil, 1.5, []byte{}, "")
	if got := rowsText(n.ask(firn.SQLQuery{SQL: `SELECT :a, @b, $a`, Named: map[string]any{"a": 1, "b": "x"}}).Rows); got != `[[1,"x",1]]` {
		t.Errorf("named arguments gave %s", got)
	}
	for words, q := range map[string]firn.SQLQuery{
		"is 1, but the argument count is 0": {SQL: `SELECT ?`},
		"is 0, but the argument count is 1": {SQL: `SELECT '?'`, Args: []any{1}},
		"is 1, but the argument count is 2": {SQL: `SELECT ?`, Args: []any{1, 2}},
		"write ?2":                          {SQL: `SELECT $2, $1`, Args: []any{1, 2}},
		`is named "b"`:                      {SQL: `SELECT :b`, Named: map[string]any{"a": 1}},
		`the argument "c"`:                  {SQL: `SELECT :a, @a`, Named: map[string]any{"a": 1, "c": 2}},
	} {
		_, err := n.views.SQL(t.Context(), q)
		wantError(t, err, firn.ErrInvalid, words)
	}
}

func TestErrorsNameTheirPlace(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.refuses("SELECT 'é',\n  'ü' FORM sales", firn.ErrInvalid, "syntax error", "line 2, column 12")
	n.refuses(`SELEC 1`, firn.ErrInvalid, "line 1, column 1")
	n.refuses(`SELECT totl FROM sales`, firn.ErrInvalid, "no such column: totl", "column 8", "did you mean total?")
	n.refuses(`SELECT e.steam FROM events e`, firn.ErrInvalid, "did you mean stream?")
	n.refuses(`SELECT * FROM`, firn.ErrInvalid, "ends too early", "column 14")
	n.refuses(`SELECT 'a`, firn.ErrInvalid, "column 8")
	n.refuses(`SELECT * FROM sale`, firn.ErrNotFound, `"sale"`, "events, ", ", sales")
	n.refuses(`SELECT json('{')`, firn.ErrInvalid, "malformed JSON")
	n.refuses(`SELECT 1 LIMIT 'a'`, firn.ErrInvalid, `"a" is not a valid number`)
	n.refuses(" -- nothing", firn.ErrInvalid, "empty")
	n.refuses("SELECT 1\x00; SELECT 2", firn.ErrInvalid, "NUL")
}

// In the past a view is a UNION ALL, as its history always is.
func TestTypesAndTimesInEveryTable(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	for _, c := range []struct {
		table, own string
		at         firn.Position
	}{
		{"sales", "_position:integer _partial:boolean", 0},
		{"sales", "_position:integer _partial:boolean", 3},
		{"sales_history", "_partial:boolean _from:integer _until:integer", 0},
		{"sales_history", "_partial:boolean _from:integer _until:integer", 3},
	} {
		ask := func(sql string) firn.SQLResult {
			q := firn.SQLQuery{SQL: strings.ReplaceAll(sql, "$T", c.table)}
			if c.at > 0 {
				q.At = firn.PositionPoint(c.at)
			}
			return n.ask(q)
		}
		for _, where := range []string{"1", "0"} {
			var types []string
			for _, column := range ask(`SELECT * FROM $T WHERE ` + where).Columns {
				types = append(types, fmt.Sprint(column.Name, ":", column.Type))
			}
			if got := strings.Join(types, " "); got != "_key:text total:decimal sold:time buyer:text paid:boolean weight:real items:json pieces:integer "+c.own {
				t.Errorf("%s at %d has %s", c.table, c.at, got)
			}
		}
		for sql, want := range map[string]string{
			`SELECT DISTINCT total, sold, weight, items FROM $T WHERE _key = 'sale-1'`:                       `[[100.10,"2026-01-01T10:00:39Z",1,[1]]]`,
			`SELECT _key FROM (SELECT DISTINCT _key, sold FROM $T) ORDER BY sold`:                            `[["sale-3"],["sale-1"],["sale-2"]]`,
			`SELECT DISTINCT _key FROM $T WHERE sold = '2026-01-01T12:00:39+02:00'`:                          `[["sale-1"]]`,
			`SELECT DISTINCT _key FROM $T WHERE '2026-01-01 10:00:39' < sold`:                                `[["sale-2"]]`,
			`SELECT DISTINCT _key FROM $T WHERE sold IN ('2026-01-01T09:00:00Z', '2027-01-01')`:              `[["sale-3"]]`,
			`SELECT count(DISTINCT _key) FROM $T WHERE sold BETWEEN '2026-01-01' AND '2026-01-01T10:00:39Z'`: `[[2]]`,
			`SELECT DISTINCT _key FROM $T WHERE sold < datetime('2026-01-01T10:00:00Z')`:                     `[["sale-3"]]`,
			`SELECT min(sold), max(sold) COLLATE instant = '2026-01-01T10:00:39.5Z' FROM $T`:                 `[["2026-01-01T09:00:00Z",1]]`,
			`SELECT DISTINCT total FROM $T WHERE total > '10' ORDER BY total`:                                `[[20.00],[100.10]]`,
			`SELECT min(total), max(total) FROM $T WHERE total IN (9.20, 100.1)`:                             `[[9.20,100.10]]`,
			`SELECT buyer FROM $T GROUP BY 1 HAVING max(total) > 50`:                                         `[["ann"]]`,
		} {
			if got := rowsText(ask(sql).Rows); got != want {
				t.Errorf("%s, in %s at %d\n got %s\nwant %s", sql, c.table, c.at, got, want)
			}
		}
	}
}

func TestNowIsTheMomentOfTheQuery(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.pass(time.Minute)
	n.want(`SELECT now(), date(now(), '-1 day')`, `[["2026-03-01T13:01:00Z","2026-02-28"]]`)
	n.wantAt(2, `SELECT now()`, `[["2026-03-01T12:00:00Z"]]`)
	result := n.ask(firn.SQLQuery{SQL: `SELECT now(), paid FROM sales WHERE _key = 'sale-1'`, At: firn.MomentPoint(n.now().Add(-31 * time.Minute))})
	if got := rowsText(result.Rows); got != `[["2026-03-01T12:30:00Z",false]]` || result.Position != 3 {
		t.Errorf("got %s at position %d", got, result.Position)
	}
}

func TestIndexesAreUsed(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	const byKey = "SEARCH sales USING PRIMARY KEY (_key=?); UNION ALL; SEARCH sales_history (_position<? AND _until>? AND _key=?)"
	for _, c := range []struct {
		sql, plan string
		at        firn.Point
	}{
		{sql: `SELECT * FROM sales WHERE _key = 'sale-1'`, plan: "SEARCH sales USING PRIMARY KEY (_key=?)"},
		{sql: `SELECT * FROM sales WHERE buyer = 'ann'`, plan: "SEARCH sales USING INDEX [buyer] (buyer=?)"},
		{sql: `SELECT sold FROM sales WHERE sold > '2026-01-01' ORDER BY sold DESC LIMIT 5`, plan: "SEARCH sales USING COVERING INDEX [sold] (sold>?)"},
		{sql: `SELECT * FROM events WHERE stream = 'sale-1' AND revision > 1`, plan: "SEARCH events (stream=? AND revision>?)"},
		{sql: `SELECT * FROM events e ORDER BY position DESC`, plan: "SCAN e"},
		{sql: `SELECT * FROM sales WHERE _key = 'sale-1'`, at: firn.PositionPoint(3), plan: "COMPOUND QUERY; LEFT-MOST SUBQUERY; " + byKey},
	} {
		var steps []string
		for _, row := range n.ask(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN " + c.sql, At: c.at}).Rows {
			steps = append(steps, row[3].(string))
		}
		if got := strings.Join(steps, "; "); got != c.plan {
			t.Errorf("%s\n has %s\nwant %s", c.sql, got, c.plan)
		}
	}
}

func TestAllTablesAreAtOnePosition(t *testing.T) {
	t.Parallel()
	n := start(t)
	const counter = `{view: %s, category: tick, initial: {n: 0}, on: {"*": .n += 1}, columns: {n: integer}, history: %t}`
	n.define(fmt.Sprintf(counter, "one", true))
	n.define(fmt.Sprintf(counter, "two", false))
	n.append("tick-1", "T {}")
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 100 {
			n.append("tick-1", "T {}")
		}
	}()
	n.want(`SELECT n > 0 FROM one`, `[[1]]`)
	for running, local := true, false; running; local = !local {
		select {
		case <-done:
			running = false
		default:
		}
		r := n.ask(firn.SQLQuery{
			SQL:         `SELECT (SELECT n FROM one), (SELECT n FROM two), count(*), (SELECT count(*) FROM one_history), max(position) FROM events`,
			Consistency: firn.Consistency{Local: local},
		})
		if row := r.Rows[0]; len(slices.Compact(slices.Clone(row[:4]))) != 1 || row[4] != int64(r.Position) || len(r.Views) != 2 {
			t.Errorf("at position %d, %v gave %v", r.Position, r.Views, row)
		}
	}
	_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: `SELECT * FROM two`, At: firn.PositionPoint(5)})
	wantError(t, err, firn.ErrInvalid, "keeps no history")
}
