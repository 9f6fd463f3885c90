package server

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/owner"
)

// ownEntries are the entries of a data directory that Firn creates and later opens.
var ownEntries = []string{
	identityFile, identityCopy, restoredFile, lockFile, ballastFile, damageFile, joiningFile, recoveringFile, lastBackupFile, locationFile, bucketFile,
	engineDir, raftDir, draftLogDir, newLogDir, outboxDir, viewsDir, uniqueDir,
}

// dirLock is the lock of a data directory. Whoever changes the directory holds it, so that is where
// root's new files are given to the node's user.
type dirLock struct {
	io.Closer
	dir   string
	owner owner.Owner
}

// hold locks the directory. If another process has locked it, the error ends
// with advice.
func (d *dataDir) hold(advice string) (*dirLock, error) {
	l := &dirLock{dir: d.path}
	if d.isOnRealDisk() {
		if err := owner.CheckAccess(d.path, ownEntries, isChangedInPlace); err != nil {
			return nil, firn.Errorf(firn.ErrUnavailable, "%v", err)
		}
		l.owner = owner.Of(d.sub(identityFile), d.sub(identityCopy), d.sub(restoredFile))
	}
	var err error
	l.Closer, err = d.fs.Lock(d.sub(lockFile))
	if errors.Is(err, os.ErrPermission) && !diskfs.IsHeld(err) {
		return nil, firn.Errorf(firn.ErrUnavailable, "%v", owner.Denied(d.path, d.path))
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "the data directory %s is in use by another process (%v); %s", d.path, err, advice)
	}
	return l, nil
}

func (d *dataDir) isOnRealDisk() bool { return vfs.Root(d.fs) == vfs.Default }

func isChangedInPlace(path string) bool {
	return filepath.Base(path) == lockFile || filepath.Base(filepath.Dir(path)) == raftDir
}

func (l *dirLock) giveToOwner() error { return l.owner.Give(l.dir, ownEntries...) }

func (l *dirLock) Close() error { return errors.Join(l.giveToOwner(), l.Closer.Close()) }
