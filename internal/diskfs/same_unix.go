//go:build unix

package diskfs

import (
	"io/fs"
	"syscall"
)

// sameFile is os.SameFile for any file system. One in memory does not tell files apart.
func sameFile(a, b fs.FileInfo) bool {
	x, known := a.Sys().(*syscall.Stat_t)
	y, too := b.Sys().(*syscall.Stat_t)
	return !known || !too || x.Dev == y.Dev && x.Ino == y.Ino
}

// fileNumbers returns zeros if it cannot tell.
func fileNumbers(path string) (device, inode uint64) {
	var s syscall.Stat_t
	if syscall.Stat(path, &s) != nil {
		return 0, 0
	}
	return uint64(s.Dev), s.Ino //nolint:unconvert // its type differs between systems
}
