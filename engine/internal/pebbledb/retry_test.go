//go:build integration

package pebbledb

import (
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
)

// A failed store does not keep a core busy in the program that embeds it.
func TestFailedFlushDoesNotSpin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const spinning = 100
		var attempts atomic.Int32
		db, err := Open(vfs.NewMem(), "d", 0, false, silentFailure(), Hooks{BeforeWrite: func() error {
			if attempts.Add(1) >= spinning {
				return nil // or virtual time would never pass
			}
			return syscall.EIO
		}})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		if err := db.Set(keys.Meta(keys.MetaApplied), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := db.AsyncFlush(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if n := attempts.Load(); n == 0 || n >= spinning {
			t.Errorf("%d attempts to flush in a second", n)
		}
	})
}
