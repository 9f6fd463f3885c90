package tagindex

import (
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/planted"
)

// batchBytes keeps the index's batches small, because Apply's next commit waits for them.
const batchBytes = 64 << 10

// Step removes the sets that no rule needs, and indexes one layer. It reports whether
// there was one. The reader's state must be committed.
func (x *Index) Step(l *lookup.Reader) (worked bool, err error) {
	x.writing.Lock()
	defer x.writing.Unlock()
	sets := setsOf(l.State.Definitions.Rules())
	if err := x.dropExcept(sets); err != nil {
		return false, err
	}
	var next *keys.Layer // the newest that is due, so that new layers do not wait for a new rule
	for _, set := range sets {
		if layer := x.nextLayer(l.State, set); layer != nil && layer.Number >= l.State.Archive.Boundary && (next == nil || layer.Number > next.Number) {
			next = layer
		}
	}
	if next == nil {
		return false, nil
	}
	return true, x.addLayer(l, sets, next)
}

// CatchUp indexes the layers that each search for the query from a position on would
// otherwise read again. The reader's state must be committed.
func (x *Index) CatchUp(l *lookup.Reader, q *match.Query, from firn.Position) error {
	old := len(l.State.Sealed) - recentLayers
	if q == nil || old <= 0 || from > l.State.Sealed[old-1].Last {
		return nil
	}
	sets := setsIn(q.Items)
	for _, set := range sets {
		for next := x.nextLayer(l.State, set); next != nil && next.Number >= l.State.Archive.Boundary && int(next.Number) < old; next = x.nextLayer(l.State, set) {
			l.Step()
			x.writing.Lock()
			err := x.addLayer(l, sets, next)
			x.writing.Unlock()
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// nextLayer returns the first sealed layer that a set lacks, or nil.
func (x *Index) nextLayer(s *lookup.State, set *match.Derivation) *keys.Layer {
	indexed, _ := x.progress(set)
	layer, _ := layers.Find(s.Sealed, indexed.Through+1)
	return layer
}

// addLayer adds a layer to those of the sets that need it next. writing is held.
func (x *Index) addLayer(l *lookup.Reader, sets []*match.Derivation, layer *keys.Layer) error {
	swept := false // then what is in memory may still have the removed events
	err := layers.EachRemoved(l.DB, layer.Number, func(string, *keys.Removed) error { swept = true; return nil })
	load := x.loader(l, layer)
	if swept {
		load = sync.OnceValues(func() (*layers.View, error) { return layers.ReadSealed(l.DB, layer) })
	}
	streams := sync.OnceValues(func() (*shortener, error) {
		v, err := load()
		if err != nil {
			return nil, err
		}
		return newShortener(v.Streams), nil
	})
	for _, set := range sets {
		before, _ := x.progress(set)
		if err != nil || before.Through+1 != layer.First {
			continue
		}
		x.mu.Lock()
		t := x.table(l.State, set, layer)
		x.mu.Unlock()
		if swept {
			t = newTable(set, layer.First)
		}
		var names *shortener
		if err = t.extend(l.DB, layer.Last, load, x.current); err == nil && t.hasTags() {
			names, err = streams()
		}
		if err == nil {
			err = x.write(t, layer, before, names)
		}
	}
	return err
}

// write stores a table. If a crash leaves only some of its blocks, searches ignore them,
// and the next attempt writes the same keys again. Only a table with tags needs names.
func (x *Index) write(t *table, layer *keys.Layer, before keys.Indexed, names *shortener) error {
	b := x.db.NewBatch()
	defer b.Close()
	set := setID(t.set)
	before.Short = true
	if err := setIndexed(b, set, before); err != nil { // no block without its set
		return err
	}
	var key, value []byte
	for term, block := range t.blocks {
		if planted.Is(planted.TagIndexedShort) && block[len(block)-1].Position == layer.Last {
			continue
		}
		key = keys.AppendTermKey(key[:0], term, block[len(block)-1].Position)
		if term.IsTag() {
			block = names.shorten(block)
		}
		value = keys.AppendPostings(value[:0], term, block)
		if err := b.Set(key, value); err != nil {
			return err
		}
		if err := x.commitIfFull(b); err != nil {
			return err
		}
	}
	after := keys.Indexed{Through: layer.Last, NewestID: max(before.NewestID, t.newestID), Short: true}
	if err := setIndexed(b, set, after); err != nil {
		return err
	}
	if err := x.commit(b); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.indexed[set] = after
	delete(x.tables, tableKey{set, layer.Number})
	return nil
}

func setIndexed(b pebbledb.Batch, set uint64, indexed keys.Indexed) error {
	return b.Set(keys.AppendSetKey(nil, keys.PrefixIndexed, set), indexed.Append(nil))
}

func (x *Index) commitIfFull(b pebbledb.Batch) error {
	if b.Len() < batchBytes {
		return nil
	}
	defer pebbledb.Yield()
	defer b.Reset()
	return x.commit(b)
}

// DropUnused removes the sets that the rules do not need, also from memory. The rules must be
// committed. It waits for a layer that is being indexed only if there is such a set.
func (x *Index) DropUnused(rules *match.Rules) error {
	sets := setsOf(rules)
	unused := func(id uint64) bool {
		return !slices.ContainsFunc(sets, func(set *match.Derivation) bool { return setID(set) == id })
	}
	x.mu.Lock()
	maps.DeleteFunc(x.tables, func(k tableKey, _ *table) bool { return unused(k.set) })
	stored := slices.ContainsFunc(slices.Collect(maps.Keys(x.indexed)), unused)
	x.mu.Unlock()
	if !stored {
		return nil
	}
	x.writing.Lock()
	defer x.writing.Unlock()
	return x.dropExcept(sets)
}

// DropOldSets removes the sets that may have long blocks, so that they are indexed again. It must precede
// all other changes. Each set goes in one batch, and the next start drops what a crash has brought back.
func (x *Index) DropOldSets() error {
	x.writing.Lock()
	defer x.writing.Unlock()
	for _, set := range slices.Sorted(maps.Keys(x.indexed)) {
		if x.indexed[set].Short {
			continue
		}
		if err := x.drop(set); err != nil {
			return err
		}
	}
	return nil
}

// dropExcept removes all other sets. writing is held.
func (x *Index) dropExcept(sets []*match.Derivation) error {
	for _, id := range slices.Sorted(maps.Keys(x.indexed)) {
		if slices.ContainsFunc(sets, func(set *match.Derivation) bool { return setID(set) == id }) {
			continue
		}
		if err := x.drop(id); err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) drop(set uint64) error {
	x.mu.Lock()
	delete(x.indexed, set)
	x.mu.Unlock()
	b := x.db.NewBatch()
	defer b.Close()
	for _, prefix := range []byte{keys.PrefixIndexed, keys.PrefixTerm} {
		if err := b.DeleteRange(keys.AppendSetKey(nil, prefix, set), keys.AppendSetKey(nil, prefix, set+1)); err != nil {
			return err
		}
	}
	return x.commit(b)
}
