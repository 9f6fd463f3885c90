//go:build integration

package query

import (
	"context"
	"errors"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// A query whose time ends just after it was compiled is not blamed for a second statement.
func TestInterruptIsNoSecondStatement(t *testing.T) {
	conn, err := sqlite3.Open(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	ended, end := context.WithCancel(t.Context())
	end()
	conn.SetInterrupt(ended)
	r := run{SQLQuery: &firn.SQLQuery{SQL: "SELECT 1"}}
	if err := r.checkTail(conn, ""); !errors.Is(err, sqlite3.INTERRUPT) {
		t.Errorf("got %v; want the interruption", err)
	}
	if err := conn.Close(); err != nil {
		t.Error(err)
	}
}
