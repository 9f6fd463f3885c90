//go:build integration && !postgres

package projection_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// mattn is the tests' driver with the ways of github.com/mattn/go-sqlite3
// v1.14.55, which needs C: $2 is a name, and the first argument goes to the name
// that comes first; the code of an error is a field.
type mattn struct {
	underlying driver.Driver
	dsn        string
}

func (m mattn) Driver() driver.Driver { return m.underlying }

func (m mattn) Connect(context.Context) (driver.Conn, error) {
	conn, err := m.underlying.Open(m.dsn)
	return mattnConn{conn}, err
}

type mattnConn struct{ driver.Conn }

func (c mattnConn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	return c.Conn.(driver.ConnBeginTx).BeginTx(ctx, o)
}

func (c mattnConn) Prepare(query string) (driver.Stmt, error) {
	var names []string
	query = regexp.MustCompile(`\$\d+`).ReplaceAllStringFunc(query, func(name string) string {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		return fmt.Sprint("?", slices.Index(names, name)+1)
	})
	stmt, err := c.Conn.Prepare(query)
	return mattnStmt{stmt}, mattnError(err)
}

type mattnStmt struct{ driver.Stmt }

func (s mattnStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.Stmt.(driver.StmtExecContext).ExecContext(ctx, args)
	return result, mattnError(err)
}

func (s mattnStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.Stmt.(driver.StmtQueryContext).QueryContext(ctx, args)
	return rows, mattnError(err)
}

type sqliteErrNo int

type sqliteError struct {
	Code sqliteErrNo
	text string
}

func (e sqliteError) Error() string { return e.text }

func mattnError(err error) error {
	if code, ok := resultCode(err); ok {
		return sqliteError{sqliteErrNo(code), err.Error()}
	}
	return err
}

// The same statements do the same with both drivers, and a full database is held
// against no event.
func TestBothDriversOfSQLite(t *testing.T) {
	dsn, s := database(t), firn.Memory()
	for _, stream := range []string{"order-1", "order-2"} {
		add(t, s, "Placed", stream)
		add(t, s, "Paid", stream)
	}
	plain := connect(t, dsn)
	db := sql.OpenDB(mattn{plain.Driver(), dsn})
	t.Cleanup(func() { db.Close() })
	db.SetMaxOpenConns(1) // which has the limit
	padding := strings.Repeat(" ", 1<<20)
	do := func(text string) projection.Handler {
		return func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
			_, err := tx.ExecContext(ctx, text, e.Stream, e.Type+padding)
			return err
		}
	}
	p := projection.Projection{
		Name: "orders", Query: everything, Tables: []string{"orders"},
		Setup: func(ctx context.Context, tx *projection.Tx) error {
			_, err := tx.ExecContext(ctx, `CREATE TABLE {orders} (id TEXT PRIMARY KEY, state TEXT NOT NULL)`)
			return err
		},
		On: map[string]projection.Handler{
			"Placed": do(`INSERT INTO {orders} (state, id) VALUES ($2, $1)`),
			"Paid":   do(`UPDATE {orders} SET state = $2 WHERE id = $1`),
		},
	}

	if _, err := db.Exec(`PRAGMA max_page_count = 50`); err != nil {
		t.Fatal(err)
	}
	var blamed *projection.HandlerError
	if err := run(t, runner(t, db, s, p, settingAside(quick))).failure(t); errors.As(err, &blamed) || !strings.Contains(err.Error(), "full") {
		t.Fatalf("with a full database, the runner returned %v", err)
	}
	if _, err := db.Exec(`PRAGMA max_page_count = 1000000`); err != nil {
		t.Fatal(err)
	}
	padding = ""
	if n := passed(t, run(t, runner(t, db, s, p, settingAside(quick))).Runner, 4); n != 0 {
		t.Errorf("%d events are set aside", n)
	}
	if n := number(t, plain, `SELECT COUNT(*) FROM orders WHERE id LIKE 'order-_' AND state = 'Paid'`); n != 2 {
		t.Errorf("%d orders of 2 are paid", n)
	}
}
