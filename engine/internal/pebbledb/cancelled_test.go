//go:build integration

package pebbledb

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn/engine/internal/keys"
)

// Mending a layer cancels a flush that has keys on both sides of it. The store must
// continue, and the keys must reach the disk.
func TestFlushCancelledByExcise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		excised, failure := make(chan struct{}), silentFailure()
		fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpCreate && IsTable(op.Path) {
				<-excised
			}
			return nil
		}))
		db, err := Open(fs, "d", 0, false, failure, Hooks{})
		must(err)
		layer := func(n uint32) []byte { return keys.AppendLayerKey(nil, keys.PrefixEvent, n) }
		written := [][]byte{keys.AppendEventKey(nil, 0, "s", 0), keys.Meta(keys.MetaApplied)}
		for _, key := range written {
			must(db.Set(key, []byte("value")))
		}
		flushed, err := db.AsyncFlush()
		must(err)
		synctest.Wait()
		must(db.Excise(t.Context(), KeyRange{Start: layer(1), End: layer(2)}))
		close(excised)
		<-flushed
		must(errors.Join(db.Close(), failure.Err()))

		db, err = Open(fs, "d", 0, false, failure, Hooks{})
		must(err)
		defer db.Close()
		for _, key := range written {
			if value, err := Get(db, key); string(value) != "value" {
				t.Errorf("the key %q has %q, %v", key, value, err)
			}
		}
	})
}
