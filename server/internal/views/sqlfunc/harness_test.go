//go:build integration

package sqlfunc

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"
)

const seed = 1

// database is SQLite with or without this package.
type database struct {
	*sqlite3.Conn
	t         testing.TB
	statement Statement
}

func builtin(t testing.TB) *database {
	c, err := sqlite3.Open(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.CreateCollation(Instant, CompareInstants); err != nil {
		t.Fatal(err)
	}
	return &database{Conn: c, t: t}
}

func replaced(t testing.TB) *database {
	db := builtin(t)
	if err := Register(db.Conn, func() *Statement { return &db.statement }); err != nil {
		t.Fatal(err)
	}
	// In a node, package sqlrewrite puts these in.
	err := errors.Join(
		db.CreateFunction("like", -1, 0, func(ctx sqlite3.Context, args ...sqlite3.Value) {
			likeCall(&db.statement, ctx, args)
			db.statement.report(ctx)
		}),
		db.CreateWindowFunction("avg", 1, 0, func() sqlite3.AggregateFunction { return &average{sum{calculator: calculator{&db.statement, Real}}} }),
	)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

// eval returns the values of a SELECT, which is given without that word, or else its error.
func (db *database) eval(sql string) string {
	db.statement = Statement{}
	stmt, _, err := db.Prepare("SELECT " + sql)
	if err != nil {
		return err.Error()
	}
	defer stmt.Close()
	var values []string
	for stmt.Step() {
		for i := range stmt.ColumnCount() {
			values = append(values, literal(stmt.ColumnValue(i)))
		}
	}
	if err := stmt.Err(); err != nil {
		return err.Error()
	}
	return strings.Join(values, " ")
}

func literal(v sqlite3.Value) string {
	if n, _ := numberIn(v); n.typ == longType {
		return n.String()
	}
	switch v.Type() {
	case sqlite3.NULL:
		return "NULL"
	case sqlite3.INTEGER:
		return v.Text()
	case sqlite3.FLOAT:
		return realLiteral(v.Float())
	}
	return "'" + v.Text() + "'"
}

func realLiteral(f float64) string { return WithPlaces(fmt.Sprint(number{float: f + 0}), 1) }

func (db *database) want(sql, values string) {
	db.t.Helper()
	if got := db.eval(sql); got != values {
		db.t.Errorf("%.300s\n got %.300s\nwant %.300s", sql, got, values)
	}
}

func (db *database) refuses(sql, message string) {
	db.t.Helper()
	if got := db.eval(sql); !strings.HasPrefix(got, "sqlite3: ") || !strings.Contains(got, message) {
		db.t.Errorf("%s\n got %s\nwant an error with %s", sql, got, message)
	}
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }
