//go:build integration

package pebbledb

import (
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// A sync that a signal interrupts is repeated until it is done.
func TestInterruptedSyncs(t *testing.T) {
	calls := map[errorfs.OpKind]int{}
	fs := safeFS{FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if calls[op.Kind]++; calls[op.Kind] <= 3 && (op.Kind == errorfs.OpFileSyncData || op.Kind == errorfs.OpFileSyncTo) {
			return syscall.EINTR
		}
		return nil
	}))}
	f, err := fs.Create("1.sst", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.SyncData(); err != nil || calls[errorfs.OpFileSyncData] != 4 {
		t.Errorf("SyncData: %v after %d calls", err, calls[errorfs.OpFileSyncData])
	}
	if _, err := f.SyncTo(1); err != nil || calls[errorfs.OpFileSyncTo] != 4 {
		t.Errorf("SyncTo: %v after %d calls", err, calls[errorfs.OpFileSyncTo])
	}
}
