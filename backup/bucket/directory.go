package bucket

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/syserr"
)

const (
	uploadsDir    = ".uploads"
	uploadAgeMax  = 24 * time.Hour // an older file in uploadsDir was left by a crash
	renameRetries = 10
)

// directory keeps each object in a file. A volume that is not mounted should be an error, not a
// backup on the node's own disk. So the first Put makes the root only if its parent exists, and a
// root that has been there is never made again.
type directory struct {
	root  string
	seen  atomic.Bool // the root has existed
	clean sync.Once
}

func (d *directory) String() string {
	return "file:///" + strings.TrimPrefix(filepath.ToSlash(d.root), "/")
}

func (d *directory) path(name string) string { return filepath.Join(d.root, filepath.FromSlash(name)) }

// ready is the check with which every call begins.
func (d *directory) ready(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return d.failed(err)
	}
	parent := filepath.Dir(d.root)
	seen := d.seen.Load() // before the look, since another call may make the root meanwhile
	info, err := os.Stat(d.root)
	switch {
	case err == nil:
		d.seen.Store(true)
	case errors.Is(err, fs.ErrNotExist) && seen:
		return firn.Errorf(firn.ErrUnavailable, "%s: the directory has disappeared; mount it again", d)
	case errors.Is(err, fs.ErrNotExist):
		info, err = os.Stat(parent)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return firn.Errorf(firn.ErrInvalid, "%s: the directory %s does not exist; create or mount it", d, parent)
	case errors.Is(err, syscall.ENOTDIR), err == nil && !info.IsDir():
		return firn.Errorf(firn.ErrInvalid, "%s is not a directory", d)
	}
	return d.failed(err)
}

func (d *directory) failed(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrPermission), syserr.Is(err, syserr.ReadOnly):
		return firn.Errorf(firn.ErrForbidden, "%s: %v; the user who runs Firn needs read and write permission there", d, err)
	}
	return firn.Errorf(firn.ErrUnavailable, "%s: %v", d, err)
}

func (d *directory) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if err := CheckNames(name); err != nil {
		return err
	}
	if err := d.ready(ctx); err != nil {
		return err
	}
	if !d.seen.Load() {
		if err := makeFolder(d.root); err != nil {
			return d.failed(err)
		}
		d.seen.Store(true)
	}
	d.clean.Do(d.removeOldUploads)
	return d.failed(d.write(ctx, name, body, size))
}

// makeFolder makes a folder durably, but not its parent.
func makeFolder(path string) error {
	if err := os.Mkdir(path, 0o700); errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	return diskfs.SyncDir(diskfs.Private, filepath.Dir(path))
}

// makeFolders makes the folders between the root and an object.
func (d *directory) makeFolders(name string) error {
	for i := range len(name) {
		if name[i] != '/' {
			continue
		}
		if err := makeFolder(d.path(name[:i])); err != nil {
			return err
		}
	}
	return nil
}

func (d *directory) write(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if err := makeFolder(d.path(uploadsDir)); err != nil {
		return err
	}
	f, err := os.CreateTemp(d.path(uploadsDir), "")
	if err != nil {
		return err
	}
	_, err = io.CopyN(f, &contextReader{ctx, io.NewSectionReader(body, 0, size)}, size)
	if err == nil {
		err = diskfs.RetryInterrupted(f.Sync)
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = d.moveInto(f.Name(), name)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // or removeOldUploads will
	}
	return err
}

// moveInto renames durably. It tries again if a Delete has just removed the empty folder.
func (d *directory) moveInto(from, name string) (err error) {
	to := d.path(name)
	for range renameRetries {
		if err = d.makeFolders(name); err == nil {
			err = os.Rename(from, to)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if err != nil {
		return err
	}
	return diskfs.SyncDir(diskfs.Private, filepath.Dir(to))
}

// removeOldUploads only frees space, so its errors do not fail a Put.
func (d *directory) removeOldUploads() {
	entries, _ := os.ReadDir(d.path(uploadsDir))
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > uploadAgeMax {
			_ = os.Remove(d.path(uploadsDir + "/" + entry.Name()))
		}
	}
}

func (d *directory) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := CheckNames(name); err != nil {
		return nil, err
	}
	f, err := d.open(ctx, name)
	if err != nil {
		return nil, err
	}
	return &objectReader{&contextReader{ctx, f}, f, d.failed}, nil
}

