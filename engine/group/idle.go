package group

import (
	"context"
	"time"

	"github.com/firndb/firn"
)

// isAtRest reports whether the loop has no work, other than reading on and the asides that are due
// at dueAt.
func (c *Coordinator) isAtRest() bool {
	inMemory := len(c.flow) + len(c.alone) + len(c.active)
	searches := len(c.queues.changed) > 0 || len(c.bypass.streams) > 0 || c.bypass.parkedFrom > 0
	return inMemory == 0 && !searches && c.flight == nil
}

// Idle reports whether the group has nothing to do for the events up to head, and no retry that is
// due by a time.
func (c *Coordinator) Idle(ctx context.Context, head firn.Position, by time.Time) (left firn.Idle, isIdle bool, _ error) {
	v, err := c.awaitView(ctx, func(*view) bool { return true })
	if err != nil {
		return left, false, err
	}
	left = firn.Idle{Parked: v.counts.Parked, Retrying: v.counts.Retrying}
	if v.counts.Due > 0 {
		left.NextRetry = v.dueAt.UTC()
	}
	retriesSoon := !left.NextRetry.IsZero() && !left.NextRetry.After(by)
	return left, v.atRest && v.through >= head && !retriesSoon, nil
}
