package pebbledb

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/sstable/block/blockkind"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// directTable is the open table of a layer, or the note that it has no suitable one.
type directTable struct {
	users   atomic.Int32 // readers, and Direct while it lists the table
	files   []string     // that overlap the layer; nil: not known yet. Guarded by directTables.mu
	opening sync.Once

	// Set while opening, then only read.
	options sstable.ReaderOptions
	reader  *sstable.Reader // nil: the layer is left to Pebble
	file    vfs.File        // the reader's, without checkedTable, which expects one block in a read
	schema  *colblk.KeySchema
	indexes []block.Handle
	bounds  []string // bounds[i] is at or above the keys of indexes[i]; the last index needs none
}

var errUnsuitable = errors.New("the table has more than plain values in columnar blocks")

func (t *directTable) open(fs vfs.FS, path string) (err error) {
	if t.file, err = fs.Open(path, vfs.RandomReadsOption); err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(checkedTable{File: t.file})
	if err != nil {
		return errors.Join(err, t.file.Close())
	}
	reader, err := sstable.NewReader(context.Background(), readable, t.options)
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	t.reader = reader
	if err := t.readLayout(); err != nil {
		t.close()
		return err
	}
	return nil
}

func (t *directTable) readLayout() error {
	properties, err := t.reader.ReadPropertiesBlock(context.Background(), nil)
	if err != nil {
		return err
	}
	onlyPoints := t.reader.Attributes&^sstable.AttributeTwoLevelIndex == sstable.AttributePointKeys
	t.schema = t.options.KeySchemas[properties.KeySchemaName] // only columnar tables name one
	if !onlyPoints || properties.NumDeletions+properties.NumMergeOperands > 0 || t.schema == nil {
		return errUnsuitable
	}
	layout, err := t.reader.Layout()
	if err != nil {
		return err
	}
	t.indexes = layout.Index
	if len(t.indexes) == 1 {
		return nil
	}
	var top colblk.IndexIter
	if err := t.loadIndex(&top, layout.TopIndex); err != nil {
		return err
	}
	for ok := top.First(); ok && len(t.bounds) < len(t.indexes)-1; ok = top.Next() {
		t.bounds = append(t.bounds, string(top.Separator()))
	}
	return top.Close()
}

// loadIndex reads an index block through Pebble's cache.
func (t *directTable) loadIndex(into *colblk.IndexIter, at block.Handle) error {
	buffer, err := t.reader.BlockReader().Read(context.Background(), block.NoReadEnv, nil, at, blockkind.Index, colblk.InitIndexBlockMetadata)
	if err != nil {
		return err
	}
	return into.InitHandle(comparer, buffer, block.NoTransforms)
}

// release ends one use of the table, which may be nil.
func (t *directTable) release() {
	if t != nil && t.users.Add(-1) == 0 && t.reader != nil {
		t.close()
	}
}

func (t *directTable) close() {
	_ = t.reader.Close() // it was only read
	t.reader = nil
	t.options.CacheOpts.CacheHandle.EvictFile(t.options.CacheOpts.FileNum)
}
