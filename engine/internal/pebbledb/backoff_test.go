//go:build integration

package pebbledb

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A compaction that meets damage is repeated once after each pause, and the store can be
// used meanwhile. When the damage is gone, compactions continue by themselves.
func TestCompactionsPauseAndResume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		fs, closing := vfs.NewMem(), make(chan struct{})
		db, err := Open(fs, "d", 0, false, NewFailure(slog.New(slog.DiscardHandler), func(error) {}, func(error) {}, closing), Hooks{})
		must(err)
		defer db.Close()
		defer close(closing)
		addTable := func() {
			must(db.Set([]byte("a"), []byte("value")))
			must(db.Flush())
			synctest.Wait()
		}
		addTable()
		tables, err := db.Tables(TableQuery{})
		must(err)
		flipBit := func() {
			f, err := fs.OpenReadWrite("d/"+FileNames(tables)[0], vfs.WriteCategoryUnspecified)
			must(err)
			var b [1]byte
			_, err = f.ReadAt(b[:], 5)
			must(err)
			_, err = f.WriteAt([]byte{b[0] ^ 1}, 5)
			must(errors.Join(err, f.Close()))
		}
		flipBit()
		start := time.Now()
		for range 10 {
			addTable()
		}
		if waited := time.Since(start); waited >= damagePause {
			t.Errorf("writing waited for %s", waited)
		}
		time.Sleep(2*damagePause + time.Second)
		if n := db.(*database).DB.Metrics().Compact.FailedCount; n != 3 {
			t.Errorf("%d attempts around two pauses, want 3", n)
		}
		flipBit()
		time.Sleep(damagePause)
		if n := db.(*database).DB.Metrics().Levels[0].TablesCount; n != 0 {
			t.Errorf("%d tables are still in level 0", n)
		}
	})
}
