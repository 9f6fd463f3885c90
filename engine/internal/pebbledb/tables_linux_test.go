//go:build integration

package pebbledb

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// A table that the kernel has in memory is read from the disk all the same: Linux
// counts what a process makes the disk read.
func TestTableIsReadFromDisk(t *testing.T) {
	dir, err := os.MkdirTemp("/var/tmp", "firn-scrub") // /tmp may be memory
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	path, size := writeTable(t, dir)
	if _, err := os.ReadFile(path); err != nil { // it is in the page cache, if it was not
		t.Fatal(err)
	}
	before := diskReads(t)
	if err := CheckTable(vfs.Default, dir, vfs.Default.PathBase(path), func(int) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if read := diskReads(t) - before; read < size && !inMemory(t, dir) {
		t.Errorf("%d bytes came from the disk, of a table of %d", read, size)
	}
}

func writeTable(t *testing.T, dir string) (path string, size int64) {
	t.Helper()
	path = dir + "/000001.sst"
	file, err := vfs.Default.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	w := sstable.NewWriter(objstorageprovider.NewFileWritable(file), sstable.WriterOptions{Comparer: comparer, TableFormat: sstable.TableFormatPebblev4})
	for i := range 20_000 {
		if err := w.Set(fmt.Appendf(nil, "%08d", i), fmt.Appendf(nil, "%x", uint64(i)*0x9e3779b97f4a7c15)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil { // syncs it
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return path, info.Size()
}

// diskReads returns how many bytes this process has had read from disks.
func diskReads(t *testing.T) (n int64) {
	t.Helper()
	b, err := os.ReadFile("/proc/self/io")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(b), "\nread_bytes: ")
	if _, err := fmt.Sscan(after, &n); err != nil {
		t.Fatal(err)
	}
	return n
}

// inMemory reports whether a directory has no disk below it.
func inMemory(t *testing.T, dir string) bool {
	t.Helper()
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		t.Fatal(err)
	}
	return fs.Type == unix.TMPFS_MAGIC || fs.Type == unix.RAMFS_MAGIC
}
