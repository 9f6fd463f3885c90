package aggregate

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// loadFold takes the state from the declared fold. The stream exists as of a.Position.
func (r *Repository[S]) loadFold(ctx context.Context, a *Aggregate[S]) error {
	history, ok := r.store.(firn.History)
	if !ok {
		return firn.Errorf(firn.ErrUnsupported, "the store has no declared folds, such as %q; use a client, or give the type an Apply instead", r.kind.Fold)
	}
	s, err := history.State(ctx, firn.StateQuery{Stream: a.Stream, Fold: r.kind.Fold, At: firn.PositionPoint(a.Position)})
	if errors.Is(err, firn.ErrDeleted) {
		return overtakenError{err}
	}
	if err != nil {
		return err
	}
	if a.State, err = r.kind.decode(s.State); err != nil {
		return fmt.Errorf("the state of %s from the fold %s does not fit the aggregate's type: %w", a.Stream, s.Fold, err)
	}
	a.Exists, a.Revision, a.Partial = !s.Empty, s.Revision, s.Partial
	return nil
}

// loadLast applies only the stream's last event.
func (r *Repository[S]) loadLast(ctx context.Context, a *Aggregate[S], info *firn.StreamInfo) error {
	if info.Events == 0 {
		a.Partial = true
		return nil
	}
	last := firn.Query{Stream: a.Stream, From: firn.RevisionPoint(info.Revision), Limit: 1}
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
