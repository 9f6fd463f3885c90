package server

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/restore/target"
)

// A node's data directory:
//
//	firn.json   the format, and which node the data belongs to; firn.json.copy is the same
//	restored    instead of firn.json, until a restored store is first started
//	LOCK        locked while the node runs
//	ballast     64 MiB without content, removed at each start so that a node can start on a full disk
//	engine/     the events (package engine)
//	raft/       the Raft log (package raftlog); raft.draft/ and raft.new/ will replace it (renew.go)
//	views/      the rows of views, which are derived from the events (package views)
//	last-backup when the node has last sent a whole backup
//	location    where the directory was at the last start, which shows a copy (dir_copied.go)
//	bucket      the flags with which the node has last backed up (bucket_earlier.go)
//	damage      a description of known damage to the store, until it is repaired
//	joining     empty; the node has not caught up yet, so it does not know the users (joining.go)
//	recovering  empty; a recovery has begun, and must be finished before the node starts (recover.go)
//	outbox/     images that are being sent to other nodes, and data that is being checked for damage
const (
	identityFile = "firn.json"
	restoredFile = target.Marker
	identityCopy = "firn.json.copy"
	lockFile     = "LOCK"
	ballastFile  = "ballast"
	damageFile   = "damage"
	joiningFile  = "joining"
	engineDir    = target.Engine
	raftDir      = "raft"
	outboxDir    = "outbox"
	viewsDir     = "views"
	uniqueDir    = "unique"

	lastBackupFile = "last-backup"
	locationFile   = "location"
	bucketFile     = "bucket"
	recoveringFile = "recovering"

	draftSuffix = diskfs.DraftSuffix

	dirFormat    = 1
	ballastBytes = 64 << 20
)

// dataDir is a data directory that this process has locked.
type dataDir struct {
	fs   vfs.FS
	path string
	lock *dirLock

	locked vfs.FileInfo               // of the lock's file; see watch
	gone   atomic.Pointer[firn.Error] // nil: the path still leads to it, as far as is known

	fresh     bool   // it had no data when it was opened
	replica   bool   // the node is a read replica
	rewritten string // the identity file that was restored from the other one; "": none

	copiedAt time.Time // see [location]; zero: it is not known to be a copy
}

// openDir locks the data directory of the node called id, for its start.
func openDir(fs vfs.FS, path, id string) (*dataDir, error) {
	if err := (&dataDir{fs: fs, path: path}).checkFinished(); err != nil {
		return nil, err
	}
	return lockDir(fs, path, id)
}

// checkFinished returns an error if a restore or a recovery of the directory has begun, and not ended.
// It creates nothing, because a running restore may be about to create the directory.
func (d *dataDir) checkFinished() error {
	if d.isRecovering() {
		return firn.Errorf(firn.ErrInvalid, "firn cluster recover has not finished in %s; if it was interrupted or has failed, run the same command again. If the other nodes have a quorum, you can replace this node instead", d.path)
	}
	if !d.isOnRealDisk() {
		return nil
	}
	return target.CheckFinished(d.path)
}

func lockDir(fs vfs.FS, path, id string) (d *dataDir, err error) {
	if err := diskfs.MakeDir(fs, path); err != nil {
		return nil, fmt.Errorf("creating the data directory %s: %w", path, err)
	}
	d = &dataDir{fs: fs, path: path}
	if d.lock, err = d.hold("stop that first"); err != nil {
		return nil, err
	}
	d.fresh, err = d.checkIdentity(id)
	if err == nil {
		err = fs.RemoveAll(d.sub(outboxDir)) // images that were being sent when the process ended
	}
	if err != nil {
		d.lock.Close()
		return nil, err
	}
	d.dropBallast()
	return d, nil
}

func (d *dataDir) sub(name string) string { return d.fs.PathJoin(d.path, name) }

// refuseForeign returns an error if a directory without a node's data contains
// other files.
func (d *dataDir) refuseForeign() error {
	names, err := d.fs.List(d.path)
	if err != nil {
		return err
	}
	if slices.Contains(names, restoredFile) {
		return nil
	}
	if kind := dirkind.Of(names); kind != dirkind.Other {
		return firn.Errorf(firn.ErrInvalid, "%s", kind.Advice(d.path))
	}
	for _, name := range names {
		if !dirkind.IsIncidental(name) && !slices.Contains([]string{lockFile, ballastFile, identityFile + draftSuffix, identityCopy + draftSuffix}, name) {
			return firn.Errorf(firn.ErrInvalid, "the directory %s contains %q but no Firn data; use an empty directory", d.path, name)
		}
	}
	return nil
}

// replace writes a file durably. A crash leaves the old content or the new one.
func (d *dataDir) replace(name string, b []byte) error { return diskfs.Replace(d.fs, d.path, name, b) }

func (d *dataDir) write(name string, b []byte) error { return diskfs.Write(d.fs, d.sub(name), b) }

func (d *dataDir) sync() error { return diskfs.SyncDir(d.fs, d.path) }

// dropBallast removes the ballast, so that a node with a full disk can start,
// flush and compact.
func (d *dataDir) dropBallast() { _ = d.fs.Remove(d.sub(ballastFile)) }

// takeBallast reserves space for the next start, if more than reserve stays
// free.
func (d *dataDir) takeBallast(reserve uint64) error {
	free, _ := d.space()
	if free < reserve+2*ballastBytes {
		return nil
	}
	f, err := d.fs.Create(d.sub(ballastFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return errors.Join(fillBallast(f), f.Sync(), f.Close())
}

// fillBallast allocates the space without writing it, if the file system can:
// writing and syncing 64 MiB at each start keeps a slow disk busy for seconds.
// Only on Linux does Preallocate say whether it succeeded.
func fillBallast(f vfs.File) error {
	if runtime.GOOS == "linux" && f.Preallocate(0, ballastBytes) == nil {
		_, err := f.WriteAt([]byte{0}, ballastBytes-1) // Preallocate does not change the size of the file
		return err
	}
	_, err := f.Write(make([]byte, ballastBytes))
	return err
}

// space returns the free and the total bytes of the file system; zero if they
// are unknown.
func (d *dataDir) space() (free, total uint64) {
	usage, err := d.fs.GetDiskUsage(d.path)
	if err != nil {
		return 0, 0
	}
	return usage.AvailBytes, usage.TotalBytes
}

func (d *dataDir) close() error { return d.lock.Close() }
