package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/image"
	"github.com/firndb/firn/engine/internal/ingest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/internal/window"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/planted"
)

// ingestDir has the tables of events that are being written.
const ingestDir = "ingest"

// archiveCacheDir has the cached pages of archived layers.
const archiveCacheDir = "archive-cache"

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
	e.lock = lock
	e.failure.MarkOpened()
	if e.failure.Err() != nil { // in the background, just now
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
		return nil, fmt.Errorf("engine: putting the image that was received in place: %w", err)
	}
	closed := make(chan struct{})
	requests, stopRequests := context.WithCancel(context.Background())
	e := &Engine{
		fs: o.FS, data: data, readOnly: o.ReadOnly, knows: o.Knows, log: o.Logger,
		failure:      pebbledb.NewFailure(o.Logger, o.OnFatal, o.OnDamage, closed),
		layers:       layers.NewCache(o.CacheBytes / layersShare),
		tagsDue:      make(chan struct{}, 1),
		layerPermits: make(chan struct{}, cmp.Or(o.FollowerLayers, layerPermitsMax)),
		closed:       closed,
		stopRequests: stopRequests,
	}
	counting := pebbledb.CountWrites(o.FS, &e.steps)
	e.writer = ingest.New(counting, o.FS.PathJoin(dir, ingestDir), e.failure)
	hooks := e.writer.Hooks()
	hooks.ByPrefix = e.purges.running.Load
	err := e.failure.Guard(func() (err error) {
		if e.db, err = pebbledb.Open(counting, data, o.CacheBytes/blocksShare, o.ReadOnly, e.failure, hooks); err != nil {
			return err
		}
		if err = e.begin(requests, dir, o); err != nil {
			e.closing.Do(e.announceClosing) // like Close, so that tasks in the background stop waiting
			e.db.Close()
		}
		return err
	})
	if err != nil {
		stopRequests()
		return nil, err
	}
	e.publish()
	e.idIndex = hashindex.Open(o.FS, o.FS.PathJoin(dir, idIndexDir), idTables{e}, o.Logger)
	return e, nil
}

// begin reads the state of the store, and makes its directory durable.
func (e *Engine) begin(requests context.Context, dir string, o Options) error {
	e.applier = &applier{
		db: e.db, writer: e.writer, settings: keys.Settings(o.Settings),
		progress: keys.Progress{First: 1},
		states:   newStates(o.CacheBytes / statesShare),
		engine:   e,
		sum:      xxhash.New(),
		ids:      make(map[firn.ID]struct{}),
		names:    make(map[string]struct{}),
		ended:    make(map[string]uint64),
	}
	err := e.applier.load()
	if err == nil {
		err = e.openArchive(requests, dir, o)
	}
	if err == nil {
		e.applier.schedules, err = schedules.Load(e.db)
	}
	if err == nil {
		err = e.applier.window.Fill(e.db, e.failure, e.applier.sealed, e.applier.progress.Head)
	}
	ahead := false
	if err == nil {
		ahead, err = e.applier.loadTail()
	}
	if err == nil {
		err = pebbledb.CheckFlushed(e.fs, e.data, e.applier.progress.Index)
	}
	if err == nil && e.applier.version > e.knows {
		err = firn.Errorf(firn.ErrUnsupported, "the store is at cluster version %d, this release knows %d; start it with the release that the other nodes run, or a later one", e.applier.version, e.knows)
	}
	if err == nil {
		err = e.loadSwept()
	}
	if err == nil {
		e.tagIndex, err = tagindex.Open(e.db, e.layers, e.commitPostings, func(stream string, p firn.Position, held []byte) ([]byte, error) {
			return e.currentRecord(context.Background(), stream, p, held)
		})
	}
	if err == nil && !o.ReadOnly && e.applier.progress.Index == 0 {
		err = e.noteEmpty()
	}
	if err == nil && !o.ReadOnly {
		err = diskfs.SyncDir(o.FS, dir)
	}
	if err == nil && !o.ReadOnly { // last, so that nothing is removed from a store that is refused
		err = e.writer.Start(e.db, e.applier.tail.Snapshot(), ahead)
	}
	return err
}

func (e *Engine) openArchive(requests context.Context, dir string, o Options) (err error) {
	settings := archive.Options{Objects: o.Archive, FS: o.FS, CacheDir: o.FS.PathJoin(dir, archiveCacheDir)}
	if !o.ReadOnly {
		settings.CacheBytes = o.ArchiveCacheBytes
	}
	a := e.applier
	if e.store, err = archive.Open(requests, e.db, settings); err != nil {
		return err
	}
	a.offline = e.store.Offline()
	if a.archive, err = archive.Load(e.db); err == nil && (e.dropped() > a.archive.Boundary || int(a.archive.Boundary) > len(a.sealed)) {
		err = firn.Errorf(firn.ErrDamaged, "%d layers are sealed, %d archived and %d dropped; restore this node from another replica or a backup", len(a.sealed), a.archive.Boundary, e.dropped())
	}
	return err
}

