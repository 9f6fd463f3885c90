package kurrent

import (
	"context"
	"errors"
	"iter"

	"github.com/firndb/firn"
)

// lookup answers small questions about streams from what this node has applied.
type lookup struct{ store store }

// store is the guard, which demands the right to read, or a [service.StreamLookup].
type store interface {
	Read(context.Context, firn.Query) iter.Seq2[firn.Event, error]
	Stream(context.Context, string, firn.Point, firn.Consistency) (firn.StreamInfo, error)
}

// first returns the first event that a query selects, or nil.
func (l lookup) first(ctx context.Context, q firn.Query) (*firn.Event, error) {
	q.Limit, q.Consistency = 1, local
	for e, err := range l.store.Read(ctx, q) {
		if err == nil {
			return &e, nil
		} else if !isMissing(err) {
			return nil, err
		}
	}
	return nil, nil
}

func (l lookup) stateOf(ctx context.Context, stream string, at firn.Point) (streamState, error) {
	info, err := l.store.Stream(ctx, stream, at, local)
	if !errors.Is(err, firn.ErrNotFound) {
		return streamState{info.State, firn.At(info.Revision)}, err
	}
	// Only a read tells whether a name that was never written is tombstoned.
	if _, err = l.first(ctx, firn.Query{Stream: stream}); errors.Is(err, firn.ErrTombstoned) {
		return streamState{firn.Tombstoned, firn.None}, nil
	}
	return streamState{firn.Live, firn.None}, err
}
