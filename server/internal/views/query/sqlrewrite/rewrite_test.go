//go:build integration

package sqlrewrite

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

const schema = `CREATE TABLE a (n INTEGER, d BLOB, t TEXT COLLATE instant, s TEXT, j TEXT);
	CREATE TABLE b (u TEXT COLLATE instant, m INTEGER); CREATE TABLE one (o TEXT)`

func testTable(name string) *Table {
	return map[string]*Table{
		"a":   {Columns: []Column{{"n", "integer", 0, true}, {"d", "decimal", 2, true}, {"t", "time", 0, true}, {"s", "text", 0, true}, {"j", "json", 0, true}}, Indexes: [][]string{{"s"}}},
		"b":   {Columns: []Column{{"u", "time", 0, true}, {"m", "integer", 0, true}}},
		"one": {Columns: []Column{{"o", "text", 0, true}}},
	}[name]
}

// oracle asks SQLite how it understands a statement.
type oracle struct {
	*sqlite3.Conn
	asked map[string]bool // of the authorizer
}

func newOracle(t testing.TB) *oracle {
	conn, err := sqlite3.Open(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	o := &oracle{Conn: conn}
	err = errors.Join(
		conn.CreateCollation(sqlfunc.Instant, sqlfunc.CompareInstants),
		sqlfunc.Register(conn, func() *sqlfunc.Statement { return &sqlfunc.Statement{} }),
		conn.Exec(schema),
		conn.SetAuthorizer(o.authorize),
	)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func (o *oracle) authorize(action sqlite3.AuthorizerActionCode, table, column, _, _ string) sqlite3.AuthorizerReturnCode {
	switch {
	case action == sqlite3.AUTH_SELECT:
	case action == sqlite3.AUTH_FUNCTION && sqlfunc.Allowed(column):
	case action == sqlite3.AUTH_READ && column == "": // the optimizer asks this about a table of which it needs no column
	default:
		o.asked[fmt.Sprint(action, " ", table, ".", column)] = true
	}
	return sqlite3.AUTH_OK
}

// outline returns what rewriting must keep: the names of columns, the parameters, and what is read.
func (o *oracle) outline(sql string) (string, error) {
	o.asked = map[string]bool{}
	stmt, _, err := o.Prepare(sql)
	if err != nil {
		return "", err
	}
	defer stmt.Close()
	var names []string
	for i := range stmt.ColumnCount() {
		names = append(names, stmt.ColumnName(i))
	}
	return fmt.Sprintf("%q, %d parameters, reads %q", names, stmt.BindCount(), slices.Sorted(maps.Keys(o.asked))), nil
}

// program returns the bytecode of a statement.
func (o *oracle) program(t *testing.T, sql string) (steps []string) {
	stmt, _, err := o.Prepare("EXPLAIN " + sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	defer stmt.Close()
	for stmt.Step() {
		if strings.Contains(stmt.ColumnText(5), "; ") { // a message, which quotes the statement
			continue
		}
		steps = append(steps, fmt.Sprint(stmt.ColumnText(1), stmt.ColumnInt(2), stmt.ColumnInt(3), stmt.ColumnInt(4), stmt.ColumnText(5)))
	}
	return steps
}

// parenthesized puts each expression of the tree in parentheses, which SQLite drops.
func parenthesized(t *testing.T, sql string) string {
	stmt, _, err := parse(sql)
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	var f findings
	ast.Walk(stmt, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.Ident, *ast.Star:
		case ast.Expr:
			f.wrap(n, call(""))
		}
		return true
	})
	return splice(sql, f.edits)
}

// unparsed matches the one known form that the parser refuses.
var unparsed = regexp.MustCompile(`(?s)LIKE.*NOT.*NOT NULL.*ESCAPE`)

// check reports whether the statement was valid, and changed.
func (o *oracle) check(t *testing.T, q *firn.SQLQuery) bool {
	result, failure := Rewrite(q, testTable)
	want, err := o.outline(q.SQL)
	if err != nil {
		return false
	}
	if failure != nil && unparsed.MatchString(q.SQL) {
		return false
	}
	explicit := parenthesized(t, q.SQL)
	if !slices.Equal(o.program(t, q.SQL), o.program(t, explicit)) {
		t.Fatalf("SQLite does not read\n%s\nas\n%s", q.SQL, explicit)
	}
	if _, refused := errors.AsType[*Refusal](failure); refused {
		return false
	} else if failure != nil {
		t.Fatalf("%s: %v", q.SQL, failure)
	}
	if got, err := o.outline(result.SQL); got != want {
		t.Fatalf("%s\nbecame %s\n got %s, %v\nwant %s", q.SQL, result.SQL, got, err, want)
	}
	// Edits inside parentheses cannot regroup anything, so they must give the same program.
	safe, err := Rewrite(&firn.SQLQuery{SQL: explicit, Args: q.Args}, testTable)
	if err != nil {
		t.Fatalf("%s: %v", explicit, err)
	}
	if !slices.Equal(o.program(t, result.SQL), o.program(t, safe.SQL)) {
		t.Fatalf("%s\nbecame %s\nand not %s", q.SQL, result.SQL, safe.SQL)
	}
	return result.SQL != q.SQL
}

func randomQuery(seed uint64) *firn.SQLQuery {
	random := rand.New(rand.NewPCG(seed, 0))
	q := &firn.SQLQuery{SQL: generate(random, "{t}", 2+random.IntN(3))}
	args := []any{nil, 1, true, json.Number("1.10"), "2.5", "2026-03-01T10:00:00Z"}
	for range strings.Count(q.SQL, "?") {
		q.Args = append(q.Args, args[random.IntN(len(args))])
	}
	return q
}

func TestRewritingKeepsGroupingAndReads(t *testing.T) {
	const statements = 1000
	o, changed := newOracle(t), 0
	o.check(t, &firn.SQLQuery{SQL: "SELECT s AND 'a' ISNULL, j AND -1 IS NULL FROM a"}) // which reads no column
	o.check(t, &firn.SQLQuery{SQL: "WITH c(x) AS (SELECT d / 2 FROM a UNION SELECT x->'a' FROM c) SELECT x FROM c"})
	for seed := range uint64(statements) {
		if o.check(t, randomQuery(seed)) {
			changed++
		}
	}
	if changed < statements/3 {
		t.Errorf("only %d statements were rewritten", changed)
	}
}

func FuzzRewrite(f *testing.F) {
	o := newOracle(f)
	f.Add([]byte("seed"))
	f.Fuzz(func(t *testing.T, seed []byte) { o.check(t, randomQuery(uint64(crc32.ChecksumIEEE(seed)))) })
}

func TestWorkIsBounded(t *testing.T) {
	chain := func(step string) string {
		sql := "WITH t0(x) AS (SELECT 0.1)"
		for i := range 100 {
			sql += fmt.Sprintf(", t%d AS (%s)", i+1, strings.ReplaceAll(step, "$", fmt.Sprint("t", i)))
		}
		return sql + " SELECT * FROM t100"
	}
	recursive := "SELECT 1"
	for range 50 {
		recursive = "WITH c(x) AS (SELECT 1 UNION SELECT x + 0.1 FROM c WHERE (" + recursive + ")) SELECT x FROM c"
	}
	for sql, understood := range map[string]bool{
		chain("SELECT p.x + q.x AS x FROM $ p, $ q"): true,
		chain("SELECT *, * FROM $"):                  false,
		recursive:                                    false,
		"SELECT 1" + strings.Repeat("+1", 30_000):    false,
	} {
		if _, err := Rewrite(&firn.SQLQuery{SQL: sql}, testTable); (err == nil) != understood {
			t.Errorf("%.80s gave %v", sql, err)
		}
	}
}
