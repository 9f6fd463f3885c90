package backup

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
)

const (
	placeFile     = "FIRN-BACKUPS"
	lockFile      = "LOCK"
	manifestsDir  = "backups"
	filesDir      = "files"
	unfinishedDir = "unfinished"
	erasuresFile  = "erasures"
	fetchedFile   = "fetched"

	placeFormat = 1
)

// Place is a directory of backups.
type Place struct {
	fs  vfs.FS
	dir string
}

// Open opens a place. Errors: ErrNotFound if there is none, ErrUnsupported if a
// later release created it.
func Open(fs vfs.FS, dir string) (*Place, error) {
	p := &Place{fs, dir}
	b, err := p.read(p.path(placeFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, firn.Errorf(firn.ErrNotFound, "%s holds no backups; take one with firn backup create %s", dir, dir)
	}
	if err != nil {
		return nil, err
	}
	var is struct{ Format int }
	if err := json.Unmarshal(b, &is); err != nil {
		return nil, firn.Errorf(firn.ErrDamaged, "%s is not readable: %v", p.path(placeFile), err)
	}
	if is.Format != placeFormat {
		return nil, firn.Errorf(firn.ErrUnsupported, "the backups in %s have format %d; this release supports format %d: use a later release", dir, is.Format, placeFormat)
	}
	return p, nil
}

// Create is like Open, but creates the place if the directory is empty or
// missing.
func Create(fs vfs.FS, dir string) (*Place, error) {
	p, err := Open(fs, dir)
	if !errors.Is(err, firn.ErrNotFound) {
		return p, err
	}
	p = &Place{fs, dir}
	if err := diskfs.MakeDir(fs, fs.PathDir(dir)); err != nil {
		return nil, err
	}
	if err := fs.MkdirAll(dir, 0o700); err != nil { // only for its owner
		return nil, err
	}
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !dirkind.IsIncidental(name) && !slices.Contains([]string{placeFile + ".new", manifestsDir, filesDir, unfinishedDir, lockFile}, name) {
			return nil, firn.Errorf(firn.ErrInvalid, "the directory %s contains %q and no backups; use a separate directory for backups", dir, name)
		}
	}
	for _, name := range []string{manifestsDir, filesDir} {
		if err := fs.MkdirAll(p.path(name), 0o700); err != nil {
			return nil, err
		}
	}
	// The place's own file comes last: if it exists, the rest does.
	if err := diskfs.SyncDir(fs, dir); err != nil {
		return nil, err
	}
	if err := diskfs.Replace(fs, dir, placeFile, []byte("{\"format\":1}\n")); err != nil {
		return nil, err
	}
	return p, diskfs.SyncDir(fs, fs.PathDir(dir))
}

func (p *Place) path(names ...string) string {
	return p.fs.PathJoin(append([]string{p.dir}, names...)...)
}

func (p *Place) read(path string) ([]byte, error) {
	f, err := p.fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// replace writes a file atomically and durably, through a draft among the unfinished files.
func (p *Place) replace(path, draftName string, content []byte) error {
	if err := p.fs.MkdirAll(p.path(unfinishedDir), 0o700); err != nil {
		return err
	}
	draft := p.path(unfinishedDir, draftName)
	if err := diskfs.Write(p.fs, draft, content); err != nil {
		return err
	}
	if err := p.fs.Rename(draft, path); err != nil {
		return err
	}
	return diskfs.SyncDir(p.fs, p.fs.PathDir(path))
}

// lock keeps other processes out while a backup is taken or removed.
func (p *Place) lock() (io.Closer, error) {
	lock, err := p.fs.Lock(p.path(lockFile))
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "another process is using %s (%v); wait for it to finish", p.dir, err)
	}
	return lock, nil
}

// held returns the sizes of the existing files by their SHA-256. It ignores
// files with other names.
func (p *Place) held() (map[Sum]int64, error) {
	names, err := p.fs.List(p.path(filesDir))
	if err != nil {
		return nil, err
	}
	held := make(map[Sum]int64, len(names))
	for _, name := range names {
		sum, ok := parseSum(name)
		if !ok {
			continue
		}
		stat, err := p.fs.Stat(p.path(filesDir, name))
		if err != nil {
			return nil, err
		}
		held[sum] = stat.Size()
	}
	return held, nil
}
