package engine

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/apply"
	"github.com/firndb/firn/engine/internal/count"
	"github.com/firndb/firn/engine/internal/image"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/presearch"
	"github.com/firndb/firn/engine/internal/rewrite"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/planted"
)

// DataDir returns the directory with the files from which checkpoints are made.
func DataDir(fs vfs.FS, engineDir string) string { return fs.PathJoin(engineDir, image.DataDir) }

// Open opens the store in a directory. It creates the directory and the store
// if they do not exist. If an image was received, it replaces the store first.
// Errors: ErrUnavailable if the directory is in use, ErrUnsupported if a later
// release wrote it, ErrDamaged.
func Open(dir string, o Options) (*Engine, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	if !o.ReadOnly {
		err = diskfs.MakeDir(o.FS, dir)
	} else if _, err = o.FS.Stat(dir); errors.Is(err, os.ErrNotExist) {
		err = firn.Errorf(firn.ErrDamaged, "the directory %s of the store is missing; restore this node from another replica or a backup", dir)
	}
	if err != nil {
		return nil, fmt.Errorf("engine: %w", err)
	}
	lock, err := o.FS.Lock(o.FS.PathJoin(dir, image.LockFile))
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "the store in %s is in use by another process (%v); stop that one, or give this one a directory of its own", dir, err)
	}
	e, err := open(dir, o)
	if err != nil {
		lock.Close()
		return nil, pebbledb.WrapDamage(err)
	}
	e.dirLock = lock
	e.store.Failure.MarkOpened()
	if e.store.Failure.Err() != nil { // in the background, just now
		return nil, e.Close()
	}
	return e, nil
}

func open(dir string, o Options) (*Engine, error) {
	data := o.FS.PathJoin(dir, image.DataDir)
	if o.ReadOnly {
		var err error
		if data, err = image.ReadableDir(o.FS, dir); err != nil {
			return nil, err
		}
	} else if planted.Is(planted.ImageNotInPlace) { // but the log begins after the image
	} else if err := image.Swap(o.FS, dir); err != nil {
		return nil, fmt.Errorf("engine: installing the received full copy: %w", err)
	}
	e := &Engine{layerPermits: make(chan struct{}, cmp.Or(o.FollowerLayers, layerPermitsMax)), counts: count.NewCache(o.CacheBytes / countsShare)}
	e.scheduled = schedules.NewIndex(o.CacheBytes / schedulesShare)
	s, err := store.Open(store.Options{
		FS: o.FS, Dir: dir, DataDir: data, ReadOnly: o.ReadOnly, Knows: o.Knows,
		Logger: o.Logger, OnFatal: o.OnFatal, OnDamage: o.OnDamage, Objects: o.Archive, ArchivePatient: o.ArchivePatient, OpenFiles: o.OpenFiles,
		BlockCacheBytes: o.CacheBytes / blocksShare, LayerCacheBytes: o.CacheBytes / layersShare, ArchiveCacheBytes: o.ArchiveCacheBytes,
	}, func(s *store.Store) error { return e.start(s, o) })
	if err != nil {
		return nil, err
	}
	e.store, e.clearer = s, presearch.NewClearer(s)
	return e, nil
}

// start connects the parts, and makes the store's directory durable.
func (e *Engine) start(s *store.Store, o Options) error {
	rewriter := rewrite.New(s)
	applier, ahead, err := apply.Open(s.Local, apply.Options{
		Settings: keys.Settings(o.Settings), CacheBytes: o.CacheBytes / statesShare, FactsBytes: o.CacheBytes / factsShare,
		OnScheduleErased: rewriter.NoteErasedSchedule,
	})
	if err != nil {
		return err
	}
	e.applier, e.rewriter = applier, rewriter
	if o.ReadOnly {
		return nil
	}
	if s.State().Progress.Index == 0 {
		if err := rewriter.NoteEmpty(); err != nil {
			return err
		}
	}
	if err := diskfs.SyncDir(o.FS, s.Dir); err != nil {
		return err
	}
	if err := s.TagIndex.DropOldSets(); err != nil {
		return err
	}
	return s.Writer.Start(s.DB, s.State().Tail, ahead) // last, so that nothing is removed from a store that is refused
}
