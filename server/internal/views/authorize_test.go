//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// dialAs defines a user who may read the streams with some prefixes.
func (n *node) dialAs(name string, prefixes ...string) *client.Client {
	define := func(name, rights string) string {
		token := firn.NewToken()
		must(n.store.Define(n.t.Context(), firn.UserDefinition, name, fmt.Appendf(nil, `{"token_sha256":"%x",%s}`, firn.TokenHash(token), rights), firn.Any))
		return token
	}
	define("boss", `"role":"admin"`)
	token := define(name, `"role":"read","streams":["`+strings.Join(prefixes, `","`)+`"]`)
	return servertest.Dial(n.t, n.config.Listen.Client, client.Options{Token: token})
}

// plainSQLite returns the rows that SQLite gives without Firn.
func plainSQLite(t *testing.T, sql string) (rows [][]any) {
	t.Helper()
	db := must(sqlite3.Open(":memory:"))
	defer db.Close()
	stmt, _, err := db.Prepare(sql)
	check(err)
	defer stmt.Close()
	for stmt.Step() {
		row := make([]any, stmt.ColumnCount())
		check(stmt.Columns(row...))
		rows = append(rows, row)
	}
	check(stmt.Err())
	return rows
}

func TestOnlySelect(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	dir := t.TempDir()
	file := "'" + filepath.Join(dir, "copy.db") + "'"
	for _, sql := range []string{
		`INSERT INTO sales (_key) VALUES ('x')`, `REPLACE INTO sales (_key) VALUES ('x')`, `UPDATE sales SET total = 0`, `DELETE FROM sales RETURNING *`,
		`DELETE FROM events`, `WITH t AS (SELECT 1) DELETE FROM sales`, `WITH t AS (SELECT 1) UPDATE events SET type = 'x'`,
		`CREATE TABLE t (x)`, `CREATE TEMP TABLE t AS SELECT 1`, `CREATE TEMP VIEW v AS SELECT 1`, `CREATE INDEX i ON sales (total)`,
		`CREATE TEMP TRIGGER t INSTEAD OF DELETE ON sales BEGIN SELECT 1; END`, `CREATE VIRTUAL TABLE temp.t USING events`,
		`DROP VIEW sales`, `DROP TABLE IF EXISTS nothing_here`, `ALTER TABLE sales RENAME TO t`,
		`ATTACH ` + file + ` AS other`, `DETACH temp`, `VACUUM`, `VACUUM temp`, `VACUUM INTO ` + file, `ANALYZE`, `REINDEX`,
		`BEGIN`, `COMMIT`, `END`, `ROLLBACK`, `SAVEPOINT s`, `RELEASE s`,
		`PRAGMA table_list`, `PRAGMA hard_heap_limit = 1`, "/* a */ -- b\n ; pragma temp_store = MEMORY",
	} {
		n.refuses(sql, firn.ErrInvalid, "only SELECT")
		n.refuses("SELECT 1;\n"+sql, firn.ErrInvalid, "must be a single statement", "line 2, column 1")
		// These pass the look at the first word.
		if _, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "EXPLAIN " + sql}); err == nil && !slices.Contains([]string{"VACUUM temp", "REINDEX"}, sql) {
			t.Errorf("EXPLAIN %s was answered", sql)
		}
		if _, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "\uFEFF" + sql}); err == nil {
			t.Errorf("%s was answered after a byte order mark", sql)
		}
	}
	n.refuses(`SELECT 1;; SELECT 2`, firn.ErrInvalid, "must be a single statement")
	n.want("SELECT count(*), sum(total) FROM sales; ; -- all", `[[3,129.30]]`)
	n.want(`VALUES (1, ';')`, `[[1,";"]]`)
	if made := must(os.ReadDir(dir)); len(made) > 0 {
		t.Errorf("a statement has made %v", made)
	}
}

// storedRows returns the table in the file that has the rows of a view.
func (n *node) storedRows(view string) string {
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	defer db.Close()
	stmt, _, err := db.Prepare(`SELECT '_firn_' || id || '_rows' FROM _firn_builds WHERE name = ` + sqlite3.Quote(view))
	check(err)
	defer stmt.Close()
	if !stmt.Step() {
		n.t.Fatalf("the file lacks the view %s: %v", view, stmt.Err())
	}
	return stmt.ColumnText(0)
}

