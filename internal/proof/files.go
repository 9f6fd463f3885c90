package proof

import (
	"bytes"
	"io"

	"github.com/firndb/firn/internal/diskfs"
)

// The files of a directory, besides the tiles.
const (
	checkpointFile = "checkpoint"
	publicKeyFile  = "key.pub"

	privateDir     = "private"
	privateKeyFile = "private/key"
	saltsFile      = "private/salts"
	stateFile      = "private/state"
	lockFile       = "private/lock"
	forgettingFile = "private/forgetting"
	temporaryFile  = "private/temporary"
)

// file returns the path of a file in the directory.
func (d Directory) file(name string) string { return d.FS.PathJoin(d.Path, name) }

func (d Directory) readFile(name string) ([]byte, error) {
	f, err := d.FS.Open(d.file(name))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	all := bytes.NewBuffer(make([]byte, 0, 32<<10)) // most tiles fit
	_, err = all.ReadFrom(io.LimitReader(f, fileBytesMax))
	return all.Bytes(), err
}

// fileBytesMax is above the size of the largest bundle of entries.
const fileBytesMax = tileWidth << 17

// writeFile writes and syncs a file, but not its name. A vfs.File may change data.
func (d Directory) writeFile(name string, data []byte) error {
	return diskfs.Write(d.FS, d.file(name), data)
}

// replaceFile changes a file atomically and durably. The caller has the lock.
func (d Directory) replaceFile(name string, data []byte) error {
	if err := d.writeFile(temporaryFile, data); err != nil {
		return err
	}
	if err := d.FS.Rename(d.file(temporaryFile), d.file(name)); err != nil {
		return err
	}
	return diskfs.SyncDir(d.FS, d.FS.PathDir(d.file(name)))
}
