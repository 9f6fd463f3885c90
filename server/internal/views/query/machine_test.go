//go:build integration

package query

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/schema"
)

// What SQLite has called may give its memory to the vDSO, libc or the kernel, from which Go cannot
// unwind. So the call must run to its end, and SQLite must not take another step.
func TestHaltLetsACallOutOfSQLiteEnd(t *testing.T) {
	db, err := sqlite3.Open(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	m, err := machineOf(db)
	if err != nil {
		t.Fatal(err)
	}
	defer m.discard()
	calls := 0
	err = db.CreateFunction("halt", 1, 0, func(_ sqlite3.Context, args ...sqlite3.Value) {
		memory := args[0].RawBlob()
		m.halt()
		rand.Read(memory)
		if err := os.WriteFile(filepath.Join(t.TempDir(), "copy"), memory, 0o600); err != nil {
			t.Error(err)
		}
		calls++
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = m.run(t.Context(), func() error { return db.Exec(`SELECT halt(zeroblob(64)), halt(zeroblob(64))`) })
	if calls != 1 || !errors.Is(err, schema.ErrPanicked) {
		t.Errorf("%d calls have ended, and the statement with %v; want 1, and a panic", calls, err)
	}
}

// SQLite's own limits refuse the statements that are known to need all of its stack, so this one gets less.
func TestStackOverflowIsRecognised(t *testing.T) {
	db, err := sqlite3.Open(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	m, err := machineOf(db)
	if err != nil {
		t.Fatal(err)
	}
	defer m.discard()
	top := m.env.X__stack_pointer()
	if *top != stackBytes {
		t.Errorf("the stack has %d bytes, and messages say %d", *top, stackBytes)
	}
	*top = 32 << 10
	_, err = m.run(t.Context(), func() error { return db.Exec(`SELECT json_set('{}', '$` + strings.Repeat(".a", 900) + `', 1)`) })
	if !errors.Is(err, errStack) {
		t.Errorf("got %v", err)
	}
}
