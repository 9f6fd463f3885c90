package engine

import (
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
	bound   lookup.Bound

	candidates []keys.Posting // whose events are not read yet
}

func newTagSource(e *Engine, q *match.Query, s scope, b lookup.Bound, left lookup.Positions, backwards bool) source {
	return &tagSource{
		engine: e, scope: s, heads: s.heads(), bound: b, fetcher: tagindex.Fetcher{Index: e.store.TagIndex},
		search: tagindex.Search{Index: e.store.TagIndex, Items: withChanges(q.Items, &s), Left: left, Backwards: backwards},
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
	for len(events) == 0 && err == nil && (len(src.candidates) > 0 || !src.search.Done()) {
		if err := src.engine.store.Interrupted(ctx); err != nil {
			return nil, err
		}
		if len(src.candidates) == 0 {
			err = src.search.Next(l, func(p keys.Posting) (bool, error) {
				src.candidates = append(src.candidates, p)
				return len(src.candidates) < want, nil
			})
			src.candidates = slices.DeleteFunc(src.candidates, src.outOfScope)
			want = min(2*want, batchEvents) // if none of these is wanted
			if err == nil {
				err = src.engine.store.TagIndex.Warm(l, src.candidates)
			}
		} else if events, err = src.fetcher.Events(l, src.candidates, batchBytes); err == nil {
			src.candidates = slices.Delete(src.candidates, 0, len(events))
			events, err = src.visible(l, events)
		}
	}
	return events, err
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
	ranks, kept := lookup.Ranks{Bound: src.bound}, events[:0]
	for _, found := range events {
		if found.Stored == nil || !src.scope.wants(found.Stream) {
			continue
		}
		hidden, err := ranks.Hides(l, &found)
		if err != nil {
			return nil, err
		}
		if !hidden || src.scope.isChange(found.Stream) {
			kept = append(kept, found)
		}
	}
	return kept, nil
}