func TestInternalTablesAreClosed(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	tables := []string{
		n.storedRows("sales"), "_firn_builds", "_FIRN_file", "sqlite_schema", "sqlite_master", "sqlite_temp_schema", "sqlite_temp_master",
		"sqlite_dbpage", "sqlite_stmt", "dbstat", "bytecode",
	}
	for _, row := range plainSQLite(t, `SELECT name FROM pragma_module_list UNION SELECT 'pragma_' || name FROM pragma_pragma_list`) {
		if name := row[0].(string); !slices.Contains([]string{"json_each", "json_tree", "jsonb_each", "jsonb_tree", "generate_series"}, name) {
			tables = append(tables, name)
		}
	}
	for _, table := range tables {
		for _, form := range []string{
			`SELECT * FROM %s`, `SELECT count(*) FROM main.'%s'`, `WITH sales AS (SELECT * FROM [%s]) SELECT * FROM sales`,
			`SELECT 1 FROM sales, "%s" NATURAL JOIN (SELECT 'sale-1' AS key, 'sales' AS name, 1 AS format)`,
		} {
			sql := fmt.Sprintf(form, table)
			if r, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: sql}); !errors.Is(err, firn.ErrInvalid) && !errors.Is(err, firn.ErrNotFound) {
				t.Errorf("%s gave %v, %v", sql, r.Rows, err)
			}
		}
	}
	n.want(`SELECT ? || value FROM json_each('[1]'), (SELECT count(*) FROM json_tree('1'), generate_series(1, 2))`, `[["sqlite_schema1"]]`, "sqlite_schema")
}

func TestWithNamedLikeAView(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	r := n.ask(firn.SQLQuery{SQL: `WITH sales(total) AS (SELECT 1.5) SELECT total, (SELECT count(*) FROM sales) FROM sales`})
	if got := rowsText(r.Rows); got != `[[1.5,1]]` || len(r.Views) > 0 {
		t.Errorf("got %s from %v", got, r.Views)
	}
	n.want(`WITH sales AS (SELECT * FROM temp.sales WHERE buyer = 'bob') SELECT _key FROM SALES`, `[["sale-2"]]`)
	for _, sql := range []string{`SELECT count(*) FROM sales`, `SELECT 1 FROM sales NATURAL JOIN (SELECT 'bob' AS buyer)`, `SELECT EXISTS (SELECT 1 FROM sales_history)`} {
		if r := n.ask(firn.SQLQuery{SQL: sql}); len(r.Views) != 1 {
			t.Errorf("%s names the views %v", sql, r.Views)
		}
	}
}

func TestViewsThatTheCallerMayNotRead(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.append("shop-a1", `Opened {}`)
	n.append("shop-b1", `Opened {}`)
	n.define(`{view: all_shops, category: shop, initial: {}, on: {"*": .}, columns: {buyer: text}}`)
	n.define(`{view: a_shops, category: shop, prefix: shop-a, initial: {}, on: {"*": .}, columns: {buyer: text}}`)
	stored := n.storedRows("sales")
	db := n.dialAs("tenant", "shop-a")
	ask := func(sql string) (string, error) {
		r, err := db.SQL(t.Context(), firn.SQLQuery{SQL: sql})
		return rowsText(r.Rows), err
	}
	wantForbidden := func(view string) {
		t.Helper()
		for _, form := range []string{
			`SELECT * FROM %s`, `SELECT count(*) FROM temp.%s`, `SELECT no_such FROM %s`, `SELECT json(buyer) FROM '%s_history'`,
			`SELECT 1 FROM %s JOIN a_shops USING (buyer)`, `SELECT 1 FROM %s JOIN (SELECT 1 AS guess) USING (guess)`,
			`WITH t(one) AS (SELECT * FROM %s) SELECT * FROM t`, `WITH a_shops AS (SELECT * FROM %s) SELECT * FROM a_shops`,
			`SELECT 'ann' IN %s`, `EXPLAIN SELECT * FROM %s`,
		} {
			_, _ = n.views.SQL(t.Context(), firn.SQLQuery{SQL: `SELECT 1 FROM sales, all_shops`}) // leaves them in the pooled connection
			_, err := ask(fmt.Sprintf(form, view))
			wantError(t, err, firn.ErrForbidden, "may not query the view "+view)
		}
	}
	wantForbidden("sales")
	wantForbidden("all_shops")
	_, err := ask(`SELECT 1 FROM ` + stored + ` NATURAL JOIN (SELECT 'ann' AS c2)`)
	wantError(t, err, firn.ErrInvalid, "reserved")
	if _, err := ask(`SELECT * FROM other`); !strings.HasSuffix(fmt.Sprint(err), "available: events, parked_events, scheduled_events, schedules, a_shops") {
		t.Errorf("an unknown table gave %v", err)
	}
	for sql, want := range map[string]string{
		`SELECT _key, 'sales' FROM a_shops`:                      `[["shop-a1","sales"]]`,
		`WITH sales AS (SELECT 1) SELECT * FROM sales`:           `[[1]]`,
		`SELECT stream FROM events WHERE length(json(data)) > 0`: `[["shop-a1"]]`,
	} {
		if got, err := ask(sql); got != want || err != nil {
			t.Errorf("%s gave %s, %v", sql, got, err)
		}
	}

	// A node without room builds nothing.
	n.free.Store(roomToServe)
	must(n.store.Define(t.Context(), firn.ViewDefinition, "unbuilt", []byte(strings.Replace(salesView, "sales", "unbuilt", 1)), firn.Any))
	wantForbidden("unbuilt")
	if v := n.view("unbuilt"); v.Building == nil {
		t.Errorf("the view was built: %+v", v)
	}
}
