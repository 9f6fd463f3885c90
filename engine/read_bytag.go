package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// compile translates the match of a query. A raw one means the stored types and tags.
func compile(s *lookup.State, m firn.Match, raw bool) (*match.Query, error) {
	if raw || m == nil {
		return new(match.Rules).Compile(m)
	}
	return s.Definitions.Rules().Compile(m)
}

// checkMark refuses a mark to a raw read that would miss events which a condition on the
// same query sees.
func checkMark(s *lookup.State, q *firn.Query) error {
	if !q.Raw {
		return nil
	}
	for _, m := range []firn.Match{q.Match, {{Types: q.Types}}} {
		if upcast, err := compile(s, m, false); err != nil || upcast.Before(0) != upcast {
			return firn.Errorf(firn.ErrInvalid, "a raw read cannot give the position for a condition, because upcasters derive the query's tags or rename events to its types; read without Raw, or without Mark")
		}
	}
	return nil
}

// tagSource returns the events that the index names for a query. The reader checks
// whether each really matches.
type tagSource struct {
	engine  *Engine
	search  tagindex.Search
	fetcher tagindex.Fetcher
	scope   scope
	heads   []string // of the names in scope; nil: any
	ranks   lookup.Ranks
	skipper skipper

	// needs lets a reader decline events by their postings; nil: it needs all.
	needs func(keys.Posting) bool

	candidates    []keys.Posting // whose events are not read yet
	lastBatchFull bool           // the search had at least as many postings as were wanted
}

// newTagSource returns the source for a selection, whose match is compiled to q.
func newTagSource(e *Engine, q *match.Query, s selection, b lookup.Bound, left lookup.Positions, backwards bool) source {
	return &tagSource{
		engine: e, scope: s.scope, heads: s.scope.heads(), fetcher: tagindex.Fetcher{Index: e.store.TagIndex},
		ranks: lookup.Ranks{Bound: b}, skipper: newSkipper(e, s, backwards),
		search: tagindex.Search{Index: e.store.TagIndex, Items: withChanges(q.Items, &s.scope), Left: left, Backwards: backwards},
	}
}

// withChanges adds the changes of life to the items of a search, if the scope has them.
func withChanges(items []match.Item, s *scope) []match.Item {
	if !s.changes {
		return items
	}
	return append(slices.Clip(items), match.Item{StoredTypes: lifeTypes})
}

func (src *tagSource) Fill(ctx context.Context, l *lookup.Reader, want int) (events []lookup.Event, err error) {
	before, backwards := src.unread(), src.search.Backwards
	src.ranks = lookup.Ranks{Bound: src.ranks.Bound} // so that a slow reader keeps little
	var interrupted error
	for len(events) == 0 && !src.unread().IsEmpty() {
		if interrupted = src.engine.store.Interrupted(ctx); interrupted != nil {
			break
		}
		if len(src.candidates) == 0 {
			err = src.findCandidates(l, want)
			want = min(2*want, batchEvents) // if none of these is wanted
		} else {
			events, err = src.readCandidates(l)
		}
		if err != nil {
			return nil, err
		}
	}
	if src.needs == nil {
		src.skipper.note(l.State, src.ranks.Bound, before.Before(src.unread().Start(backwards), backwards), events)
	}
	return events, interrupted
}

// unread returns the positions that the source has yet to pass.
func (src *tagSource) unread() lookup.Positions {
	left := src.search.Left
	if len(src.candidates) == 0 {
		return left
	}
	if src.search.Backwards {
		left.To = src.candidates[0].Position
	} else {
		left.From = src.candidates[0].Position
	}
	return left
}

// findCandidates takes the next postings, and keeps those whose events must be read.
func (src *tagSource) findCandidates(l *lookup.Reader, want int) error {
	if skipped, err := src.skipHidden(l); skipped || err != nil {
		return err
	}
	taken := 0
	err := src.search.Next(l, func(p keys.Posting) (bool, error) {
		taken++
		unwanted, err := src.isUnwanted(l, p)
		if !unwanted {
			src.candidates = append(src.candidates, p)
		}
		return len(src.candidates) < want && taken < batchEvents, err
	})
	if err != nil {
		return err
	}
	src.lastBatchFull = taken >= want
	if len(src.candidates) == 0 && src.lastBatchFull {
		src.skipper.waste()
	}
	return src.engine.store.TagIndex.Warm(l, src.candidates)
}

func (src *tagSource) readCandidates(l *lookup.Reader) ([]lookup.Event, error) {
	events, err := src.fetcher.Events(l, src.candidates, batchBytes)
	if err != nil {
		return nil, err
	}
	src.candidates = slices.Delete(src.candidates, 0, len(events))
	if events, err = src.visible(l, events); len(events) == 0 && src.lastBatchFull {
		src.skipper.waste()
	}
	return events, err
}

// skipHidden passes the next positions if they are known to have no visible match. Most tags have
// too few events for that to pay, so it waits until a whole batch was in vain.
func (src *tagSource) skipHidden(l *lookup.Reader) (skipped bool, err error) {
	b, search := src.ranks.Bound, &src.search
	if src.skipper.wasted == 0 || !maySkip(l.State, b) {
		return false, nil
	}
	hidden := src.skipper.knownEmpty(l.State, b, search.Left)
	if hidden.IsEmpty() && !src.scope.changes {
		hidden, err = src.skipper.knownExpired(l, b, search.Left)
	}
	if err != nil || hidden.IsEmpty() {
		return false, err
	}
	search.Left = search.Left.After(hidden.Start(!search.Backwards), search.Backwards)
	return true, nil
}

// isUnwanted reports whether a posting alone shows that its event is out of scope or hidden.
func (src *tagSource) isUnwanted(l *lookup.Reader, p keys.Posting) (bool, error) {
	if declined := src.needs != nil && !src.needs(p); declined || src.outOfScope(p) {
		return true, nil
	}
	if !l.State.MayHide() || firn.IsSystem(cmp.Or(p.Stream, p.StreamStart)) {
		return false, nil
	}
	return src.ranks.SurelyHides(l, p)
}

// outOfScope reports whether a posting alone shows that its event is not wanted.
func (src *tagSource) outOfScope(p keys.Posting) bool {
	if p.Stream != "" {
		return !src.scope.wants(p.Stream)
	}
	return src.heads != nil && !slices.ContainsFunc(src.heads, p.MayBeginWith)
}

// visible keeps the events that are in scope and not hidden.
func (src *tagSource) visible(l *lookup.Reader, events []lookup.Event) ([]lookup.Event, error) {
	kept := events[:0]
	for _, found := range events {
		if found.Stored == nil || !src.scope.wants(found.Stream) {
			continue
		}
		hidden, err := src.ranks.Hides(l, &found)
		if err != nil {
			return nil, err
		}
		if !hidden || src.scope.isChange(found.Stream) {
			kept = append(kept, found)
		}
	}
	return kept, nil
}
