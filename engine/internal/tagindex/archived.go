package tagindex

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Apply may wait for the index's lock, so nothing here reads an object.

// Lacks returns the oldest sealed layer that some set lacks, or nil.
func (x *Index) Lacks(s *lookup.State) (oldest *keys.Layer) {
	for _, set := range setsOf(s.Definitions.Rules()) {
		if layer := x.nextLayer(s, set); layer != nil && (oldest == nil || layer.Number < oldest.Number) {
			oldest = layer
		}
	}
	return oldest
}

// Covers reports whether all sets have a layer. Only then may the layer be dropped, since indexing
// reads it.
func (x *Index) Covers(s *lookup.State, layer *keys.Layer) bool {
	return !slices.ContainsFunc(setsOf(s.Definitions.Rules()), func(set *match.Derivation) bool {
		indexed, _ := x.progress(set)
		return indexed.Through < layer.Last
	})
}

// AddArchived adds a layer before the boundary to the sets that need it next. The view has the
// current records, and none that this node has swept.
func (x *Index) AddArchived(s *lookup.State, layer *keys.Layer, v *layers.View) error {
	for _, set := range setsOf(s.Definitions.Rules()) {
		if before, _ := x.progress(set); before.Through+1 != layer.First {
			continue
		}
		t, err := tableOf(set, layer, v)
		if err != nil {
			return err
		}
		if err := x.writeIfNext(t, layer, newShortener(v.Streams)); err != nil {
			return err
		}
	}
	return nil
}

// tableOf returns the table of a view that has the current records.
func tableOf(set *match.Derivation, layer *keys.Layer, v *layers.View) (*table, error) {
	t := newTable(set, layer.First)
	asIs := func(_ pebbledb.Reader, _ string, _ firn.Position, held []byte) ([]byte, error) { return held, nil }
	return t, t.extend(nil, layer.Last, func() (*layers.View, error) { return v, nil }, asIs)
}

func (x *Index) writeIfNext(t *table, layer *keys.Layer, names *shortener) error {
	x.writing.Lock()
	defer x.writing.Unlock()
	before, _ := x.progress(t.set)
	if before.Through+1 != layer.First {
		return nil
	}
	return x.write(t, layer, before, names)
}

// Missing returns the position of an event that lacks a posting or has a wrong one, or 0. The view
// is as for [Index.AddArchived]. [Checker] cannot compare archived layers, since it has no events.
func (x *Index) Missing(s *lookup.State, layer *keys.Layer, v *layers.View) (firn.Position, error) {
	sets := setsOf(s.Definitions.Rules())
	search := &Search{Index: x, segment: lookup.Positions{From: layer.First, To: layer.Last}, sets: sets, tables: make([]*table, len(sets))}
	defer search.closeIterator()
	if err := search.chooseSources(s, layer); err != nil {
		return 0, err
	}
	for i, set := range sets {
		if search.tables[i] != nil { // the set has yet to get the layer
			continue
		}
		t, err := tableOf(set, layer, v)
		if err != nil {
			return 0, err
		}
		for term, block := range t.blocks {
			stored := search.term(set, term.Hash)
			for _, want := range block {
				if !agrees(stored.seek(want.Position), want) {
					return want.Position, search.err
				}
			}
		}
	}
	return 0, nil
}

// agrees reports whether a stored posting leads to the event of a complete one.
func agrees(stored, want keys.Posting) bool {
	return stored.MayBeOf(want.Stream) && stored.Position == want.Position && stored.Revision == want.Revision && keys.ShortType(stored.Type) == keys.ShortType(want.Type)
}

// Warm fetches the archived events of some postings side by side.
func (x *Index) Warm(l *lookup.Reader, postings []keys.Posting) error {
	if !l.IsCold(0) {
		return nil
	}
	cold := slices.DeleteFunc(slices.Clone(postings), func(p keys.Posting) bool { return !l.IsCold(layerAt(l.State, p.Position).Number) })
	if len(cold) < 2 {
		return nil
	}
	return l.Warm(len(cold), func(own *lookup.Reader, i int) error {
		_, err := (&Fetcher{Index: x, Singly: true}).Event(own, cold[i])
		return err
	})
}
