package diskfs

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// DraftSuffix ends the name of a file that [Replace] is writing.
const DraftSuffix = ".new"

// Replace writes a file under another name and renames it, so that a crash
// leaves the old content or the new one. It is durable on return.
func Replace(fs vfs.FS, dir, name string, b []byte) error {
	path := fs.PathJoin(dir, name)
	if err := Write(fs, path+DraftSuffix, b); err != nil {
		return err
	}
	if err := fs.Rename(path+DraftSuffix, path); err != nil {
		return err
	}
	return SyncDir(fs, dir)
}

// Write creates a file and syncs its content, but not its directory.
func Write(fs vfs.FS, path string, b []byte) error {
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if _, err := f.Write(b); err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(f.Sync(), f.Close())
}
