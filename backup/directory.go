package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// directory is a place as a [Storage].
type directory struct{ place *Place }

// Storage returns the place for the functions that also work on buckets.
func (p *Place) Storage() Storage { return directory{p} }

func (d directory) String() string { return d.place.dir }

func (d directory) Backups(context.Context) ([]Listed, error) { return d.place.List() }

func (d directory) Files(context.Context) (map[Sum]int64, error) { return d.place.held() }

func (d directory) Describe(f File) string {
	return fmt.Sprintf("the file %s (%s)", d.place.path(filesDir, f.Sum.String()), f.Name)
}

func (d directory) OpenFile(_ context.Context, f File, offset, length int64) (io.ReadCloser, error) {
	file, err := d.place.fs.Open(d.place.path(filesDir, f.Sum.String()))
	if errors.Is(err, os.ErrNotExist) {
		return nil, firn.Errorf(firn.ErrDamaged, "%s is missing", d.Describe(f))
	}
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.NewSectionReader(file, offset, length), file}, nil
}

// CheckLayers fails for any object, because a directory has only copies.
func (d directory) CheckLayers(_ context.Context, objects []Object) error {
	if len(objects) > 0 {
		return errNoCopy(objects[0].Name)
	}
	return nil
}

func (d directory) CheckErasures(context.Context) error {
	_, _, err := d.place.Erasures()
	return err
}

// Verify is [Verify] for the place. The error is an ErrUnavailable if another process is using it.
func (p *Place) Verify(ctx context.Context, progress func(done, total int64)) (list []Listed, faults []string, err error) {
	lock, err := p.lock()
	if err != nil {
		return nil, nil, err
	}
	defer lock.Close()
	list, faults, err = Verify(ctx, progress, p.Storage())
	if err != nil {
		return list, faults, err
	}
	return list, faults, p.fs.RemoveAll(p.path(unfinishedDir))
}

// Archive returns a backup's copies of archived objects, for the engine that is restored.
func (p *Place) Archive(m *Manifest) engine.Objects { return Archive(p.Storage(), m, nil) }

// Copy is [Extract] for a backup of the place.
func (p *Place) Copy(ctx context.Context, m *Manifest, to vfs.FS, dir string, progress func(done int64)) error {
	return Extract(ctx, p.Storage(), m, to, dir, progress)
}

// Link is like Copy, for files that are only read and only as long as the place
// exists: it makes symbolic links if the file system supports them.
func (p *Place) Link(ctx context.Context, m *Manifest, to vfs.FS, dir string) error {
	if vfs.Root(p.fs) != vfs.Default || vfs.Root(to) != vfs.Default {
		return p.Copy(ctx, m, to, dir, func(int64) {})
	}
	if err := to.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, f := range m.StoreFiles() {
		from, err := filepath.Abs(p.path(filesDir, f.Sum.String()))
		if err == nil {
			_, err = os.Stat(from)
		}
		if errors.Is(err, os.ErrNotExist) {
			return firn.Errorf(firn.ErrDamaged, "the file %s (%s) is missing", from, f.Name)
		}
		if err != nil {
			return err
		}
		path := to.PathJoin(dir, f.Name)
		if os.Symlink(from, path) == nil {
			continue
		}
		if err := vfs.Copy(to, from, path); err != nil {
			return err
		}
	}
	return nil
}
