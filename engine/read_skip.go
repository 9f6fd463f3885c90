package engine

import (
	"crypto/sha256"
	"fmt"
	"math"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// skipper lets a read of many streams jump over long ranges of hidden events, such as the beginning of
// a category under retention. It knows of two kinds:
//
//   - What a max age hides follows from the limits; see read_skip_expired.go.
//   - What anything else hides, an earlier read has had to pass; see read_skip_spans.go.
//
// It serves one State.
type skipper struct {
	engine    *Engine
	selection selection
	backwards bool

	wasted  int // steps in which the read has found nothing
	noted   int // wasted, when spans were last noted
	expired expiredRange

	key    spansKey // zero: spans were not fetched yet
	spans  []emptySpan
	latest int64 // µs; no event was evaluated by a later time
}

// selection is all that decides which visible events a source returns.
type selection struct {
	scope scope
	types typeFilter
	match firn.Match
	raw   bool
}

func newSkipper(e *Engine, s selection, backwards bool) skipper {
	return skipper{engine: e, selection: s, backwards: backwards, latest: math.MinInt64}
}

// maySkip reports whether a read leaves out hidden events, and there may be some.
func maySkip(s *lookup.State, b lookup.Bound) bool {
	return s.MayHide() && !b.WithHidden && !b.WithDeleted
}

// waste counts a step in which the read has found nothing.
func (k *skipper) waste() {
	k.wasted++
	k.engine.wastedSteps.Add(1)
}

// noPositions is an empty range.
var noPositions = lookup.Positions{From: 1}

// knownEmpty returns the first positions of left, as far as an earlier read has found nothing there.
func (k *skipper) knownEmpty(s *lookup.State, b lookup.Bound, left lookup.Positions) lookup.Positions {
	k.fetchSpans(s)
	longest := noPositions
	for _, span := range k.spans {
		if !span.Has(left.Start(k.backwards)) || !span.holdsAt(b) {
			continue
		}
		if part := left.Within(span.From, span.To); longest.IsEmpty() || part.Count() > longest.Count() {
			longest = part
		}
	}
	return longest
}

func (k *skipper) fetchSpans(s *lookup.State) {
	if k.key != (spansKey{}) {
		return
	}
	of := &k.selection
	text := fmt.Appendf(nil, "%d %#v %#v", s.LoosenedAt, of.scope, of.types)
	if of.match != nil { // rules and erasures change which events match
		text = fmt.Appendf(text, " %#v %t %d %d", of.match, of.raw, s.Definitions.RulesAt, s.ErasedAt)
	}
	k.key = sha256.Sum256(text)
	k.spans = k.engine.emptySpans.get(k.key)
}

// note tells later reads that some positions had only the found events. It is called for each batch.
func (k *skipper) note(s *lookup.State, b lookup.Bound, passed lookup.Positions, found []lookup.Event) {
	k.latest = max(k.latest, b.Time)
	isPresent := b.Position == s.Progress.Head && !b.Open
	staysHidden := isPresent || b.AsThen && b.Position >= s.LoosenedAt
	if k.wasted == k.noted || !staysHidden || !maySkip(s, b) {
		return
	}
	k.noted = k.wasted
	for i := range found {
		p := found[i].Node.Position
		k.noteSpan(s, passed.Before(p, k.backwards))
		passed = passed.After(p, k.backwards)
	}
	k.noteSpan(s, passed)
}

// spansPerLayer gives the length of the shortest span that is kept: by default, one chunk.
const spansPerLayer = 128

func (k *skipper) noteSpan(s *lookup.State, gap lookup.Positions) {
	shortest := s.Settings.LayerEvents / spansPerLayer
	if gap.IsEmpty() || gap.Count() <= shortest {
		return
	}
	k.fetchSpans(s)
	k.engine.emptySpans.add(k.key, emptySpan{gap, s.Progress.Head, k.latest}, shortest)
}
