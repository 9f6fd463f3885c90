package tagindex

import (
	"crypto/sha256"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
)

const (
	longSteps = 128  // a shorter search is not worth remembering
	missesMax = 4096 // items
)

// Misses remembers where long searches have found no visible match for an item of a query,
// so that the next condition does not pass the same hidden events, or the same tags that
// never meet. It differs between nodes, so it must never change a result: it is only used
// under the same rules, and not at an earlier time, when fewer events have expired.
//
// The zero value is ready for use, by one goroutine and for forward searches.
type Misses struct {
	rules  *match.Rules
	byItem map[missKey]miss
}

type missKey struct {
	item  [sha256.Size]byte // zero: all events
	scope [3]string
}

type miss struct {
	lookup.Positions
	micros int64
}

// Forget must be called when a change of limits may make hidden events visible.
func (m *Misses) Forget() { m.byItem = nil }

// Skip makes a new search leave out the positions that have no match at a time. It reports
// whether it knows any.
func (m *Misses) Skip(s *Search, rules *match.Rules, micros int64) (skips bool) {
	if m.rules != rules {
		*m = Misses{rules: rules}
	}
	from := s.Left.From
	if from+longSteps > s.Left.To {
		return false
	}
	s.skips = make([]skipping, max(1, len(s.Items)))
	for i := range s.skips {
		s.skips[i] = skipping{search: s, empty: lookup.Positions{From: from, To: from - 1}}
		if len(m.byItem) == 0 {
			continue
		}
		if known, ok := m.byItem[s.missKey(i)]; ok && known.micros <= micros && known.From <= from && from <= known.To {
			s.skips[i].empty, skips = known.Positions, true
		}
	}
	return skips
}

// Add notes that a search that was given to Skip has found no visible match up to a position.
func (m *Misses) Add(s *Search, to firn.Position, micros int64) {
	for i, c := range s.skips {
		if c.steps < longSteps || to <= c.empty.To {
			continue
		}
		key := s.missKey(i)
		known, ok := m.byItem[key]
		if ok && known.micros <= micros && known.To-known.From > to-c.empty.From {
			continue
		}
		if m.byItem == nil {
			m.byItem = map[missKey]miss{}
		} else if !ok && len(m.byItem) >= missesMax {
			for other := range m.byItem {
				delete(m.byItem, other)
				break
			}
		}
		m.byItem[key] = miss{lookup.Positions{From: c.empty.From, To: to}, micros}
	}
}

func (s *Search) missKey(item int) missKey {
	if len(s.Items) == 0 {
		return missKey{scope: s.Scope}
	}
	return missKey{s.Items[item].Digest(), s.Scope}
}

// skipping is the cursor of an item, without the positions that are known to have no match.
type skipping struct {
	search *Search
	item   cursor // of the current segment
	empty  lookup.Positions
	steps  int // those of the search that this item has caused
}

func (s *Search) skipping(item int, c cursor) cursor {
	if s.skips == nil {
		return c
	}
	s.skips[item].item = c
	return &s.skips[item]
}

func (c *skipping) seek(p firn.Position) keys.Posting {
	before := c.search.steps
	found := c.item.seek(max(p, c.empty.To+1))
	c.steps += c.search.steps - before
	return found
}
