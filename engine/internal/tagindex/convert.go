package tagindex

import (
	"maps"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

const (
	stepBytes    = 256 << 10 // of keys and values that a step of a conversion passes
	compactBytes = 64 << 20  // of long blocks, after which their space is freed
)

// Conversion replaces long blocks by short ones under the same keys, so that the index is
// complete at all times. It stores no position, which would be a tag's hash: after a crash, the
// next one passes over the short blocks. It needs cluster version 4.
type Conversion struct {
	Index   *Index
	Compact func(lower, upper []byte) error // rewrites the tables with some keys

	set       uint64
	next      []byte // the first key that it has not passed; nil: no set is begun
	compacted []byte // the first key whose old value may still be in a table
	replaced  int    // bytes since then
	names     map[uint32]*shortener
}

// Step converts some blocks. It reports whether there was anything to do.
func (c *Conversion) Step(l *lookup.Reader) (worked bool, err error) {
	if c.next == nil && !c.beginSet() {
		return false, nil
	}
	end := keys.AppendSetKey(nil, keys.PrefixTerm, c.set+1)
	if err := c.convert(l, end); err != nil {
		return true, err
	}
	ended := slices.Equal(c.next, end)
	if ended || c.replaced >= compactBytes {
		if err := c.Compact(c.compacted, c.next); err != nil {
			return true, err
		}
		c.compacted, c.replaced = c.next, 0
	}
	if !ended {
		return true, nil
	}
	c.next = nil
	return true, c.Index.markShort(c.set)
}

// beginSet chooses a set that may have long blocks, if there is one.
func (c *Conversion) beginSet() bool {
	x := c.Index
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, set := range slices.Sorted(maps.Keys(x.indexed)) {
		if !x.indexed[set].Short {
			c.set, c.next = set, keys.AppendSetKey(nil, keys.PrefixTerm, set)
			c.compacted = c.next
			return true
		}
	}
	return false
}

// convert commits one batch. It holds writing from reading to committing, or it could bring back
// postings that were removed meanwhile.
func (c *Conversion) convert(l *lookup.Reader, end []byte) error {
	x := c.Index
	x.writing.Lock()
	defer x.writing.Unlock()
	x.short = true
	it, err := x.db.NewIter(&pebbledb.IterOptions{LowerBound: c.next, UpperBound: end})
	if err != nil {
		return err
	}
	defer it.Close()
	b := x.db.NewBatch()
	defer b.Close()
	var block []keys.Posting
	var short []byte
	passed, known := 0, len(c.names) // reading a layer's names is enough for a step
	for ok := it.First(); ok && passed < stepBytes && b.Len() < batchBytes && len(c.names) == known; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		passed += len(it.Key()) + len(value)
		term, last, _ := keys.ParseTermKey(it.Key())
		if !keys.IsLongBlock(term, value) {
			continue
		}
		if block, err = keys.ParsePostings(block[:0], it.Key(), value); err != nil {
			return err
		}
		if layer, sealed := layers.Find(l.State.Sealed, last); sealed { // else it was sealed just now, or before a crash
			names, err := c.shortener(l, layer)
			if err != nil {
				return err
			}
			block = names.shorten(block)
		}
		short = keys.AppendPostings(short[:0], term, block)
		if err := b.Set(it.Key(), short); err != nil {
			return err
		}
		c.replaced += len(value)
	}
	if c.next = end; it.Valid() {
		c.next = slices.Clone(it.Key())
	}
	if err := it.Error(); err != nil || b.Empty() {
		return err
	}
	return x.commit(b)
}

func (c *Conversion) shortener(l *lookup.Reader, layer *keys.Layer) (*shortener, error) {
	if c.names == nil {
		c.names = map[uint32]*shortener{}
	}
	if c.names[layer.Number] == nil {
		streams, err := streamsOf(l, layer)
		if err != nil {
			return nil, err
		}
		c.names[layer.Number] = newShortener(streams)
	}
	return c.names[layer.Number], nil
}

// streamsOf returns the streams of a sealed layer without reading its events.
func streamsOf(l *lookup.Reader, layer *keys.Layer) ([]string, error) {
	if v := l.InMemory(layer.Number); v != nil { // Pebble may not have it yet
		return v.Streams, nil
	}
	streams := map[string]bool{}
	for p := layer.First; p <= layer.Last; p += keys.ChunkEvents {
		chunk, err := layers.ReadChunk(l.DB, layer, p)
		if err != nil {
			return nil, err
		}
		for _, name := range chunk.Names {
			streams[name] = true
		}
	}
	return slices.Collect(maps.Keys(streams)), nil
}

// markShort notes that a set has no long blocks, unless it was dropped.
func (x *Index) markShort(set uint64) error {
	x.writing.Lock()
	defer x.writing.Unlock()
	indexed, exists := x.indexed[set]
	if !exists {
		return nil
	}
	indexed.Short = true
	b := x.db.NewBatch()
	defer b.Close()
	if err := setIndexed(b, set, indexed); err != nil {
		return err
	}
	if err := x.commit(b); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.indexed[set] = indexed
	return nil
}
