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

// rarePostings is the most postings of a rare tag.
const rarePostings = 4

// RareThrough returns a position up to which each item of a query has a rare tag, counted from a
// position on, or 0. It looks only at the table of the open layer, and costs far less than a [Search].
func (x *Index) RareThrough(s *lookup.State, q *match.Query, from firn.Position) firn.Position {
	if q == nil || from < s.Progress.First {
		return 0
	}
	return x.rareInOpenLayer(s, q, from, rarePostings)
}

func (x *Index) rareInOpenLayer(s *lookup.State, q *match.Query, from firn.Position, most int) firn.Position {
	t := x.existingTable(s.Progress.Layer)
	if t == nil {
		return 0
	}
	through := s.Progress.Head - firn.Position(t.lacks(s.Progress.Head))
	if !t.isRare(q, from, most) {
		return 0
	}
	return through
}

// RulesOut reports whether the table of the open layer shows that a query has no match from a position
// on. The view is that layer up to head. It costs far less than a [Search].
func (x *Index) RulesOut(db pebbledb.Reader, open *layers.View, q *match.Query, from, head firn.Position) (bool, error) {
	if q == nil || from < open.First || !open.Indexed() {
		return false, nil
	}
	t := x.existingTable(open.Layer)
	if t == nil {
		return false, nil
	}
	if err := t.extend(db, head, func() (*layers.View, error) { return open, nil }, x.current); err != nil {
		return false, err
	}
	return t.isRare(q, from, 0), nil
}

// UnusedThrough returns a position up to which no event from a position on has the only tag of a query,
// or 0. It costs one seek, and nothing else of a [Search].
func (x *Index) UnusedThrough(s *lookup.State, q *match.Query, from firn.Position) (firn.Position, error) {
	hasOneTag := q != nil && len(q.Items) == 1 && len(q.Items[0].Tags) == 1
	if !hasOneTag || x.Through()+1 < s.Progress.First {
		return 0, nil
	}
	through := x.rareInOpenLayer(s, q, from, 0)
	if through == 0 {
		return 0, nil
	}
	it, err := pebbledb.PrefixIter(x.db, keys.PrefixTerm)
	if err != nil {
		return 0, err
	}
	term := keys.Term{Hash: keys.HashTag([]byte(q.Items[0].Tags[0].Text))}
	if it.SeekPrefixGE(keys.AppendTermKey(make([]byte, 0, 32), term, from)) {
		through = 0
	}
	return through, it.Close()
}

// existingTable returns a layer's table of types and stored tags, or nil.
func (x *Index) existingTable(layer uint32) *table {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.tables[tableKey{setID(nil), layer}]
}

// isRare reports whether each item of a query has a tag with at most so many postings from a position on.
func (t *table) isRare(q *match.Query, from firn.Position, most int) bool {
	isDerived := func(tag match.Tag) bool { return tag.Derived != nil } // its table may have to be built
	isRare := func(tag match.Tag) bool {
		var buf [rarePostings + 1]keys.Posting
		term := keys.Term{Hash: keys.HashTag([]byte(tag.Text))}
		return len(t.appendPostings(buf[:0], term, from, false, most+1)) <= most
	}
	for i := range q.Items {
		if tags := q.Items[i].Tags; slices.ContainsFunc(tags, isDerived) || !slices.ContainsFunc(tags, isRare) {
			return false
		}
	}
	return true
}