// load sets the applier to the state that the store's keys describe.
func (a *applier) load() error {
	if err := a.loadFormat(); err != nil {
		return err
	}
	for _, key := range []struct {
		name  string
		parse func(key, value []byte) error
	}{
		{keys.MetaApplied, func(_, value []byte) (err error) { a.progress, err = keys.ParseProgress(value); return err }},
		{keys.MetaSettings, func(_, value []byte) (err error) {
			a.settings, err = keys.ParseSettings(value)
			a.stored = true
			return err
		}},
		{keys.MetaIdentity, func(_, value []byte) (err error) { a.identity, err = keys.ParseIdentity(value); return err }},
		{keys.MetaScavenged, func(key, value []byte) (err error) { a.scavenges, err = keys.ParseScavenges(key, value); return err }},
		{keys.MetaVersion, func(key, value []byte) (err error) { a.version, err = keys.ParseNumber(key, value); return err }},
	} {
		value, err := pebbledb.Get(a.db, keys.Meta(key.name))
		if err == nil && value != nil {
			err = key.parse(keys.Meta(key.name), value)
		}
		if err != nil {
			return err
		}
	}
	if a.progress.Index > 0 && !a.stored {
		return firn.Errorf(firn.ErrDamaged, "the store has applied entries up to index %d but holds no settings; restore this node from another replica or a backup", a.progress.Index)
	}
	if planted.Is(planted.AppliedTwice) && a.progress.Index > 1 { // the last entry is applied again
		a.progress.Index--
	}
	if planted.Is(planted.PositionReused) && a.progress.Head >= a.progress.First { // the last position is assigned again
		a.progress.Head--
	}
	a.window = window.New(a.settings.Window)
	if err := a.loadLayers(); err != nil {
		return err
	}
	if err := a.loadDefinitions(); err != nil {
		return err
	}
	var err error
	if a.erased, err = erased.Load(a.db, a.progress.Head); err != nil {
		return err
	}
	all, err := groups.Load(a.db, a.definitions.Of(command.ClassGroup))
	a.groups.All = all
	return err
}

// loadSwept reads up to which scavenge this node has removed events.
func (e *Engine) loadSwept() error {
	key := keys.Meta(keys.MetaSwept)
	value, err := pebbledb.Get(e.db, key)
	if err != nil || value == nil {
		return err
	}
	p, err := keys.ParseNumber(key, value)
	e.swept.Store(p)
	return err
}

// loadFormat checks the version of the key space, or writes it into a new
// store.
func (a *applier) loadFormat() error {
	key := keys.Meta(keys.MetaFormat)
	value, err := pebbledb.Get(a.db, key)
	if err != nil {
		return err
	}
	if value != nil {
		version, err := keys.ParseNumber(key, value)
		if err == nil && version != keys.FormatVersion {
			err = firn.Errorf(firn.ErrUnsupported, "the store has format %d; this release reads format %d, so start it with the release that wrote it", version, keys.FormatVersion)
		}
		return err
	}
	it, err := a.db.NewIter(nil)
	if err != nil {
		return err
	}
	empty := !it.First()
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return err
	}
	if !empty {
		return firn.Errorf(firn.ErrDamaged, "the store does not say which format it has; restore this node from another replica or a backup")
	}
	err = a.db.Set(key, keys.AppendNumber(nil, keys.FormatVersion), pebble.NoSync)
	if errors.Is(err, pebble.ErrReadOnly) { // a store that is opened for verification must already exist
		return firn.Errorf(firn.ErrDamaged, "the store holds nothing, not even its format; restore this node from another replica or a backup")
	}
	if err != nil {
		return err
	}
	return a.db.Flush()
}

// loadLayers reads the descriptions of the sealed layers.
func (a *applier) loadLayers() error {
	it, err := pebbledb.PrefixIter(a.db, keys.PrefixLayer)
	if err != nil {
		return err
	}
	defer it.Close()
	next := firn.Position(1)
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		s, _, _, err := keys.ParseLayer(it.Key(), value)
		if err != nil {
			return err
		}
		if s.Number != uint32(len(a.sealed)) || s.First != next {
			return firn.Errorf(firn.ErrDamaged, "layer %d begins at position %d, but after layer %d comes position %d; restore this node from another replica or a backup",
				s.Number, s.First, len(a.sealed)-1, next)
		}
		next = s.Last + 1
		a.sealed = append(a.sealed, s)
	}
	if err := it.Error(); err != nil {
		return err
	}
	if a.progress.Layer != uint32(len(a.sealed)) || a.progress.First != next {
		return firn.Errorf(firn.ErrDamaged, "the open layer should be number %d from position %d on, but there are %d sealed ones up to position %d; restore this node from another replica or a backup",
			a.progress.Layer, a.progress.First, len(a.sealed), next-1)
	}
	return nil
}

// loadTail reads the open layer. ahead reports that a crash has left later events.
func (a *applier) loadTail() (ahead bool, err error) {
	v, ahead, err := layers.ReadOpen(a.db, a.progress.Layer, a.progress.First, int(a.progress.Head-a.progress.First+1))
	if err != nil {
		return false, err
	}
	if a.tail, err = layers.TailOf(v); err != nil {
		return false, err
	}
	for _, entry := range a.tail.IDs {
		if entry.Kind() == keys.IDInStream {
			a.window.Add(entry.Hash, a.tail.First+firn.Position(entry.Place()))
		}
	}
	if planted.Is(planted.DedupForgotten) { // appends from before the start are not recognised
		a.window = window.New(a.settings.Window)
	}
	return ahead, nil
}
