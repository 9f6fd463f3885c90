package engine

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// emptySpan is a range in which a selection had no visible event at a head and a time. Only looser
// limits bring events back, and these change the spansKey.
type emptySpan struct {
	lookup.Positions
	head firn.Position
	time int64 // µs
}

func (s emptySpan) holdsAt(b lookup.Bound) bool { return s.head <= b.Position && s.time <= b.Time }

func (s emptySpan) contains(other emptySpan) bool { return s.Has(other.From) && s.Has(other.To) }

// spansKey is the hash of a selection, and of all in a State that can add old events to it.
type spansKey [sha256.Size]byte

// emptySpans remembers the longest spans of the selections that were read last, in at most 4 MiB.
type emptySpans struct {
	mu            sync.Mutex
	recent, older map[spansKey][]emptySpan // longest first; replaced, never changed
}

const (
	selectionsMax = 256 // in recent
	spansMax      = 256 // of a selection
)

func (c *emptySpans) get(key spansKey) []emptySpan {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.use(key)
}

// use returns a selection's spans, and makes them recent. The caller holds mu.
func (c *emptySpans) use(key spansKey) []emptySpan {
	spans, isRecent := c.recent[key]
	if !isRecent {
		if spans = c.older[key]; spans != nil {
			c.put(key, spans)
		}
	}
	return spans
}

func (c *emptySpans) put(key spansKey, spans []emptySpan) {
	if c.recent == nil || len(c.recent) == selectionsMax {
		c.recent, c.older = map[spansKey][]emptySpan{}, c.recent
	}
	c.recent[key] = spans
}

// add keeps a span, unless a known one lacks at most slack positions of it.
func (c *emptySpans) add(key spansKey, next emptySpan, slack int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	spans, hasFallback := []emptySpan{next}, false
	for _, known := range c.use(key) {
		shared := known.Within(next.From, next.To)
		if !shared.IsEmpty() && next.Count()-shared.Count() <= slack && known.time <= next.time {
			return
		}
		// Of those that it replaces, the longest stays for the reads that have an earlier bound.
		replaced := next.contains(known)
		if !replaced || !hasFallback {
			spans = append(spans, known)
		}
		hasFallback = hasFallback || replaced
	}
	slices.SortStableFunc(spans, func(a, b emptySpan) int { return cmp.Compare(b.Count(), a.Count()) })
	c.put(key, slices.Clone(spans[:min(len(spans), spansMax)]))
}
