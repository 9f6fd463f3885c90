//go:build integration

package views_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

func TestListedFunctions(t *testing.T) {
	t.Parallel()
	n := start(t)
	missing := slices.DeleteFunc(sqlfunc.Names(), func(name string) bool {
		return slices.Contains([]string{"now", "local", "utc", "matches", "pg_input_is_valid"}, name)
	})
	for _, row := range plainSQLite(t, `SELECT name, type = 'w', max(narg, 2 * (narg < 0)) FROM pragma_function_list`) {
		name, args := row[0].(string), strings.TrimSuffix(strings.Repeat("1,", int(row[2].(int64))), ",")
		missing = slices.DeleteFunc(missing, func(listed string) bool { return listed == name })
		sql := fmt.Sprintf(`SELECT "%s"(%s)`, name, args)
		if row[1] == int64(1) {
			sql += " OVER ()"
		}
		_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: sql})
		if refused := strings.Contains(fmt.Sprint(err), "is not allowed in queries"); refused == slices.Contains(sqlfunc.Names(), name) && (refused || err == nil) {
			t.Errorf("%s gave %v", sql, err)
		}
	}
	if len(missing) > 0 {
		t.Errorf("this build of SQLite lacks %v", missing)
	}
}

func TestReplacedFunctionsAnswerLikeSQLite(t *testing.T) {
	t.Parallel()
	n := start(t)
	const values = `WITH v(x) AS (VALUES (NULL), (''), ('a'), ('aab a'), (' ä€aä'), ('ä'), ('€ä '), (121), (1), (1.5), (x''), (x'61'), (x'c3a461')) `
	for _, call := range []string{`instr(a.x, b.x)`, `trim(a.x, b.x)`, `ltrim(a.x, b.x)`, `rtrim(a.x, b.x)`, `replace(a.x, b.x, c.x)`} {
		sql := values + `SELECT DISTINCT quote(a.x), quote(b.x), quote(` + call + `) FROM v a, v b, v c`
		got, want := n.ask(firn.SQLQuery{SQL: sql}).Rows, plainSQLite(t, sql)
		if !slices.EqualFunc(got, want, slices.Equal) {
			for i := range min(len(got), len(want)) {
				if !slices.Equal(got[i], want[i]) {
					t.Fatalf("%s gave %v, and in SQLite %v", call, got[i], want[i])
				}
			}
			t.Errorf("%s gave %d rows, and in SQLite %d", call, len(got), len(want))
		}
	}
}

// The pattern has the same hash in package bytes as every part of the text, so bytes.Index would
// compare four terabytes.
func TestSearchIsLinear(t *testing.T) {
	views.LowerLimits(t, firn.SQLTimeMax, 1<<30)
	const pattern = `substr(x, 2000000) || 'vjzopgimmm'`
	start(t).want(large+`SELECT instr(x, `+pattern+`), replace(x, `+pattern+`, '') = x FROM big`, `[[0,1]]`)
}

// A connection serves many queries, and the functions must keep nothing from the one before.
func TestFunctionsFailEachQueryByItself(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, text := range []string{"soon", "later"} {
		n.wantAnswer(firn.SQLQuery{SQL: `SELECT date(?)`, Args: []any{text}}, map[string]string{"error": text})
	}
	n.refuses(`SELECT date(now(), '-1 week')`, firn.ErrInvalid, "'-7 days'")
	n.want(`SELECT value FROM json_each('["Zoe", "Öl"]') ORDER BY value COLLATE unicode`, `[["Öl"],["Zoe"]]`)
}

func TestLikeAndAvgAreReplacedWhereNeeded(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, pattern := range []string{"%L%", "öl%", "%iz"} { // the first gets SQLite's
		n.want(`SELECT x LIKE ?1, x NOT /**/ LIKE(?1), like(?1, x), NOT x LIKE ?1 ESCAPE '\' = 0 FROM (SELECT 'Öl İz' AS x)`, `[[1,0,1,1]]`, pattern)
	}
	n.want(`SELECT 'Ö%'LIKE'ö!%'ESCAPE'!', 'Ö' LIKE '%' || 'ö', NULL NOT LIKE 'ö', 'Ö' GLOB 'ö', 1 + 0.5 LIKE 0.5 + 1`, `[[1,1,null,0,1]]`)
	n.want(`SELECT "avg(value)" FROM (SELECT avg(value) FROM json_each('[0.1, 0.2]'))`, `[[0.15]]`)
	n.want(`SELECT avg(value) OVER () * 2 FROM json_each('[0.1, "0.2"]')`, `[[0.3],[0.3]]`)
	n.refuses(`SELECT 1 WHERE avg(0.5)`, firn.ErrInvalid, " avg()")
}
