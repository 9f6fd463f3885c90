package target

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/shell"
)

// NoBackupsError wraps the error of a restore whose location is empty or missing. A script may
// mean to start a new store then.
type NoBackupsError struct{ Err error }

func (e NoBackupsError) Error() string { return e.Err.Error() }
func (e NoBackupsError) Unwrap() error { return e.Err }

// Prepare calls plan while the target is marked, so that a restore which is killed meanwhile counts
// as unfinished. After a [NoBackupsError], the target is left as it was.
func (t *Target) Prepare(plan func() error) error {
	wasMarked, hadLock := exists(t.workDir()), exists(filepath.Join(t.path, lockFile))
	lock, err := t.begin()
	if err != nil {
		return err
	}
	refusal := plan()
	if err := lock.Close(); err != nil || wasMarked || !errors.As(refusal, new(NoBackupsError)) {
		return cmp.Or(refusal, err)
	}
	if err := t.unmark(hadLock); err != nil {
		return errors.Join(refusal, err)
	}
	return refusal
}

// unmark removes what begin has created.
func (t *Target) unmark(hadLock bool) error {
	if err := diskfs.Private.RemoveAll(t.workDir()); err != nil {
		return err
	}
	if t.exists() && !hadLock {
		return diskfs.Private.Remove(filepath.Join(t.path, lockFile))
	}
	for dir := filepath.Dir(t.workDir()); dir != t.volume; dir = filepath.Dir(dir) {
		_ = os.Remove(dir) // another process may have put something there
	}
	return nil
}

// begin durably creates the work directory, and locks the target. From then on no new store starts
// there until a restore has succeeded.
func (t *Target) begin() (io.Closer, error) {
	locked := t.workDir()
	if t.exists() {
		locked = t.path // which also keeps a node from starting
	} else if err := diskfs.MakeDir(diskfs.Private, locked); err != nil {
		return nil, t.errUnusable(err)
	}
	lock, err := t.lock(locked)
	if err != nil {
		return nil, err
	}
	if err := t.checkEmpty(); err != nil { // another process may have filled it before the lock
		return nil, errors.Join(err, lock.Close())
	}
	if err := diskfs.MakeDir(diskfs.Private, t.workDir()); err != nil {
		return nil, errors.Join(t.errUnusable(err), lock.Close())
	}
	if err := t.giveToOwner(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// CheckFinished returns an error if a directory without a store is the target of a restore: an
// ErrUnavailable while that runs, and an ErrInvalid if it has failed or was interrupted.
func CheckFinished(dir string) error {
	names, _ := diskfs.Private.List(dir) // whoever opens the directory reports the error
	if kind := dirkind.Of(names); kind != dirkind.Other && kind != dirkind.Unfinished {
		return nil
	}
	if inside := filepath.Join(dir, dirkind.Restoring); exists(inside) {
		return errUnfinished(dir, inside, dir)
	}
	for _, name := range otherNames(dir) {
		if beside := name + dirkind.Restoring; mayBeLeftover(beside) {
			return errUnfinished(dir, beside, beside)
		}
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// otherNames returns the paths that a restore may have been given for a directory. The links on the
// way to it may dangle, or be newer than that restore.
func otherNames(dir string) (names []string) {
	const linksMax = 40
	if t := (&Target{name: dir}); t.locate() == nil {
		names = append(names, t.path)
	}
	name := filepath.Clean(dir)
	for range linksMax {
		names = append(names, name)
		to, err := os.Readlink(name)
		if err != nil {
			break
		}
		if parent, err := realPath(filepath.Dir(name)); err == nil && !filepath.IsAbs(to) {
			to = filepath.Join(parent, to)
		}
		name = filepath.Clean(to)
	}
	return names
}

// mayBeLeftover is also true for a directory that another user's restore has left.
func mayBeLeftover(dir string) bool {
	_, err := os.ReadDir(dir)
	return isLeftover(dir) || errors.Is(err, fs.ErrPermission) && exists(dir)
}

func errUnfinished(dir, workDir, lockedDir string) error {
	if isLocked(lockedDir) {
		return firn.Errorf(firn.ErrUnavailable, "%s is in use by a restore that is still running; start the node when firn restore has finished", dir)
	}
	return firn.Errorf(firn.ErrInvalid, "%s is the target of an unfinished restore, which failed or was interrupted; run firn restore again. To start without the restored events instead, first run rm -r %s",
		dir, leftovers(dir, workDir))
}

// leftovers lists, for a shell, what an unfinished restore has written.
func leftovers(dir, workDir string) string {
	if engine := filepath.Join(dir, Engine); exists(engine) && exists(filepath.Join(workDir, Marker)) {
		return shell.Quote(engine) + " " + shell.Quote(workDir)
	}
	return shell.Quote(workDir)
}

func isLocked(dir string) bool {
	path, err := realPath(filepath.Join(dir, lockFile)) // within one process, a lock is known by its path
	if err != nil {
		return false
	}
	lock, err := diskfs.Private.Lock(path)
	if err != nil {
		return diskfs.IsHeld(err)
	}
	_ = lock.Close() // nothing was written
	return false
}
