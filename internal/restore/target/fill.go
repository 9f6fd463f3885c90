package target

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/owner"
)

// Fill calls build, which durably writes Engine and Marker into a directory, and moves these
// into the target. If build fails, the work directory is emptied, and stays.
func (t *Target) Fill(build func(dir string) error) error {
	lock, err := t.begin()
	if err != nil {
		return err
	}
	if err := errors.Join(t.fillLocked(build), lock.Close()); err != nil || t.exists() {
		return err
	}
	return t.removeSibling()
}

func (t *Target) fillLocked(build func(dir string) error) error {
	if err := t.removeLeftovers(); err != nil {
		return t.errUnusable(err)
	}
	if err := diskfs.MakeDir(diskfs.Private, t.buildDir()); err != nil {
		return t.errUnusable(err)
	}
	if err := build(t.buildDir()); err != nil {
		return errors.Join(err, empty(t.workDir()))
	}
	if err := t.giveToOwner(); err != nil {
		return errors.Join(err, empty(t.workDir()))
	}
	if t.exists() {
		return t.moveUp()
	}
	return t.rename()
}

// giveToOwner gives what a restore by root has created to the owner of the directory that it is in.
func (t *Target) giveToOwner() error {
	created := []string{dirkind.Restoring, lockFile}
	if !t.exists() {
		first, _, _ := strings.Cut(strings.TrimLeft(strings.TrimPrefix(t.sibling(), t.volume), separator), separator)
		created = []string{first}
	}
	return owner.Of(t.volume).Give(t.volume, created...)
}

func (t *Target) lock(dir string) (io.Closer, error) {
	lock, err := diskfs.Private.Lock(filepath.Join(dir, lockFile))
	if err != nil && !diskfs.IsHeld(err) {
		return nil, t.errUnusable(err)
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "another process is restoring to %s, or using it (%v); let it finish first", t.name, err)
	}
	return lock, nil
}

// removeLeftovers removes what an interrupted restore has written. That may hold erased values.
func (t *Target) removeLeftovers() error {
	if t.isHalfMoved() {
		if err := diskfs.Private.RemoveAll(filepath.Join(t.path, Engine)); err != nil {
			return err
		}
		if err := diskfs.SyncDir(diskfs.Private, t.path); err != nil {
			return err
		}
	}
	if t.exists() && isLeftover(t.sibling()) { // from before the target was created
		lock, err := t.lock(t.sibling())
		if err != nil {
			return err
		}
		if err := errors.Join(empty(t.sibling()), lock.Close()); err != nil {
			return err
		}
		if err := t.removeSibling(); err != nil {
			return err
		}
	}
	return empty(t.workDir())
}

// empty removes all but the lock from a work directory.
func empty(workDir string) error {
	for _, name := range []string{Marker, Engine, Before, newTarget} {
		if err := diskfs.Private.RemoveAll(filepath.Join(workDir, name)); err != nil {
			return err
		}
	}
	return nil
}

// removeSibling removes an emptied work directory. Windows allows that only once it is unlocked, so
// another restore may have taken it meanwhile. It then stays for that one.
func (t *Target) removeSibling() error {
	names, _ := diskfs.Private.List(t.sibling())
	for _, name := range names {
		if name == lockFile || dirkind.IsIncidental(name) {
			_ = diskfs.Private.Remove(filepath.Join(t.sibling(), name))
		}
	}
	_ = diskfs.Private.Remove(t.sibling())
	return diskfs.SyncDir(diskfs.Private, filepath.Dir(t.path))
}

// moveUp moves the marker last, so that no node starts on half a store.
func (t *Target) moveUp() error {
	for _, name := range []string{Engine, Marker} {
		if err := diskfs.Private.Rename(filepath.Join(t.workDir(), name), filepath.Join(t.path, name)); err != nil {
			return err
		}
		if err := diskfs.SyncDir(diskfs.Private, t.path); err != nil {
			return err
		}
	}
	_ = diskfs.MakePrivate(diskfs.Private, t.path) // only its owner can, and the entries are private anyway
	return diskfs.Private.RemoveAll(t.workDir())
}

func (t *Target) rename() error {
	if info, err := os.Lstat(t.path); err == nil && info.IsDir() {
		_ = os.Remove(t.path) // it was created meanwhile; unless it is empty, the rename fails too
	}
	if err := diskfs.Private.Rename(t.buildDir(), t.path); err != nil {
		return firn.Errorf(firn.ErrInvalid, "the store is restored in %s, but cannot be moved to %s (%v); rename it yourself", t.buildDir(), t.name, err)
	}
	return diskfs.SyncDir(diskfs.Private, filepath.Dir(t.path))
}
