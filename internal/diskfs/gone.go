package diskfs

import (
	"errors"
	"io/fs"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Gone reports whether a path no longer leads to the file that it once led to, because that
// file or a directory above it was deleted, moved or replaced. The file must still be open, or
// its number could be used again. If was is nil, any file counts. err is set if it cannot tell.
func Gone(on vfs.FS, path string, was fs.FileInfo) (gone bool, err error) {
	now, err := on.Stat(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return true, nil
	}
	return err == nil && was != nil && !sameFile(was, now), err
}
