//go:build !linux

package bench

import (
	"os"

	"github.com/firndb/firn"
)

// allocate sets the file's length; its blocks come when it is written over.
func allocate(f *os.File, size int64) error { return f.Truncate(size) }

// datasync syncs the file in the way this system offers through package os.
func datasync(f *os.File) error { return f.Sync() }

// InMemory reports whether the directory is known to be on no disk at all.
// Here nothing is known.
func InMemory(string) bool { return false }

// describe names nothing: package runtime says what there is to say.
func describe() (kernel, cpu string) { return "", "" }

func evictFromPageCache(*os.File) error {
	return firn.Errorf(firn.ErrUnsupported, "files can be evicted from the page cache only on Linux")
}

func processUsage(int) Usage { return Usage{} }
