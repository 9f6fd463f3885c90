// Package diskfs has the file operations that everything durable needs: creating and
// syncing directories, and syncing a file's data.
package diskfs

import (
	"errors"
	"os"
	"slices"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/syserr"
)

// SyncDir makes durable which files a directory holds.
func SyncDir(fs vfs.FS, name string) error {
	dir, err := fs.OpenDir(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// MakeDir makes a directory and those above it that do not exist, durably: a
// file that is synced in a directory whose own name is not goes with it when the
// power fails.
func MakeDir(fs vfs.FS, name string) error {
	var missing []string
	for at := name; ; at = fs.PathDir(at) {
		_, err := fs.Stat(at)
		if err == nil || fs.PathDir(at) == at {
			break
		}
		if !errors.Is(err, os.ErrNotExist) {
			return err // it may not be there
		}
		missing = append(missing, at)
	}
	if len(missing) == 0 {
		return fs.MkdirAll(name, 0o755) // which says what is wrong with it
	}
	for _, dir := range slices.Backward(missing) {
		if err := fs.MkdirAll(dir, 0o755); err != nil {
			return err
		}
		if err := SyncDir(fs, fs.PathDir(dir)); err != nil {
			return err
		}
	}
	return nil
}

// Refused tells the errors with which a store does not open because of the
// machine (no space, no right to read, too many files) from damage: a file that
// is missing or unreadable or has another length, options that nobody has
// written so.
func Refused(err error) bool {
	number, isSystem := errors.AsType[syscall.Errno](err)
	isDamage := syserr.Is(number, syserr.Unreadable) || errors.Is(number, os.ErrNotExist)
	return isSystem && !isDamage || errors.Is(err, os.ErrPermission)
}

// IsHeld reports whether the error of a Lock means that this or another process has the lock.
func IsHeld(err error) bool {
	_, cannotOpen := errors.AsType[*os.PathError](err)
	return !cannotOpen && syserr.Is(err, syserr.Locked) || err.Error() == "lock held by current process" // Pebble gives it no type
}
