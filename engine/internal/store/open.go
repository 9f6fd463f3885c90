package store

import (
	"context"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/ingest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// Directories within the engine's.
const (
	ingestDir       = "ingest"        // tables of events that are being written
	archiveCacheDir = "archive-cache" // cached pages of archived layers
)

// Options are those of the engine, with its defaults filled in.
type Options struct {
	FS                vfs.FS
	Dir, DataDir      string
	ReadOnly          bool
	Knows             uint64
	Logger            *slog.Logger
	OnFatal, OnDamage func(error)
	Objects           archive.Objects
	ArchivePatient    bool
	OpenFiles         int

	BlockCacheBytes, LayerCacheBytes, ArchiveCacheBytes int64
}

// Open opens a store. It calls start, which must publish the first state and start the Writer.
func Open(o Options, start func(*Store) error) (*Store, error) {
	closed := make(chan struct{})
	requests, stopRequests := context.WithCancel(context.Background())
	s := &Store{Local: &Local{
		FS: o.FS, Dir: o.Dir, DataDir: o.DataDir, ReadOnly: o.ReadOnly, Knows: o.Knows,
		Failure:      pebbledb.NewFailure(o.Logger, o.OnFatal, o.OnDamage, closed),
		Disk:         pebbledb.Watch(o.FS),
		Cache:        layers.NewCache(o.LayerCacheBytes),
		tagsDue:      make(chan struct{}, 1),
		closed:       closed,
		stopRequests: stopRequests,
	}}
	counting := pebbledb.CountWrites(s.Disk, &s.Steps)
	s.Writer = ingest.New(counting, o.FS.PathJoin(o.Dir, ingestDir), s.Failure)
	hooks := s.Writer.Hooks()
	hooks.ByPrefix, hooks.OpenFiles = s.Purging.Load, o.OpenFiles
	err := s.Failure.Guard(func() (err error) {
		if s.DB, err = pebbledb.Open(counting, o.DataDir, o.BlockCacheBytes, o.ReadOnly, s.Failure, hooks); err != nil {
			return err
		}
		s.Direct = s.DB.Direct()
		if err = s.load(requests, o, start); err != nil {
			s.closing.Do(s.announceClosing) // like Close, so that tasks in the background stop waiting
			s.DB.Close()
		}
		return err
	})
	if err != nil {
		stopRequests()
		return nil, err
	}
	s.IDIndex = hashindex.Open(s.Disk, o.FS.PathJoin(o.Dir, IDIndexDir), idTables{s.Local}, o.Logger)
	return s, nil
}

func (s *Store) load(requests context.Context, o Options, start func(*Store) error) error {
	if err := s.checkFormat(); err != nil {
		return err
	}
	if err := s.checkVersion(); err != nil {
		return err
	}
	swept, err := s.metaNumber(keys.MetaSwept)
	if err != nil {
		return err
	}
	s.SweptThrough.Store(swept)

	settings := archive.Options{Objects: o.Objects, Patient: o.ArchivePatient, FS: o.FS, CacheDir: o.FS.PathJoin(o.Dir, archiveCacheDir)}
	if !o.ReadOnly {
		settings.CacheBytes = o.ArchiveCacheBytes
	}
	if s.Archive, err = archive.Open(requests, s.DB, settings); err != nil {
		return err
	}
	s.applyDB = pebbledb.CountReads(s.DB, &s.Steps)
	s.offline, s.applyOffline = s.Archive.Offline(), s.Archive.OfflineThrough(s.applyDB)
	if s.TagIndex, err = tagindex.Open(s.DB, s.Cache, s.Commit, s.currentRecord); err != nil {
		return err
	}
	return start(s)
}

// metaNumber returns a number of the store's metadata, or 0 if it is not set.
func (s *Local) metaNumber(name string) (uint64, error) {
	key := keys.Meta(name)
	value, err := pebbledb.Get(s.DB, key)
	if err != nil || value == nil {
		return 0, err
	}
	return keys.ParseNumber(key, value)
}