func (d *directory) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := CheckRange(name, offset, length); err != nil {
		return nil, err
	}
	f, err := d.open(ctx, name)
	if err != nil {
		return nil, err
	}
	return &objectReader{&contextReader{ctx, io.NewSectionReader(f, offset, length)}, f, d.failed}, nil
}

func (d *directory) open(ctx context.Context, name string) (vfs.File, error) {
	if err := d.ready(ctx); err != nil {
		return nil, err
	}
	if info, err := os.Stat(d.path(name)); err == nil && info.IsDir() {
		return nil, notFound(d, name)
	}
	f, err := diskfs.Private.Open(d.path(name)) // on Windows too, a reader must not hold up a Delete
	if missing(err) {
		return nil, notFound(d, name)
	}
	return f, d.failed(err)
}

func missing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func (d *directory) List(ctx context.Context, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		err := CheckPrefix(prefix)
		if err == nil {
			err = d.ready(ctx)
		}
		if err != nil {
			yield(Object{}, err)
			return
		}
		d.walk(ctx, prefix, after, yield)
	}
}

// walk reports whether the listing continues.
func (d *directory) walk(ctx context.Context, folder, after string, yield func(Object, error) bool) bool {
	fail := func(err error) bool {
		yield(Object{}, d.failed(err))
		return false
	}
	names, err := d.namesAfter(folder, after)
	if err != nil && !missing(err) {
		return fail(err)
	}
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return fail(err)
		}
		if strings.HasSuffix(name, "/") {
			if !d.walk(ctx, name, after, yield) {
				return false
			}
			continue
		}
		switch info, err := os.Stat(d.path(name)); {
		case missing(err): // deleted meanwhile
		case err != nil:
			return fail(err)
		case !yield(Object{Name: name, Bytes: info.Size(), Modified: info.ModTime()}, nil):
			return false
		}
	}
	return true
}

// namesAfter returns in order the objects of a folder that sort after a name, and its folders
// that can hold such objects; these end with '/'. A directory cannot be read from a name on, but
// the earlier names are neither kept, nor sorted, nor looked up.
func (d *directory) namesAfter(folder, after string) ([]string, error) {
	f, err := os.Open(d.path(folder))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var names []string
	for {
		entries, err := f.ReadDir(1024)
		if errors.Is(err, io.EOF) {
			slices.Sort(names)
			return names, nil
		}
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			name := folder + entry.Name()
			if entry.IsDir() {
				name += "/"
			}
			holdsAfter := entry.IsDir() && strings.HasPrefix(after, name)
			if name <= after && !holdsAfter {
				continue
			}
			if validName(entry.Name()) && !dirkind.IsIncidental(entry.Name()) { // only root may read lost+found
				names = append(names, name)
			}
		}
	}
}

func (d *directory) Delete(ctx context.Context, names ...string) error {
	if err := CheckNames(names...); err != nil {
		return err
	}
	if err := d.ready(ctx); err != nil {
		return err
	}
	folders := map[string]bool{}
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return d.failed(err)
		}
		if err := diskfs.Private.Remove(d.path(name)); err != nil && !missing(err) {
			return d.failed(err)
		}
		folders[filepath.Dir(d.path(name))] = true
	}
	for folder := range folders {
		if err := diskfs.SyncDir(diskfs.Private, folder); err != nil && !missing(err) {
			return d.failed(err)
		}
		for folder != d.root && syscall.Rmdir(folder) == nil {
			folder = filepath.Dir(folder)
		}
	}
	return nil
}

func (d *directory) Rules(ctx context.Context) (Rules, error) { return Rules{}, d.ready(ctx) }
