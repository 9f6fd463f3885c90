// Package target is the directory that a restore fills.
//
// The store is built in a work directory, and moved into place when it is complete. For a new target,
// the work directory is next to it, and a subdirectory is renamed. An existing target is never replaced,
// because it may be a mount point or a shell's current directory, so the work directory is inside it.
//
// Once a restore has found backups, only success removes the work directory. So it also tells a node that the target is
// not meant to be empty.
package target

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
)

// The entries of a work directory. Only Engine and Marker are kept.
const (
	Engine = "engine"
	Marker = "restored" // a node starts only if it is there
	Before = "before"   // an older backup, while it is read

	lockFile  = "LOCK"  // the same as a node's
	newTarget = "store" // has the first three if the target is new: Windows renames no directory with a held lock
)

const separator = string(filepath.Separator)

// Target is a directory that is empty or does not exist.
type Target struct {
	name   string // as given
	path   string // absolute, without symbolic links
	volume string // the nearest directory that exists: path, or an ancestor
}

// Resolve returns the target with a name, or an ErrInvalid if a restore cannot use it. It changes nothing.
func Resolve(name string) (*Target, error) {
	if name == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "a directory to restore to is required")
	}
	t := &Target{name: name}
	for _, step := range []func() error{t.locate, t.checkOutsideBackups, t.checkEmpty, t.checkWorkDir, t.checkWritable} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return t, nil
}

func (t *Target) exists() bool { return t.path == t.volume }

func (t *Target) sibling() string { return t.path + dirkind.Restoring }

func (t *Target) workDir() string {
	if t.exists() {
		return filepath.Join(t.path, dirkind.Restoring)
	}
	return t.sibling()
}

func (t *Target) buildDir() string {
	if t.exists() {
		return t.workDir()
	}
	return filepath.Join(t.workDir(), newTarget)
}

func (t *Target) errUnusable(cause error) error {
	return firn.Errorf(firn.ErrInvalid, "cannot restore to %s (%v); use a directory that this user can write to or create", t.name, cause)
}

// locate does not clean the name, because "link/.." is not the directory that has the link.
func (t *Target) locate() error {
	existing, missing := filepath.FromSlash(t.name), ""
	for {
		info, err := os.Stat(existing)
		if err == nil && !info.IsDir() {
			return firn.Errorf(firn.ErrInvalid, "%s is a file; use a directory that is empty or does not exist", existing)
		}
		if err == nil {
			break
		}
		existing = strings.TrimRight(existing, separator)
		parent, last := filepath.Split(existing)
		if !errors.Is(err, fs.ErrNotExist) || last == ".." || last == "" || existing == "." {
			return t.errUnusable(err)
		}
		if to, err := os.Readlink(existing); err == nil {
			return firn.Errorf(firn.ErrInvalid, "%s is a link to %s, which does not exist; mount or create that directory first", existing, to)
		}
		existing, missing = parent, filepath.Join(last, missing)
		if parent == "" {
			existing = "."
		}
	}
	volume, err := realPath(existing)
	if err != nil {
		return t.errUnusable(err)
	}
	t.volume, t.path = volume, filepath.Join(volume, missing)
	return nil
}

func realPath(name string) (string, error) {
	name, err := filepath.EvalSymlinks(name)
	if err != nil {
		return "", err
	}
	if !strings.HasPrefix(name, "..") {
		return filepath.Abs(name)
	}
	current, err := os.Getwd() // which may lead through a link
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(current + string(filepath.Separator) + name)
}

func (t *Target) checkEmpty() error {
	allowed := []string{dirkind.Restoring, lockFile}
	if t.isHalfMoved() {
		allowed = append(allowed, Engine)
	}
	other, err := otherEntry(t.path, allowed...)
	if err != nil {
		return t.errUnusable(err)
	}
	if other != "" {
		return firn.Errorf(firn.ErrInvalid, "%s already contains %q, and a restore never overwrites files; use a directory that is empty or does not exist", t.name, other)
	}
	return nil
}

// isHalfMoved reports whether a restore was interrupted between moving Engine and Marker.
func (t *Target) isHalfMoved() bool {
	names, err := diskfs.Private.List(t.workDir())
	return t.exists() && err == nil && slices.Equal(slices.DeleteFunc(names, dirkind.IsIncidental), []string{Marker})
}

func (t *Target) checkWorkDir() error {
	_, err := os.Lstat(t.workDir())
	switch {
	case errors.Is(err, fs.ErrNotExist), isLeftover(t.workDir()):
		return nil
	case err != nil:
		return t.errUnusable(err)
	case mayBeLeftover(t.workDir()):
		return firn.Errorf(firn.ErrInvalid, "another user has begun a restore to %s; repeat it as that user, or have that user remove %s", t.name, t.workDir())
	}
	return firn.Errorf(firn.ErrInvalid, "a restore to %s needs the working directory %s, which contains other files; move them away", t.name, t.workDir())
}

// isLeftover reports whether a directory has only what an interrupted restore leaves.
func isLeftover(dir string) bool {
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
		return false
	}
	other, err := otherEntry(dir, Engine, Marker, Before, lockFile, newTarget)
	return err == nil && other == ""
}

// otherEntry returns the first entry of a directory that is not allowed; "" if there is none.
func otherEntry(dir string, allowed ...string) (string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	for _, e := range entries {
		if !slices.Contains(allowed, e.Name()) && !dirkind.IsIncidental(e.Name()) {
			return e.Name(), nil
		}
	}
	return "", err
}

func (t *Target) checkWritable() error {
	probe, err := diskfs.NewScratch(t.volume)
	if failure, ok := errors.AsType[*fs.PathError](err); ok {
		failure.Op, failure.Path = "write to", t.volume
	}
	if err != nil {
		return t.errUnusable(err)
	}
	return probe.Close()
}

// FreeBytes returns the space that a restore can use, including what an interrupted one has left.
func (t *Target) FreeBytes() (free int64, isKnown bool) {
	usage, err := diskfs.Private.GetDiskUsage(t.volume)
	if err != nil || usage.TotalBytes == 0 {
		return 0, false
	}
	free = int64(usage.AvailBytes) + bytesIn(t.sibling())
	if t.exists() {
		free += bytesIn(t.workDir()) + bytesIn(filepath.Join(t.path, Engine))
	}
	return free, true
}

// bytesIn adds up the files in a tree, as far as it can be read.
func bytesIn(dir string) (total int64) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			total += bytesIn(filepath.Join(dir, e.Name()))
		} else if info, err := e.Info(); err == nil {
			total += info.Size()
		}
	}
	return total
}
