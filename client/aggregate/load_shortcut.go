package aggregate

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// states is the part of [firn.History] that a declared fold needs.
type states interface {
	State(ctx context.Context, q firn.StateQuery) (firn.StreamState, error)
}

// loadFold takes the state at a point from the declared fold.
func (r *Repository[S]) loadFold(ctx context.Context, a *Aggregate[S], at firn.Point) error {
	store, ok := r.store.(states)
	if !ok {
		return firn.Errorf(firn.ErrUnsupported, "this store does not support declared folds, such as %q; use a client or an embedded node, or set Apply on the type instead", r.kind.Fold)
	}
	s, err := store.State(ctx, firn.StateQuery{Stream: a.Stream, Fold: r.kind.Fold, At: at})
	if errors.Is(err, firn.ErrDeleted) {
		return overtakenError{err}
	}
	if err != nil {
		return err
	}
	if a.State, err = r.kind.decode(s.State); err != nil {
		return firn.Errorf(firn.ErrProgram, "the state of %s from the fold %s does not fit the aggregate's type: %v", a.Stream, s.Fold, err)
	}
	a.Exists, a.Revision, a.Partial = !s.Empty, s.Revision, s.Partial
	return nil
}

// loadInitial is for a stream that is new or deleted.
func (r *Repository[S]) loadInitial(ctx context.Context, a *Aggregate[S]) error {
	if r.kind.Fold == "" {
		return nil
	}
	return r.loadFold(ctx, a, firn.StartPoint())
}

// loadLast applies only the stream's last event.
func (r *Repository[S]) loadLast(ctx context.Context, a *Aggregate[S], info *firn.StreamInfo, at firn.Point) error {
	if info.Events == 0 { // a decision on the initial state would begin a sequence again
		return firn.Errorf(firn.ErrProgram, "the last event of %s is truncated or has expired, and the state depends on it; append an event to continue from, or delete the stream to start again", a.Stream)
	}
	last := firn.Query{Stream: a.Stream, From: firn.RevisionPoint(info.Revision), Bound: at, Limit: 1}
	for e, err := range r.store.Read(ctx, last) {
		switch {
		case noStream(err) || errors.Is(err, firn.ErrConflict):
			return overtakenError{err}
		case err != nil:
			return err
		case e.Revision == info.Revision:
			return r.apply(a, e)
		}
	}
	return overtakenError{fmt.Errorf("revision %d is gone", info.Revision)}
}
