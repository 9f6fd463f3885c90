package pebbledb

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// WatchedFS is a file system that can tell whether one of its operations hangs.
//
// Time is divided into periods, and operations are counted by the period in which they began. A
// period ends only when none of the previous one is running, so two counters are enough.
type WatchedFS struct {
	vfs.FS
	period  atomic.Uint64
	running [2]atomic.Int64 // by period, modulo 2
}

// Watch returns fs with its operations watched.
func Watch(fs vfs.FS) *WatchedFS { return &WatchedFS{FS: fs} }

// Advance ends the current period if it can, and returns the number of those that have ended. That
// grows with every call unless an operation hangs, however many others complete meanwhile.
func (w *WatchedFS) Advance() uint64 {
	if p := w.period.Load(); w.running[(p+1)%2].Load() == 0 {
		w.period.CompareAndSwap(p, p+1)
	}
	return w.period.Load()
}

// operation is one that is running.
type operation struct{ running *atomic.Int64 }

func (w *WatchedFS) begin() operation {
	running := &w.running[w.period.Load()%2]
	running.Add(1)
	return operation{running}
}

func (o operation) end() { o.running.Add(-1) }

func (w *WatchedFS) watch(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return watchedFile{f, w}, nil
}

func (w *WatchedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	defer w.begin().end()
	return w.watch(w.FS.Create(name, category))
}

func (w *WatchedFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	defer w.begin().end()
	return w.watch(w.FS.Open(name, opts...))
}

func (w *WatchedFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	defer w.begin().end()
	return w.watch(w.FS.OpenReadWrite(name, category, opts...))
}

func (w *WatchedFS) OpenDir(name string) (vfs.File, error) {
	defer w.begin().end()
	return w.watch(w.FS.OpenDir(name))
}

func (w *WatchedFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	defer w.begin().end()
	return w.watch(w.FS.ReuseForWrite(from, to, category))
}

func (w *WatchedFS) Link(from, to string) error {
	defer w.begin().end()
	return w.FS.Link(from, to)
}

func (w *WatchedFS) Rename(from, to string) error {
	defer w.begin().end()
	return w.FS.Rename(from, to)
}

func (w *WatchedFS) Remove(name string) error {
	defer w.begin().end()
	return w.FS.Remove(name)
}

func (w *WatchedFS) List(dir string) ([]string, error) {
	defer w.begin().end()
	return w.FS.List(dir)
}

func (w *WatchedFS) Stat(name string) (vfs.FileInfo, error) {
	defer w.begin().end()
	return w.FS.Stat(name)
}

// Unwrap returns the file system below.
func (w *WatchedFS) Unwrap() vfs.FS { return w.FS }

type watchedFile struct {
	vfs.File
	fs *WatchedFS
}

func (f watchedFile) Read(p []byte) (int, error) {
	defer f.fs.begin().end()
	return f.File.Read(p)
}

func (f watchedFile) ReadAt(p []byte, at int64) (int, error) {
	defer f.fs.begin().end()
	return f.File.ReadAt(p, at)
}

func (f watchedFile) Prefetch(at, length int64) error {
	defer f.fs.begin().end()
	return f.File.Prefetch(at, length)
}

func (f watchedFile) Write(p []byte) (int, error) {
	defer f.fs.begin().end()
	return f.File.Write(p)
}

func (f watchedFile) WriteAt(p []byte, at int64) (int, error) {
	defer f.fs.begin().end()
	return f.File.WriteAt(p, at)
}

func (f watchedFile) Preallocate(at, length int64) error {
	defer f.fs.begin().end()
	return f.File.Preallocate(at, length)
}

func (f watchedFile) Sync() error {
	defer f.fs.begin().end()
	return f.File.Sync()
}

func (f watchedFile) SyncData() error {
	defer f.fs.begin().end()
	return f.File.SyncData()
}

func (f watchedFile) SyncTo(length int64) (fullSync bool, err error) {
	defer f.fs.begin().end()
	return f.File.SyncTo(length)
}

func (f watchedFile) Stat() (vfs.FileInfo, error) {
	defer f.fs.begin().end()
	return f.File.Stat()
}

func (f watchedFile) Close() error {
	defer f.fs.begin().end()
	return f.File.Close()
}
