package service

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot/history"
)

// State is [Service.State], for a caller who may read the stream.
func (g Guard) State(ctx context.Context, q firn.StateQuery) (firn.StreamState, error) {
	if err := g.requirePast(ctx, q.Stream, q.Fold, &q.Consistency); err != nil {
		return firn.StreamState{}, err
	}
	return g.s.State(ctx, q)
}

// State is [firn.History.State].
func (s *Service) State(ctx context.Context, q firn.StateQuery) (state firn.StreamState, err error) {
	err = s.lookAgain(ctx, &q, func(ctx context.Context, l *look) error {
		if q.Occurred {
			state, err = l.occurred(ctx, q.At)
		} else {
			state, err = l.state(ctx, q.At)
		}
		return err
	})
	return state, err
}

// Diff is [Service.Diff], for a caller who may read the stream.
func (g Guard) Diff(ctx context.Context, q firn.DiffQuery) (firn.StateDiff, error) {
	if err := g.requirePast(ctx, q.Stream, q.Fold, &q.Consistency); err != nil {
		return firn.StateDiff{}, err
	}
	return g.s.Diff(ctx, q)
}

// Diff is [firn.History.Diff].
func (s *Service) Diff(ctx context.Context, q firn.DiffQuery) (d firn.StateDiff, err error) {
	if err := s.checkPast(q.From); err != nil {
		return d, err
	}
	of := firn.StateQuery{Stream: q.Stream, Fold: q.Fold, At: q.To, Consistency: q.Consistency}
	err = s.lookAgain(ctx, &of, func(ctx context.Context, l *look) error {
		if d.From, err = l.state(ctx, q.From); err != nil {
			return err
		}
		if d.To, err = l.state(ctx, q.To); err != nil {
			return err
		}
		d.Patch, err = history.Diff(d.From.State, d.To.State)
		d.From.State, d.To.State = nil, nil
		return err
	})
	return d, err
}

// Blame is [Service.Blame], for a caller who may read the stream.
func (g Guard) Blame(ctx context.Context, q firn.BlameQuery) (firn.Blame, error) {
	if err := g.requirePast(ctx, q.Stream, q.Fold, &q.Consistency); err != nil {
		return firn.Blame{}, err
	}
	return g.s.Blame(ctx, q)
}

// Blame is [firn.History.Blame].
func (s *Service) Blame(ctx context.Context, q firn.BlameQuery) (b firn.Blame, err error) {
	err = s.lookAgain(ctx, &q.StateQuery, func(ctx context.Context, l *look) error {
		p, state, err := l.past(ctx, q.At)
		if err != nil {
			return err
		}
		state.State = nil
		b.State = state
		b.Fields, err = p.Blame(ctx, q.Path)
		return err
	})
	return b, err
}

// Bisect is [Service.Bisect], for a caller who may read the stream.
func (g Guard) Bisect(ctx context.Context, q firn.BisectQuery) (firn.Bisected, error) {
	b, err := g.Bisection(ctx, q)
	return b.Bisected, err
}

// Bisection is [Guard.Bisect] with the latest changes of the condition.
func (g Guard) Bisection(ctx context.Context, q firn.BisectQuery) (history.Bisection, error) {
	if err := g.requirePast(ctx, q.Stream, q.Fold, &q.Consistency); err != nil {
		return history.Bisection{}, err
	}
	return g.s.bisect(ctx, q)
}

// Bisect is [firn.History.Bisect].
func (s *Service) Bisect(ctx context.Context, q firn.BisectQuery) (firn.Bisected, error) {
	b, err := s.bisect(ctx, q)
	return b.Bisected, err
}

func (s *Service) bisect(ctx context.Context, q firn.BisectQuery) (b history.Bisection, err error) {
	err = s.lookAgain(ctx, &q.StateQuery, func(ctx context.Context, l *look) error {
		condition, err := history.NewCondition(q.Where) // within the caller's turn
		if err != nil {
			return err
		}
		p, state, err := l.past(ctx, q.At)
		if err != nil {
			return err
		}
		b, err = p.Bisect(ctx, condition)
		if errors.Is(err, firn.ErrProgram) {
			if slips := l.misspeltIn(ctx, q.Where, p); slips != nil {
				return firn.Errorf(firn.ErrProgram, "%v; %s", err, slips[0])
			}
		}
		if neverChanges := b.Changes == 0 && (b.AtStart || !b.Found); neverChanges && err == nil {
			state.Warnings = l.misspeltIn(ctx, q.Where, p)
		}
		state.State = nil
		b.State = state
		return err
	})
	return b, err
}
