//go:build integration && !postgres

package projection_test

import (
	"errors"
	"path/filepath"
	"testing"
)

// database returns where a new, empty database is. With the build tag postgres
// it is another one, see postgres_test.go; the tests are the same.
func database(t *testing.T) (dsn string) {
	dsn = "file:" + filepath.Join(t.TempDir(), "model.db") + "?_pragma=busy_timeout(60000)&_pragma=journal_mode(WAL)&_pragma=synchronous(NORMAL)"
	// While one connection switches a new file to WAL, others get SQLITE_BUSY despite their
	// timeout. That sync can outlast the few milliseconds for which the tests' runners retry.
	db := connect(t, dsn)
	if err := errors.Join(db.PingContext(t.Context()), db.Close()); err != nil {
		t.Fatal(err)
	}
	return dsn
}
