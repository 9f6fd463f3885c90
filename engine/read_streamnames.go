package engine

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/internal/fair"
)

// namesBatch is large because a name costs far less than the seek that begins a batch.
const namesBatch = 4096

// StreamNames returns the sorted names of the streams that have ever had an event. It reads
// only keys. Of the query it uses Prefix, Category, After and System.
func (e *Engine) StreamNames(ctx context.Context, q firn.StreamQuery) iter.Seq2[string, error] {
	q.Match = nil
	return func(yield func(string, error) bool) {
		list := streamList{engine: e, query: &q, state: e.store.State(), after: q.After}
		for !list.done {
			names, err := list.onlyNames(ctx)
			if err != nil {
				yield("", err)
				return
			}
			for _, name := range names {
				if !yield(name, nil) {
					return
				}
			}
		}
	}
}

func (s *streamList) onlyNames(ctx context.Context) ([]string, error) {
	if err := fair.Pass(ctx); err != nil {
		return nil, err
	}
	var names []string
	err := s.engine.store.WithReader(ctx, s.state, func(l *lookup.Reader) (err error) {
		names, err = s.names(l, namesBatch)
		return err
	})
	return names, err
}
