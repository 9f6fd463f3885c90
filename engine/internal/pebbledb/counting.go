package pebbledb

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// CountWrites returns a file system that counts the successful writes to the files that it
// creates.
func CountWrites(fs vfs.FS, count *atomic.Uint64) vfs.FS { return countingFS{fs, count} }

type countingFS struct {
	vfs.FS
	count *atomic.Uint64
}

func (c countingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := c.FS.Create(name, category)
	if err != nil {
		return nil, err
	}
	return countingFile{f, c.count}, nil
}

func (c countingFS) Unwrap() vfs.FS { return c.FS }

type countingFile struct {
	vfs.File
	count *atomic.Uint64
}

func (f countingFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	if err == nil {
		f.count.Add(1)
	}
	return n, err
}
