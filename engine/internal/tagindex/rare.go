package tagindex

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
)

// rarePostings is the most postings of a rare tag.
const rarePostings = 4

// RareThrough returns a position up to which each item of a query has a rare tag, counted from a
// position on, or 0. It looks only at the table of the open layer, and costs far less than a [Search].
func (x *Index) RareThrough(s *lookup.State, q *match.Query, from firn.Position) firn.Position {
	if q == nil || from < s.Progress.First {
		return 0
	}
	x.mu.Lock()
	t := x.tables[tableKey{setID(nil), s.Progress.Layer}]
	x.mu.Unlock()
	if t == nil {
		return 0
	}
	through := s.Progress.Head - firn.Position(t.lacks(s.Progress.Head))
	isDerived := func(tag match.Tag) bool { return tag.Derived != nil } // its table may have to be built
	isRare := func(tag match.Tag) bool {
		var buf [rarePostings + 1]keys.Posting
		term := keys.Term{Hash: keys.HashTag([]byte(tag.Text))}
		return len(t.appendPostings(buf[:0], term, from, false, len(buf))) <= rarePostings
	}
	for i := range q.Items {
		if tags := q.Items[i].Tags; slices.ContainsFunc(tags, isDerived) || !slices.ContainsFunc(tags, isRare) {
			return 0
		}
	}
	return through
}
