package tagindex

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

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
func (p *Pruning) Step(committing func(pebbledb.Batch) error) error {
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
			err = b.Delete(it.Key())
		} else if len(kept) < len(block) {
			err = b.Set(it.Key(), keys.AppendPostings(nil, term, kept))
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
