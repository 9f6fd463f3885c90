//go:build integration

package views_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// A statement with a comment of its own is compiled anew, and a key in parentheses stays a literal.
func TestCachedStatementsAnswerAsNewOnes(t *testing.T) {
	t.Parallel()
	const seed = 1
	random := rand.New(rand.NewPCG(seed, 0))
	n := startSales(t)
	head := n.append("sale-o'hara", `Sold {"total":1}`)
	callers := []firn.Views{n.views, n.dialAs("clerk", "sale-"), n.dialAs("other", "sale-1")}
	keys := []string{"sale-1", "sale-2", "sale-o'hara", "", "7", "2026-01-01", "sales", "[1]"}
	arguments := []any{"ann", "a%", "Ä%", 2, 1.5, nil, true, "2026-01-01", "20"}
	statements := []string{
		`SELECT * FROM sales WHERE <_key = KEY>`,
		`SELECT total / 3, weight * total, now() FROM sales s WHERE <s._key = KEY> AND pieces > 0;`,
		`SELECT buyer, count(*) FROM sales WHERE <_key = KEY>`,
		`SELECT 1 FROM sales WHERE <_key = KEY> AND missing`,
		`SELECT 1 FROM sales WHERE <_key = KEY> AND buyer > 5`,
		`SELECT 1 FROM sales WHERE <_key = KEY> AND total > ?`,
		`SELECT (SELECT total FROM sales WHERE _key = KEY)`,
		`SELECT * FROM (SELECT sold AS _key FROM sales) WHERE <_key = KEY>`,
		`SELECT * FROM (SELECT pieces AS _key FROM sales) WHERE <_key = KEY>`,
		`SELECT total, _from, _until FROM sales_history WHERE <_key = KEY> ORDER BY _from`,
		`SELECT sum(total) FROM sales WHERE buyer LIKE ?`,
		`SELECT _key FROM sales WHERE sold > ? ORDER BY buyer, _key`,
		`SELECT count(*), 'sales' FROM events`,
		`SELECT type, count(*) FROM events GROUP BY 1`,
	}
	for i := range 900 {
		switch {
		case i%300 == 150:
			n.define(strings.Replace(salesView, "total: decimal", fmt.Sprintf("c%d: text, total: decimal(%d)", i, 2+i/300), 1))
		case random.IntN(40) == 0:
			n.pass(time.Second)
			head = n.append("sale-2", fmt.Sprintf(`Sold {"pieces":%d}`, i))
			n.want(`SELECT pieces FROM sales WHERE _key = 'sale-2'`, fmt.Sprintf("[[%d]]", i))
		}
		key := "'" + strings.ReplaceAll(keys[random.IntN(len(keys))], "'", "''") + "'"
		sql, caller := statements[(i/20+random.IntN(2))%len(statements)], callers[0]
		var q firn.SQLQuery
		if strings.Contains(sql, "?") && random.IntN(10) > 0 {
			q.Args = []any{arguments[random.IntN(len(arguments))]}
		}
		if random.IntN(12) == 0 {
			q.At = firn.PositionPoint(1 + firn.Position(random.IntN(int(head))))
		}
		if random.IntN(5) == 0 {
			caller = callers[1+random.IntN(2)]
		}
		ask := func(open, shut, comment string) string {
			q.SQL = strings.NewReplacer("<", open, "KEY>", key+shut, "KEY", key).Replace(sql)
			q.SQL = comment + "\n" + q.SQL
			result, err := caller.SQL(t.Context(), q)
			result.Position, result.Elapsed = 0, 0 // the audit stream moves the position
			return fmt.Sprint(result, err)
		}
		if got, want := ask(" ", " ", ""), ask("(", ")", fmt.Sprint("-- ", i)); got != want {
			t.Fatalf("seed %d: %+v\n got %s\nwant %s", seed, q, got, want)
		}
	}
	n.wantNoReader()
}

// A connection remembers the types of a statement's columns, also if the view had no rows yet.
func TestStatementThatWasAskedBeforeTheBuildHasItsTypes(t *testing.T) {
	t.Parallel()
	n := startSales(t)
	n.free.Store(roomToServe)
	must(n.store.Define(t.Context(), firn.ViewDefinition, "later", []byte(strings.Replace(salesView, "sales", "later", 1)), firn.Any))
	n.wantUnbuilt("later")
	const sql = `SELECT paid, items, (SELECT paid FROM later WHERE pieces = 1) FROM later WHERE pieces = 1`
	n.refuses(sql, firn.ErrUnavailable, "has no rows on this node")
	n.refuses(`SELECT count(*) FROM later_history`, firn.ErrUnavailable, "has no rows on this node")
	n.free.Store(1 << 40)
	n.awaitBuilds()
	n.want(sql, `[[true,[1],true]]`)
}
