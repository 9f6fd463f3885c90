package tagindex

import (
	"slices"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Search finds the candidates for a query among some positions. Between two calls it
// holds no resources of Pebble.
type Search struct {
	Index     *Index
	Items     []match.Item // none: every event is a candidate
	Left      lookup.Positions
	Backwards bool

	// Scope names the stream, category or prefix that the caller wants. The search ignores
	// it, but [Misses] keeps the searches of different scopes apart.
	Scope [3]string

	// Spend is told of work before it is done, unless it is nil. A seek is one step. An error ends
	// the search.
	Spend func(steps int) error

	// FirstWanted returns a position before which the caller wants no more events of a category. Unless it
	// is nil, a forward search may leave those out, and then sets Skipped.
	FirstWanted func(category string) (firn.Position, error)
	Skipped     bool

	skips    []skipping     // for each item, if [Misses] has prepared the search
	steps    int            // seeks so far
	progress *atomic.Uint64 // [lookup.Reader.Steps] of the caller

	// The segment that is being searched: the indexed layers, or one other layer.
	segment lookup.Positions
	sets    []*match.Derivation
	tables  []*table // for each set; nil: its postings are in Pebble
	it      pebbledb.Iterator
	key     []byte
	err     error
}

// eventsPerStep is how many events can be added to a table for one step.
const eventsPerStep = 8

// Done reports whether all positions were searched.
func (s *Search) Done() bool { return s.Left.From > s.Left.To }

// SkipTo makes a forward search continue at a position, unless it is further already.
// The visit function of Next may call it.
func (s *Search) SkipTo(p firn.Position) { s.Left.From = max(s.Left.From, p) }

// Next visits the next candidates in order, until visit returns false or a segment ends.
func (s *Search) Next(l *lookup.Reader, visit func(keys.Posting) (more bool, err error)) error {
	defer s.closeIterator()
	s.progress = l.Steps
	root := s.skipping(0, everything{s})
	if s.segment = s.Left; len(s.Items) > 0 {
		if err := s.openSegment(l); err != nil {
			return err
		}
		root = s.cursor()
	}
	for {
		p := root.seek(s.start(s.Left))
		switch {
		case s.err != nil:
			return s.err
		case p.Position != 0:
			s.pass(p.Position)
		case s.Backwards:
			s.pass(s.segment.From)
			return nil
		default:
			s.pass(s.segment.To)
			return nil
		}
		if more, err := visit(p); !more || err != nil {
			return err
		}
	}
}

// openSegment prepares the segment with the next position.
func (s *Search) openSegment(l *lookup.Reader) error {
	if s.sets == nil {
		s.sets = setsIn(s.Items)
		s.tables = make([]*table, len(s.sets))
	}
	layer := layerAt(l.State, s.start(s.Left))
	err := s.chooseSources(l.State, &layer)
	load := s.Index.loader(l, &layer)
	for _, t := range s.tables {
		if t != nil && err == nil && s.Spend != nil {
			err = s.Spend(t.lacks(layer.Last) / eventsPerStep)
		}
		if t != nil && err == nil {
			err = t.extend(l.DB, layer.Last, load, s.Index.current)
		}
	}
	return err
}

// chooseSources opens the iterator under the same lock under which it reads the sets'
// progress. So the iterator has their keys, even if a set is dropped right afterwards.
func (s *Search) chooseSources(state *lookup.State, layer *keys.Layer) (err error) {
	x := s.Index
	x.mu.Lock()
	defer x.mu.Unlock()
	for i, set := range s.sets {
		if through := x.indexed[setID(set)].Through; through >= layer.First {
			s.tables[i], s.segment.To = nil, min(s.segment.To, through)
			continue
		}
		if s.tables[i] == nil || s.tables[i].first != layer.First {
			s.tables[i] = x.table(state, set, layer)
		}
		s.segment = lookup.Positions{From: max(s.segment.From, layer.First), To: min(s.segment.To, layer.Last)}
	}
	if slices.Contains(s.tables, nil) {
		s.it, err = pebbledb.PrefixIter(pebbledb.CountReads(x.db, s.progress), keys.PrefixTerm)
	}
	return err
}

// step counts a seek.
func (s *Search) step() {
	s.steps++
	if s.Spend != nil && s.err == nil {
		s.err = s.Spend(1)
	}
	if s.progress != nil {
		s.progress.Add(1)
	}
}

func (s *Search) closeIterator() {
	if s.it != nil {
		s.it.Close()
		s.it = nil
	}
}

// setsIn returns the sets with the terms of a query.
func setsIn(items []match.Item) []*match.Derivation {
	sets := []*match.Derivation{nil}
	for i := range items {
		for _, tag := range items[i].Tags {
			if !slices.Contains(sets, tag.Derived) {
				sets = append(sets, tag.Derived)
			}
		}
	}
	return sets
}

// The rest hides the direction of the search.

func (s *Search) start(of lookup.Positions) firn.Position {
	if s.Backwards {
		return of.To
	}
	return of.From
}

func (s *Search) before(a, b firn.Position) bool { return a != b && a < b != s.Backwards }

func (s *Search) after(p firn.Position) firn.Position {
	if s.Backwards {
		return p - 1
	}
	return p + 1
}

func (s *Search) pass(p firn.Position) {
	if s.Backwards {
		s.Left.To = p - 1
	} else {
		s.SkipTo(p + 1)
	}
}

func (s *Search) inSegment(p firn.Position) bool { return s.segment.From <= p && p <= s.segment.To }
