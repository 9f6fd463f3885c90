package service

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
)

// resultLag is how long a node waits for the position of a result before it asks the leader whether
// that position exists. A follower usually gets it much sooner.
const resultLag = 250 * time.Millisecond

// CheckResult returns ErrOtherHistory unless the store's event at a position has the given time, as
// for a checkpoint. Every known caller may call it.
func (g Guard) CheckResult(ctx context.Context, p firn.Position, at time.Time) error {
	if _, err := g.identifyAt(ctx, &firn.Consistency{Local: true}); err != nil {
		return err
	}
	r, err := g.s.current()
	if err != nil {
		return err
	}
	// Times never go back, so after a later time the position is not worth waiting for.
	if head, headTime := r.Engine.Head(); head < p && !headTime.After(at) {
		soon, cancel := context.WithTimeout(ctx, resultLag)
		defer cancel()
		_ = r.Engine.WaitHead(soon, p-1) // the check tells whether it has come
	}
	err = g.s.checkCheckpoint(ctx, r.Engine, &firn.Query{From: firn.PositionPoint(p + 1), CheckpointTime: at})
	if errors.Is(err, firn.ErrOtherHistory) {
		return firn.Errorf(firn.ErrOtherHistory, "the result or event at position %d, of %s, is not in this store: it was lost in a restore or a rollback, or is from another store; read the current state instead, and repeat the changes that are missing",
			p, at.UTC().Format(time.RFC3339Nano))
	}
	return err
}

// CheckpointTime is [Guard.TimeAt] for the position of a response that the caller is about to get.
func (g Guard) CheckpointTime(p firn.Position) (time.Time, error) {
	r, err := g.s.current()
	if err != nil || p == 0 {
		return time.Time{}, err
	}
	return r.Engine.TimeAt(p)
}
