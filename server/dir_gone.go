package server

import (
	"context"
	"os"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/task"
)

// A node keeps its files open, so it would not notice that its directory was deleted, and would
// acknowledge appends that no start can find. The Raft log checks the file that it writes. The
// rest is checked here.

// watch remembers which directory was locked.
func (d *dataDir) watch() (err error) {
	d.fs = ownFS{d.fs, &d.gone}
	d.locked, err = d.fs.Stat(d.sub(lockFile))
	return err
}

// directoryTask stops the node when its data is gone.
func (n *Node) directoryTask() task.Task {
	// Node task: Stops the node if its data directory was [deleted, moved or
	// replaced](../guides/troubleshooting.md#cluster-problems).
	// If it fails: The node notices that only when it writes to its Raft log.
	return task.Task{Name: "directory", Step: task.Every(time.Second, n.checkDirectory), Warning: "cannot check that the data directory still exists"}
}

func (n *Node) checkDirectory(context.Context) error {
	r, _ := n.current()
	err := n.dir.check()
	if err == nil && r != nil && r.lost == nil {
		err = n.checkStore(r)
	}
	if gone := n.dir.gone.Load(); gone != nil {
		if r != nil {
			r.raft.Fail(gone)
		}
		n.fail(gone)
		return nil
	}
	if err != nil || r == nil {
		return err
	}
	err = r.log.CheckFiles()
	if _, failed := r.log.LastIndex(); failed != nil {
		return nil // the log reports that itself
	}
	return err
}

// checkStore looks for the lock of the store, which is there as long as the store is open.
func (n *Node) checkStore(r *replica) error {
	path := n.dir.fs.PathJoin(n.dir.sub(engineDir), "data", lockFile)
	gone, err := diskfs.Gone(n.dir.fs, path, nil)
	if gone && !r.reopening.Load() { // an image replaces the store
		n.dir.noteGone("the store in " + n.dir.sub(engineDir))
	}
	return err
}

// check notes whether the directory at the path is still the one that was locked. It returns an
// error if it is not, or if it cannot tell.
func (d *dataDir) check() error {
	gone, err := diskfs.Gone(d.fs, d.sub(lockFile), d.locked)
	if gone {
		d.noteGone("the data directory " + d.path + ", or its file " + lockFile + ",")
	}
	if known := d.gone.Load(); known != nil {
		return known
	}
	return err
}

func (d *dataDir) noteGone(what string) {
	d.gone.CompareAndSwap(nil, firn.Errorf(firn.ErrUnavailable, "%s was deleted, moved or replaced while the node was running, so what it stores would be lost; if the data directory was moved, start the node on its new path", what))
}

// ownFS changes no names once the directory is gone. Otherwise a node that stops would flush its
// store into a directory that has taken the place of its own, or create it again.
type ownFS struct {
	vfs.FS
	gone *atomic.Pointer[firn.Error]
}

// Unwrap returns the underlying file system.
func (o ownFS) Unwrap() vfs.FS { return o.FS }

func (o ownFS) OpenDirect(name string) (diskfs.DirectFile, error) {
	return diskfs.OpenDirect(o.FS, name)
}

func (o ownFS) unlessGone(change func() error) error {
	if err := o.gone.Load(); err != nil {
		return err
	}
	return change()
}

func (o ownFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := o.gone.Load(); err != nil {
		return nil, err
	}
	return o.FS.Create(name, category)
}

func (o ownFS) Link(from, to string) error {
	return o.unlessGone(func() error { return o.FS.Link(from, to) })
}

func (o ownFS) Rename(from, to string) error {
	return o.unlessGone(func() error { return o.FS.Rename(from, to) })
}

func (o ownFS) Remove(name string) error {
	return o.unlessGone(func() error { return o.FS.Remove(name) })
}

func (o ownFS) RemoveAll(name string) error {
	return o.unlessGone(func() error { return o.FS.RemoveAll(name) })
}

func (o ownFS) MkdirAll(name string, mode os.FileMode) error {
	return o.unlessGone(func() error { return o.FS.MkdirAll(name, mode) })
}
