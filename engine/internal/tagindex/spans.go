package tagindex

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

const (
	spansMax          = 1024 // tags
	spanCategoriesMax = 16   // further ones count as unknown
)

// spans remembers the categories of the stored postings that long searches have read, so that later
// searches for a tag can skip the categories that they do not want. An indexed event never gains a
// posting, so no change of the store outdates a span. It is safe for concurrent use.
type spans struct {
	mu     sync.Mutex
	byTerm map[keys.Term]*span
}

// span describes all postings of a tag among some positions.
type span struct {
	lookup.Positions
	categories []categorySpan
}

// categorySpan has the first and the last posting of a category.
type categorySpan struct {
	lookup.Positions
	name string // "": none, or not known
}

// add notes that a tag has only these postings among some positions. It ignores later postings.
func (s *spans) add(term keys.Term, read lookup.Positions, postings []keys.Posting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.byTerm[term]
	if known == nil || read.From < known.From { // a search from further back passes the old span again
		if len(postings) < tagBlock {
			return
		}
		if s.byTerm == nil || len(s.byTerm) >= spansMax {
			s.byTerm = map[keys.Term]*span{}
		}
		known = &span{Positions: lookup.Positions{From: read.From, To: read.From - 1}}
		s.byTerm[term] = known
	}
	if read.From > known.To+1 {
		return
	}
	for i := range postings {
		if p := &postings[i]; known.To < p.Position && p.Position <= read.To {
			known.add(firn.Category(cmp.Or(p.Stream, p.StreamStart)), p.Position)
		}
	}
	known.To = max(known.To, read.To)
}

func (s *span) add(category string, p firn.Position) {
	switch i := slices.IndexFunc(s.categories, func(c categorySpan) bool { return c.name == category }); {
	case i >= 0:
		s.categories[i].To = p
	case category != "" && len(s.categories) >= spanCategoriesMax:
		s.add("", p)
	default:
		s.categories = append(s.categories, categorySpan{lookup.Positions{From: p, To: p}, strings.Clone(category)})
	}
}

// at returns a copy of a tag's span, if that has a position.
func (s *spans) at(term keys.Term, p firn.Position) (_ span, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.byTerm[term]
	if known == nil || p < known.From || p > known.To {
		return span{}, false
	}
	return span{known.Positions, slices.Clone(known.categories)}, true
}

// readWanted is readFrom without the first postings, as far as the search is known not to want them.
func (c *termCursor) readWanted(p firn.Position, want int) error {
	s := c.search
	from, err := c.firstWanted(p)
	if err != nil {
		return err
	}
	if err := c.readFrom(from, want); err != nil || len(c.loaded) == 0 {
		return err
	}
	last := min(c.loaded[len(c.loaded)-1].Position, s.segment.To) // a later layer may be indexed in part
	s.Index.spans.add(c.term, lookup.Positions{From: from, To: last}, c.loaded)
	return nil
}

// firstWanted returns a position from p on before which the search wants no posting of the tag.
func (c *termCursor) firstWanted(p firn.Position) (firn.Position, error) {
	s := c.search
	known, ok := s.Index.spans.at(c.term, p)
	if !ok {
		return p, nil
	}
	first, skips := known.To+1, false
	for _, category := range known.categories {
		next := max(p, category.From)
		if category.name != "" && next <= category.To {
			wanted, err := s.FirstWanted(category.name)
			if err != nil {
				return 0, err
			}
			next, skips = max(next, wanted), skips || wanted > next
		}
		if next <= category.To {
			first = min(first, next)
		}
	}
	s.Skipped = s.Skipped || skips && first > p
	return first, nil
}
