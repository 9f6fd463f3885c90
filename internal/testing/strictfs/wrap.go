package strictfs

import (
	"io"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// Wrap makes any file system strict about the files that are opened through the result.
func Wrap(fs vfs.FS) vfs.FS { return wrap(fs, exit) }

func wrap(fs vfs.FS, refuse func(string)) vfs.FS {
	t := &tracking{FS: fs, open: map[*handle]bool{}}
	return &rules{FS: t, handles: t.handles, resolve: rooted, refuse: refuse}
}

// rooted gives "a" and "/a" one form, since they are the same file in memory.
func rooted(name string) string { return filepath.Join(string(filepath.Separator), name) }

// tracking knows which files are open, and under which names.
type tracking struct {
	vfs.FS

	mu   sync.Mutex
	open map[*handle]bool
}

func (t *tracking) handles() (handles []handle) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for h := range t.open {
		handles = append(handles, *h)
	}
	return handles
}

// hasOpen reports whether a name is, or has, an open file.
func (t *tracking) hasOpen(name string) bool {
	path := rooted(name)
	return slices.ContainsFunc(t.handles(), func(h handle) bool { return h.path == path || h.isIn(path) })
}

// add notes an open file until the result is closed.
func (t *tracking) add(f io.Closer, name string, isReadOnly bool) closer {
	h := &handle{rooted(name), isReadOnly}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open[h] = true
	return func() error {
		t.mu.Lock()
		delete(t.open, h)
		t.mu.Unlock()
		return f.Close()
	}
}

type closer func() error

func (c closer) Close() error { return c() }

type file struct {
	vfs.File
	close closer
}

func (f file) Close() error { return f.close() }

func (t *tracking) track(name string, isReadOnly bool, f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return &file{f, t.add(f, name, isReadOnly)}, nil
}

func (t *tracking) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	f, err := t.FS.Open(name, options...)
	return t.track(name, true, f, err)
}

func (t *tracking) OpenDir(name string) (vfs.File, error) {
	f, err := t.FS.OpenDir(name)
	return t.track(name, false, f, err)
}

func (t *tracking) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	f, err := t.FS.OpenReadWrite(name, category, options...)
	return t.track(name, false, f, err)
}

func (t *tracking) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	t.forget(name) // its readers keep the old file
	f, err := t.FS.Create(name, category)
	return t.track(name, false, f, err)
}

func (t *tracking) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := t.FS.ReuseForWrite(from, to, category)
	return t.track(to, false, f, err)
}

func (t *tracking) Lock(name string) (io.Closer, error) {
	lock, err := t.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	return t.add(lock, name, false), nil
}

// Remove forgets the readers of the name, which another file may get.
func (t *tracking) Remove(name string) error {
	err := t.FS.Remove(name)
	if err == nil {
		t.forget(name)
	}
	return err
}

// Rename forgets the readers of the old name.
func (t *tracking) Rename(from, to string) error {
	err := t.FS.Rename(from, to)
	if err == nil {
		t.forget(from)
	}
	return err
}

func (t *tracking) forget(name string) {
	path := rooted(name)
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.open, func(h *handle, _ bool) bool { return h.path == path })
}

// OpenDirect need not track the file, because Windows has no direct writes.
func (t *tracking) OpenDirect(name string) (diskfs.DirectFile, error) {
	return diskfs.OpenDirect(t.FS, name)
}

func (t *tracking) Unwrap() vfs.FS { return t.FS }
