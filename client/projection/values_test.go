//go:build integration

package projection_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

func TestValuesArriveWhole(t *testing.T) {
	const total = "12345678901234567890.1234567890"
	const data = `{"total": ` + total + `}`
	occurred := time.Date(1850, 3, 1, 12, 0, 0, 123456000, time.UTC)
	s, db, id := firn.Memory(), connect(t, database(t)), firn.NewID()
	draft := firn.Draft{ID: id, Type: "Billed", Data: []byte(data), Occurred: occurred}
	if _, err := s.Append(t.Context(), firn.To("bill-1", firn.Any, draft)); err != nil {
		t.Fatal(err)
	}
	columns := "id TEXT, total TEXT, at TIMESTAMP, data TEXT"
	if driverName == "pgx" {
		columns = "id UUID, total NUMERIC, at TIMESTAMPTZ, data JSONB"
	}
	p := projection.Projection{
		Name: "bills", Query: everything, Tables: []string{"bills"},
		Setup: func(ctx context.Context, tx *projection.Tx) error {
			_, err := tx.ExecContext(ctx, `CREATE TABLE {bills} (position BIGINT, `+columns+`)`)
			return err
		},
		Otherwise: func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
			var bill struct{ Total json.Number }
			if err := json.Unmarshal(e.Data, &bill); err != nil {
				return err
			}
			_, err := tx.ExecContext(ctx, `INSERT INTO {bills} VALUES ($1, $2, $3, $4, $5)`,
				e.Position, e.ID.String(), bill.Total, e.Occurred, string(e.Data))
			return err
		},
	}
	if err := runner(t, db, s, p, quick).Rebuild(t.Context()); err != nil {
		t.Fatal(err)
	}
	var got [4]string
	var at time.Time
	if err := db.QueryRow(`SELECT * FROM bills`).Scan(&got[0], &got[1], &got[2], &at, &got[3]); err != nil {
		t.Fatal(err)
	}
	if want := [4]string{"1", id.String(), total, data}; got != want || !at.Equal(occurred) {
		t.Errorf("the row has %q and %v, want %q and %v", got, at, want, occurred)
	}
}

// codeless is the tests' driver, except that its errors have only a text.
type codeless struct {
	underlying driver.Driver
	dsn        string
}

func (c codeless) Driver() driver.Driver { return c.underlying }

func (c codeless) Connect(context.Context) (driver.Conn, error) {
	conn, err := c.underlying.Open(c.dsn)
	return codelessConn{conn}, err
}

type codelessConn struct{ driver.Conn }

func (c codelessConn) Prepare(query string) (driver.Stmt, error) {
	stmt, err := c.Conn.Prepare(query)
	if err != nil {
		return nil, errors.New(err.Error())
	}
	return stmt, nil
}

func TestDriverWithoutErrorCodes(t *testing.T) {
	dsn := database(t)
	db := sql.OpenDB(codeless{connect(t, dsn).Driver(), dsn})
	t.Cleanup(func() { db.Close() })
	err := runner(t, db, firn.Memory(), counting(everything), quick).Rebuild(t.Context())
	if err == nil || !strings.Contains(err.Error(), "cannot read the code") {
		t.Errorf("the runner returned %v", err)
	}
}
