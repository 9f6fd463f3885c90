package pebbledb

import (
	"context"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// DB is an open store. It is safe for concurrent use. It has no write-ahead log, so a write is
// durable only after a flush. Methods without a comment are those of [pebble.DB].
type DB interface {
	Reader
	NewSnapshot() Reader
	// Direct returns the way past the block cache. It is nil for [OpenCopy].
	Direct() Direct

	Set(key, value []byte) error
	Delete(key []byte) error
	NewBatch() Batch

	// NewTableWriter returns a writer of a table of events that this store can ingest.
	NewTableWriter(file vfs.File, sizes BlockSizes) TableWriter
	Ingest(ctx context.Context, paths []string) (overlappedMemTable bool, err error)
	IngestAndExcise(ctx context.Context, paths []string, span KeyRange) (overlappedMemTable bool, err error)
	Excise(ctx context.Context, span KeyRange) error

	Flush() error
	AsyncFlush() (flushed <-chan struct{}, err error)
	Compact(ctx context.Context, lower, upper []byte) error
	Checkpoint(dir string) error

	// Tables returns the tables in use, from level 0 down.
	Tables(q TableQuery) ([]Table, error)
	EstimateDiskUsage(lower, upper []byte) (uint64, error)
	Metrics() Metrics
}

// KeyRange is the keys from Start to before End.
type KeyRange struct{ Start, End []byte }

// ErrReadOnly is the error of a write to a store that was opened for reading.
var ErrReadOnly = pebble.ErrReadOnly

type database struct {
	*pebble.DB
	direct *directTables // nil for a copy
}

func (db *database) NewIter(o *IterOptions) (Iterator, error) {
	return wrapIterator(db.DB.NewIter(o.forPebble()))
}

func (db *database) NewSnapshot() Reader { return snapshot{db.DB.NewSnapshot()} }

func (db *database) Direct() Direct {
	if db.direct == nil {
		return nil
	}
	return db.direct
}

func (db *database) Set(key, value []byte) error { return db.DB.Set(key, value, pebble.NoSync) }

func (db *database) Delete(key []byte) error { return db.DB.Delete(key, pebble.NoSync) }

func (db *database) NewBatch() Batch { return batch{db.DB.NewBatch()} }

func (db *database) Ingest(ctx context.Context, paths []string) (bool, error) {
	stats, err := db.IngestWithStats(ctx, paths)
	return stats.MemtableOverlappingFiles > 0, err
}

func (db *database) IngestAndExcise(ctx context.Context, paths []string, span KeyRange) (bool, error) {
	stats, err := db.DB.IngestAndExcise(ctx, paths, nil, nil, pebble.KeyRange(span))
	return stats.MemtableOverlappingFiles > 0, err
}

func (db *database) Excise(ctx context.Context, span KeyRange) error {
	return db.DB.Excise(ctx, pebble.KeyRange(span))
}

func (db *database) Compact(ctx context.Context, lower, upper []byte) error {
	return db.DB.Compact(ctx, lower, upper, false)
}

func (db *database) Checkpoint(dir string) error { return db.DB.Checkpoint(dir) }

func (db *database) Close() error {
	err := db.DB.Close()
	if db.direct != nil {
		db.direct.close()
	}
	return err
}

type snapshot struct{ *pebble.Snapshot }

func (s snapshot) NewIter(o *IterOptions) (Iterator, error) {
	return wrapIterator(s.Snapshot.NewIter(o.forPebble()))
}
