package engine

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/removal"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// TagRules are what the upcasters mean for queries by types and tags.
type TagRules = match.Rules

// TagRules returns the current rules. The caller must not change them.
func (e *Engine) TagRules() *TagRules { return e.published.Load().Definitions.Rules() }

// IndexTags adds the sealed layers to the index of types and tags. It should be called
// after each signal of TagsDue: queries find the same without it, but read more. It
// returns the position of the newest definition that the index takes into account.
func (e *Engine) IndexTags(ctx context.Context) (firn.Position, error) {
	if e.ClusterVersion() < command.Version3 { // an earlier release may get an image of this store
		return 0, nil
	}
	for ctx.Err() == nil {
		defined, worked, err := e.indexOneLayer()
		if !worked && err == nil {
			worked, err = e.indexArchived(ctx)
		}
		if !worked || err != nil {
			return defined, pebbledb.WrapDamage(err)
		}
	}
	return 0, ctx.Err()
}

func (e *Engine) indexOneLayer() (defined firn.Position, worked bool, err error) {
	err = e.withNewest(func(l *lookup.Reader) (err error) {
		defined = l.State.Definitions.At
		worked, err = e.tagIndex.Step(l)
		return err
	})
	return defined, worked, err
}

// ShortenTags rewrites the blocks that the index of tags has from before cluster version 4,
// and frees their space. It calls pause between its steps, and ends with its error. The next
// call continues an interrupted one. Queries find the same before, meanwhile and afterwards.
func (e *Engine) ShortenTags(ctx context.Context, pause func() error) error {
	if e.ClusterVersion() < command.VersionShortPostings { // an earlier release may get an image of this store
		return nil
	}
	c := tagindex.Conversion{Index: e.tagIndex, Compact: func(lower, upper []byte) error {
		return e.failure.Guard(func() error { return e.db.Compact(ctx, lower, upper, false) })
	}}
	for ctx.Err() == nil {
		worked := false
		err := e.withNewest(func(l *lookup.Reader) (err error) {
			worked, err = c.Step(l)
			return err
		})
		if !worked || err != nil {
			return err
		}
		if err := pause(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// TagsDue signals to one receiver that IndexTags may have work.
func (e *Engine) TagsDue() <-chan struct{} { return e.tagsDue }

// signalTagsDue is called with the state that publish has replaced.
func (e *Engine) signalTagsDue(old *lookup.State) {
	if a := e.applier; old == nil || old.Progress.Layer != a.progress.Layer || old.Definitions != a.definitions || old.Version != a.version {
		select {
		case e.tagsDue <- struct{}{}:
		default:
		}
	}
}

// TagsIndexed returns the position up to which types and stored tags are indexed.
func (e *Engine) TagsIndexed() firn.Position { return e.tagIndex.Through() }

// commitRemoval commits a sweep's batch, and takes its events out of the index.
func (e *Engine) commitRemoval(m *removal.Removal) error {
	l := e.newReader(context.Background(), e.published.Load())
	defer l.Close()
	return e.tagIndex.CommitRemoval(l, m.Batch, m.Sealed, m.Events)
}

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
		engine: e, scope: s, heads: s.heads(), bound: b, fetcher: tagindex.Fetcher{Index: e.tagIndex},
		search: tagindex.Search{Index: e.tagIndex, Items: withChanges(q.Items, &s), Left: left, Backwards: backwards},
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
		if err := src.engine.interrupted(ctx); err != nil {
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
				err = src.engine.tagIndex.Warm(l, src.candidates)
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
		first, err := ranks.OfName(l, found.Stream)
		if err != nil {
			return nil, err
		}
		if uint64(found.Node.Revision) >= first || src.scope.isChange(found.Stream) {
			kept = append(kept, found)
		}
	}
	return kept, nil
}
