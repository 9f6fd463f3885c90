package tagindex

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// termCursor has the postings of one term.
type termCursor struct {
	search *Search
	term   keys.Term
	table  *table         // nil: the postings are in Pebble
	loaded []keys.Posting // in the direction of the search
	next   int
	ended  bool // no posting follows the loaded ones
}

func (s *Search) term(set *match.Derivation, hash uint64) cursor {
	return &termCursor{search: s, term: keys.Term{Set: setID(set), Hash: hash}, table: s.tables[slices.Index(s.sets, set)]}
}

func (c *termCursor) seek(p firn.Position) keys.Posting {
	s := c.search
	if !s.inSegment(p) || s.err != nil {
		return keys.Posting{}
	}
	s.step()
	if !c.skipTo(p) && !c.ended && s.err == nil {
		s.err = c.load(p)
	}
	if !c.skipTo(p) || !s.inSegment(c.loaded[c.next].Position) {
		return keys.Posting{}
	}
	return c.loaded[c.next]
}

// skipTo reports whether a loaded posting is at or after p.
func (c *termCursor) skipTo(p firn.Position) bool {
	for c.next < len(c.loaded) && c.search.before(c.loaded[c.next].Position, p) {
		c.next++
	}
	return c.next < len(c.loaded)
}

// load loads consecutive postings, among them the first at or after p if there is one.
func (c *termCursor) load(p firn.Position) (err error) {
	s := c.search
	want := c.loadSize(p)
	c.loaded, c.next = c.loaded[:0], 0
	switch {
	case c.table != nil:
		c.loaded = c.table.appendPostings(c.loaded, c.term, p, s.Backwards, want)
	case s.Backwards:
		err = c.readUpTo(p)
	case s.FirstWanted != nil && c.term.IsTag():
		err = c.readWanted(p, want)
	default:
		err = c.readFrom(p, want)
	}
	if s.Backwards {
		slices.Reverse(c.loaded)
	}
	return err
}

// loadSize returns how many postings to load. It begins with few, since a condition needs only one,
// and returns to few when a rarer term makes the cursor jump over whole blocks.
func (c *termCursor) loadSize(p firn.Position) int {
	const few = 4
	n := len(c.loaded)
	if n < few {
		return few
	}
	first, last := c.loaded[0].Position, c.loaded[n-1].Position
	if distance(last, p)/tagBlock > distance(first, last)/uint64(n) {
		return few
	}
	if c.term.IsTag() {
		return min(16*n, 4*tagBlock)
	}
	return min(16*n, typeBlock)
}

func distance(a, b firn.Position) uint64 { return uint64(max(a, b) - min(a, b)) }

func (c *termCursor) readFrom(p firn.Position, want int) error {
	s := c.search
	s.key = keys.AppendTermKey(s.key[:0], c.term, p)
	for ok := s.it.SeekPrefixGE(s.key); ok; ok = s.it.Next() {
		value, err := s.it.ValueAndErr()
		if err != nil {
			return err
		}
		if c.loaded, err = keys.ParsePostingsFrom(c.loaded, s.it.Key(), value, p, want); err != nil || len(c.loaded) == want {
			return err
		}
	}
	c.ended = true
	return s.it.Error()
}

func (c *termCursor) readUpTo(p firn.Position) (err error) {
	s := c.search
	s.key = keys.AppendTermKey(s.key[:0], c.term, p)
	if s.it.SeekPrefixGE(s.key) {
		if c.loaded, err = appendBlock(c.loaded, s.it); err != nil || len(c.loaded) > 0 && c.loaded[0].Position <= p {
			return err
		}
	}
	if s.it.Error() == nil && s.it.SeekLT(s.key) {
		if term, _, _ := keys.ParseTermKey(s.it.Key()); term == c.term {
			c.loaded, err = appendBlock(c.loaded[:0], s.it)
		}
	}
	return cmp.Or(err, s.it.Error())
}

// appendBlock appends the postings at the iterator's position.
func appendBlock(dst []keys.Posting, it pebbledb.Iterator) ([]keys.Posting, error) {
	value, err := it.ValueAndErr()
	if err != nil {
		return nil, err
	}
	return keys.ParsePostings(dst, it.Key(), value)
}
