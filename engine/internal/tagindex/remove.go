package tagindex

import (
	"cmp"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// CommitReplacement commits a batch that changes events of a layer. The same batch removes the
// postings of all versions in before, except those that the event's version in after has.
// No event may gain a posting. It calls commit once the batch is complete.
func (x *Index) CommitReplacement(l *lookup.Reader, b pebbledb.Batch, layer *keys.Layer, before, after []lookup.Event, commit func() error) error {
	x.writing.Lock()
	defer x.writing.Unlock()
	sets := setsOf(l.State.Definitions.Rules())
	if err := x.dropExcept(sets); err != nil { // their terms are not known
		return err
	}
	sets = slices.DeleteFunc(sets, func(set *match.Derivation) bool {
		indexed, begun := x.progress(set)
		return !begun || indexed.Through+1 < layer.First
	})
	if err := x.addLayer(l, sets, layer); err != nil { // a crash may have left a part of it
		return err
	}
	for _, set := range sets {
		lost, err := termsOf(set, layer, before)
		if err != nil {
			return err
		}
		kept, err := termsOf(set, layer, after)
		if err != nil {
			return err
		}
		if err := x.removePostings(b, lost, kept); err != nil {
			return err
		}
	}
	x.mu.Lock()
	maps.DeleteFunc(x.tables, func(k tableKey, _ *table) bool { return k.layer == layer.Number })
	x.mu.Unlock()
	if err := x.addFences(b); err != nil {
		return err
	}
	return commit()
}

// termsOf returns a table of some events.
func termsOf(set *match.Derivation, layer *keys.Layer, events []lookup.Event) (*table, error) {
	slices.SortFunc(events, func(a, b lookup.Event) int { return cmp.Compare(a.Node.Position, b.Node.Position) })
	t := newTable(set, layer.First)
	for i := range events {
		if err := t.add(keys.Posting{Position: events[i].Node.Position, Stream: events[i].Stream}, events[i].Stored); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// removePostings rewrites the blocks that have postings of one table which the other lacks.
func (x *Index) removePostings(b pebbledb.Batch, lost, kept *table) error {
	it, err := pebbledb.PrefixIter(x.db, keys.PrefixTerm)
	if err != nil {
		return err
	}
	defer it.Close()
	var block []keys.Posting
	for term, postings := range lost.blocks {
		removed := func(p keys.Posting) bool { return lost.has(term, p.Position) && !kept.has(term, p.Position) }
		done := firn.Position(0)
		for _, p := range postings {
			if p.Position <= done || !removed(p) {
				continue
			}
			if !it.SeekPrefixGE(keys.AppendTermKey(nil, term, p.Position)) {
				if err := it.Error(); err != nil {
					return err
				}
				break
			}
			value, err := it.ValueAndErr()
			if err != nil {
				return err
			}
			if block, err = keys.ParsePostings(block[:0], it.Key(), value); err != nil {
				return err
			}
			_, done, _ = keys.ParseTermKey(it.Key())
			if block = slices.DeleteFunc(block, removed); len(block) == 0 {
				err = b.Delete(it.Key())
			} else {
				err = b.Set(it.Key(), keys.AppendPostings(nil, term, block))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// Cut removes what is indexed after the end of a layer. Nothing else may use the index
// meanwhile.
func (x *Index) Cut(to firn.Position) error {
	x.spans.byTerm = nil
	b := x.db.NewBatch()
	defer b.Close()
	err := pebbledb.Each(x.db, []byte{keys.PrefixTerm}, []byte{keys.PrefixTerm + 1}, func(key, _ []byte) error {
		if _, last, _ := keys.ParseTermKey(key); last <= to {
			return nil
		}
		if err := b.Delete(key); err != nil {
			return err
		}
		return x.commitIfFull(b)
	})
	for set, indexed := range x.indexed {
		indexed.Through = min(indexed.Through, to)
		x.indexed[set] = indexed
		if err == nil {
			err = setIndexed(b, set, indexed)
		}
	}
	if err != nil {
		return err
	}
	return x.commit(b)
}
