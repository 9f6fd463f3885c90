//go:build integration

package pebbledb

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A marker is created or removed only when the earlier changes of its directory are durable.
func TestMarkersFollowADirectorySync(t *testing.T) {
	disk := vfs.NewCrashableMem()
	fs := safeFS{FS: disk}
	create := func(name string) {
		if _, err := fs.Create(name, vfs.WriteCategoryUnspecified); err != nil {
			t.Fatal(err)
		}
	}
	wantDurable := func(name string) {
		if _, err := disk.CrashClone(vfs.CrashCloneCfg{}).Stat(name); err != nil {
			t.Errorf("after a crash: %v", err)
		}
	}
	create("/marker.old")
	create("/MANIFEST-2")
	create("/marker.new")
	wantDurable("/MANIFEST-2")
	if err := fs.Remove("/marker.old"); err != nil {
		t.Fatal(err)
	}
	wantDurable("/marker.new")
}
