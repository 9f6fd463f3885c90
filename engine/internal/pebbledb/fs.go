package pebbledb

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// safeFS is the file system that Pebble gets. Besides calling hooks, it changes two things.
//
// Pebble creates a new manifest, then a marker file that names it, removes the previous
// marker, and only then syncs the directory. Some file systems do not keep the order of
// such changes. A crash may then leave a marker without its manifest, so that the store
// does not open, or no marker, so that an empty store opens. So safeFS also syncs the
// directory before a marker is created or removed.
//
// Pebble panics if it cannot sync a directory. If it cannot write a manifest or a marker,
// it calls Fatalf while it holds the lock that every reader needs. So these errors go to
// fail, and Pebble never gets them.
type safeFS struct {
	vfs.FS
	dir  string      // the store's directory; errors in others, like checkpoints, are returned
	fail func(error) // does not return

	damaged *atomic.Bool    // see checkedTable
	failed  <-chan struct{} // closed when the store has failed
	hooks   Hooks
}

// OpenDir opens a directory. For the store's own, Sync succeeds or does not return.
func (d safeFS) OpenDir(name string) (vfs.File, error) {
	f, err := d.FS.OpenDir(name)
	if err != nil || name != d.dir {
		return f, err
	}
	return directory{f, name, d.fail}, nil
}

type directory struct {
	vfs.File
	name string
	fail func(error)
}

func (d directory) Sync() error {
	if err := d.File.Sync(); err != nil {
		d.fail(fmt.Errorf("sync the directory %s: %w", d.name, err))
	}
	return nil
}

// Create syncs the directory before it creates a marker. In the store's directory,
// creating a marker or a manifest succeeds or does not return.
func (d safeFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if IsTable(name) {
		pauseIfFailed(d.failed)
	}
	if category == flushCategory && d.hooks.BeforeWrite != nil {
		if err := d.hooks.BeforeWrite(); err != nil {
			return nil, err
		}
	}
	err := d.beforeMarker(name)
	var f vfs.File
	if err == nil {
		f, err = d.FS.Create(name, category)
	}
	if err == nil {
		f = diskfs.RetrySyncs(f)
	}
	isManifest := strings.HasPrefix(d.PathBase(name), "MANIFEST-")
	if d.PathDir(name) != d.dir || !isManifest && !d.isMarker(name) {
		return f, err
	}
	m := manifest{f, name, d.fail}
	m.check("create", err)
	if isManifest {
		return m, nil
	}
	return f, nil
}

// manifest is a file whose changes succeed or do not return.
type manifest struct {
	vfs.File
	name string
	fail func(error)
}

func (m manifest) Write(p []byte) (int, error) {
	n, err := m.File.Write(p)
	m.check("write", err)
	return n, nil
}

func (m manifest) Sync() error {
	m.check("sync", m.File.Sync())
	return nil
}

func (m manifest) check(what string, err error) {
	if err != nil {
		m.fail(fmt.Errorf("%s the file %s: %w", what, m.name, err))
	}
}

// Remove syncs the directory before it removes a marker, and has Direct close a table.
func (d safeFS) Remove(name string) error {
	if err := d.beforeMarker(name); err != nil {
		return err
	}
	if d.hooks.beforeRemove != nil && IsTable(name) {
		d.hooks.beforeRemove(d.PathBase(name))
	}
	return d.FS.Remove(name)
}

func (d safeFS) isMarker(name string) bool { return strings.HasPrefix(d.PathBase(name), "marker.") }

func (d safeFS) beforeMarker(name string) error {
	if !d.isMarker(name) {
		return nil
	}
	return diskfs.SyncDir(d.FS, d.PathDir(name))
}

// Unwrap returns the file system below.
func (d safeFS) Unwrap() vfs.FS { return d.FS }
