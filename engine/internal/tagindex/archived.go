package tagindex

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"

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

// Covers reports whether all sets have a layer, and no long block. Only then may the layer be
// dropped, since indexing and converting read it.
func (x *Index) Covers(s *lookup.State, layer *keys.Layer) bool {
	return !slices.ContainsFunc(setsOf(s.Definitions.Rules()), func(set *match.Derivation) bool {
		indexed, _ := x.progress(set)
		return indexed.Through < layer.Last || !indexed.Short
	})
}

// AddArchived adds a layer before the boundary to the sets that need it next. The view has the
// current records, and none that this node has swept.
func (x *Index) AddArchived(s *lookup.State, layer *keys.Layer, v *layers.View) error {
	asIs := func(_ string, _ firn.Position, held []byte) ([]byte, error) { return held, nil }
	for _, set := range setsOf(s.Definitions.Rules()) {
		if before, _ := x.progress(set); before.Through+1 != layer.First {
			continue
		}
		t := newTable(set, layer.First)
		if err := t.extend(layer.Last, func() (*layers.View, error) { return v, nil }, asIs); err != nil {
			return err
		}
		if err := x.writeIfNext(t, layer, newShortener(v.Streams)); err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) writeIfNext(t *table, layer *keys.Layer, names *shortener) error {
	x.writing.Lock()
	defer x.writing.Unlock()
	before, begun := x.progress(t.set)
	if before.Through+1 != layer.First {
		return nil
	}
	before.Short = before.Short || !begun
	return x.write(t, layer, before, names)
}

// Pruning removes postings by their positions. The terms that archived events have had are not
// known without the bucket, and not at all once their object is replaced. So it reads the whole index.
type Pruning struct {
	index   *Index
	removed func(firn.Position) bool
	erased  map[firn.Position]bool
	sets    map[uint64]bool // those in kept
	kept    map[posted]bool // the postings that erased events still have
	next    []byte          // nil: it has ended
}

type posted struct {
	term keys.Term
	at   firn.Position
}

// Prune begins to remove the postings of removed events, and those that erased events have lost.
func (x *Index) Prune(s *lookup.State, removed func(firn.Position) bool, erased []lookup.Event) (*Pruning, error) {
	p := &Pruning{
		index: x, removed: removed, next: []byte{keys.PrefixTerm},
		erased: map[firn.Position]bool{}, sets: map[uint64]bool{}, kept: map[posted]bool{},
	}
	for _, set := range setsOf(s.Definitions.Rules()) {
		p.sets[setID(set)] = true
		for _, e := range erased {
			t, err := termsOf(set, &keys.Layer{First: e.Node.Position}, []lookup.Event{e})
			if err != nil {
				return nil, err
			}
			for term := range t.blocks {
				p.kept[posted{term, e.Node.Position}] = true
			}
			p.erased[e.Node.Position] = true
		}
	}
	return p, nil
}

// More reports whether there is another step.
func (p *Pruning) More() bool { return p.next != nil }

// pruneBlocks is the number of blocks that one step reads.
const pruneBlocks = 4096

// Step prunes the next blocks. It shows its batch to committing.
func (p *Pruning) Step(committing func(*pebble.Batch) error) error {
	x := p.index
	x.writing.Lock()
	defer x.writing.Unlock()
	it, err := pebbledb.PrefixIter(x.db, keys.PrefixTerm)
	if err != nil {
		return err
	}
	defer it.Close()
	b := x.db.NewBatch()
	defer b.Close()
	var block []keys.Posting
	ok := it.SeekGE(p.next)
	for n := 0; ok && n < pruneBlocks && b.Len() < batchBytes; ok, n = it.Next(), n+1 {
		value, err := it.ValueAndErr()
		if err == nil {
			block, err = keys.ParsePostings(block[:0], it.Key(), value)
		}
		if err != nil {
			return err
		}
		term, _, _ := keys.ParseTermKey(it.Key())
		kept := slices.DeleteFunc(block, func(e keys.Posting) bool { return p.isLost(term, e.Position) })
		if len(kept) == 0 {
			err = b.Delete(it.Key(), nil)
		} else if len(kept) < len(block) {
			err = b.Set(it.Key(), keys.AppendPostings(nil, term, kept), nil)
		}
		if err != nil {
			return err
		}
	}
	if p.next = nil; ok {
		p.next = bytes.Clone(it.Key())
	}
	if err := it.Error(); err != nil || b.Empty() {
		return err
	}
	if err := committing(b); err != nil {
		return err
	}
	return x.commit(b)
}

func (p *Pruning) isLost(term keys.Term, at firn.Position) bool {
	return p.removed(at) || p.erased[at] && p.sets[term.Set] && !p.kept[posted{term, at}]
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
