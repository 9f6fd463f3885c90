package pebbledb

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
)

// DirectLayers is the number of layers whose tables stay open, unless descriptors are short.
const DirectLayers = 512

// Direct keeps the tables of sealed layers open, so that a [DirectReader] can read their events
// past Pebble's block cache. Pebble's iterators have no such option. In a large store they
// allocate, cache and evict nearly every block that they read, which costs more than reading it.
//
// A table stands for its layer only while all of these hold:
//
//  1. The layer is sealed and saved. The caller knows that.
//  2. No memtable has a key of its events; see [Direct.Suspend].
//  3. No other table overlaps them, and this one has only plain values, one for each key.
//
// It is safe for concurrent use.
type Direct interface {
	// NewReader returns a reader that has no layer yet.
	NewReader() DirectReader

	// Layers returns how many of the newest layers can be read directly.
	Layers() int

	// CacheBytes returns the size of Pebble's block cache.
	CacheBytes() int64

	// Repeats notes a read that begins at a key, and reports whether the same one was made lately.
	// Such a read is faster through the cache. About as many are remembered as fit into it.
	Repeats(key []byte) bool

	// Suspend must be called before a layer's events change. It leaves the layer to Pebble until the
	// end of a [Direct.Flush] that began after committed was called. Changes must not overlap.
	Suspend(layer uint32) (committed func())

	// Flush calls flush, which must write all that was committed to tables, and ends the suspensions
	// that were waiting for it.
	Flush(flush func() error) error
}

type directTables struct {
	// Set by Open, then only read.
	db         *pebble.DB
	fs         vfs.FS
	dir        string
	damaged    *atomic.Bool
	options    sstable.ReaderOptions
	cacheBytes int64
	layers     int

	recent []atomic.Uint32 // hashes of keys; see Repeats

	mu        sync.Mutex
	tables    map[uint32]*directTable
	suspended map[uint32]*suspension
}

// suspension is the newest change of a layer.
type suspension struct{ committed bool }

func (d *directTables) attach(db *pebble.DB, dir string, o *pebble.Options, f *Failure, layers int) {
	d.layers = layers
	d.db, d.fs, d.dir, d.damaged = db, o.FS.Unwrap(), dir, &f.damaged
	d.cacheBytes = o.CacheSize - UnflushedBytesMax
	d.recent = make([]atomic.Uint32, 1+d.cacheBytes/(2*largeBlock))
	d.options = ReaderOptions()
	d.options.CacheOpts.CacheHandle = o.Cache.NewHandle() // for index blocks

	d.mu.Lock() // Pebble may be removing files already
	defer d.mu.Unlock()
	d.tables, d.suspended = map[uint32]*directTable{}, map[uint32]*suspension{}
}

func (d *directTables) Layers() int { return d.layers }

func (d *directTables) CacheBytes() int64 { return d.cacheBytes }

func (d *directTables) Repeats(key []byte) bool {
	hash := xxhash.Sum64(key)
	return d.recent[hash%uint64(len(d.recent))].Swap(uint32(hash>>32)) == uint32(hash>>32)
}

// acquire returns the table of a layer, which the caller must release, or nil.
func (d *directTables) acquire(layer uint32) *directTable {
	if d.damaged.Load() {
		return nil
	}
	t := d.entry(layer)
	if t == nil {
		return nil
	}
	t.opening.Do(func() { d.open(layer, t) })
	if t.reader == nil {
		t.release()
		return nil
	}
	return t
}

func (d *directTables) entry(layer uint32) *directTable {
	var evicted *directTable
	defer func() { evicted.release() }()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.suspended[layer] != nil {
		return nil
	}
	t := d.tables[layer]
	if t == nil {
		if len(d.tables) > d.layers { // one more, for a scan of older layers
			oldest := slices.Min(slices.Collect(maps.Keys(d.tables)))
			evicted = d.tables[oldest]
			delete(d.tables, oldest)
		}
		t = new(directTable)
		t.users.Store(1)
		d.tables[layer] = t
	}
	t.users.Add(1)
	return t
}

// open leaves t without a reader if the layer has no suitable table. It drops errors, because
// Pebble then reads the same file and reports them.
func (d *directTables) open(layer uint32, t *directTable) {
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixEvent, layer), keys.AppendLayerKey(nil, keys.PrefixEvent, layer+1)
	levels, err := d.db.SSTables(pebble.WithKeyRangeFilter(lower, upper))
	if err != nil {
		return
	}
	found := slices.Concat(levels...)
	files := make([]string, len(found))
	for i := range found {
		files[i] = fileName(&found[i])
	}
	d.mu.Lock()
	t.files = files
	d.mu.Unlock()
	// Versions of a key differ in their sequence numbers.
	if len(found) != 1 || found[0].Virtual || found[0].SmallestSeqNum != found[0].LargestSeqNum {
		return
	}
	t.options = d.options
	t.options.CacheOpts.FileNum = found[0].BackingSSTNum
	_ = t.open(d.fs, d.fs.PathJoin(d.dir, files[0]))
}

// forget closes tables, as soon as their readers have finished.
func (d *directTables) forget(unwanted func(layer uint32, t *directTable) bool) {
	var forgotten []*directTable
	d.mu.Lock()
	for layer, t := range d.tables {
		if unwanted(layer, t) {
			forgotten = append(forgotten, t)
			delete(d.tables, layer)
		}
	}
	d.mu.Unlock()
	for _, t := range forgotten {
		t.release()
	}
}

// forgetFile is called before Pebble removes a table. An open file would keep its bytes on the disk.
func (d *directTables) forgetFile(name string) {
	d.forget(func(_ uint32, t *directTable) bool { return t.files == nil || slices.Contains(t.files, name) })
}

func (d *directTables) Suspend(layer uint32) (committed func()) {
	s := new(suspension)
	d.mu.Lock()
	d.suspended[layer] = s
	d.mu.Unlock()
	d.forget(func(other uint32, _ *directTable) bool { return other == layer })
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		s.committed = true
	}
}

func (d *directTables) Flush(flush func() error) error {
	d.mu.Lock()
	covered := maps.Clone(d.suspended)
	maps.DeleteFunc(covered, func(_ uint32, s *suspension) bool { return !s.committed })
	d.mu.Unlock()
	if err := flush(); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.suspended, func(layer uint32, s *suspension) bool { return covered[layer] == s })
	return nil
}

// close is called after Pebble and all readers are closed.
func (d *directTables) close() {
	d.forget(func(uint32, *directTable) bool { return true })
	d.options.CacheOpts.CacheHandle.Close()
}
