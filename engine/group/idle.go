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

// Idleness says whether a group is idle. If a group is idle twice with equal values, it has handled
// nothing in between.
type Idleness struct {
	Left   firn.Idle
	IsIdle bool

	// HasWork says that an event is known to be outstanding. A group that is not idle may also just be
	// reading past events that it does not select.
	HasWork bool

	taken uint64
}

// Idle reports whether the group has nothing to do for the events up to head, and no retry that is
// due by a time.
func (c *Coordinator) Idle(ctx context.Context, head firn.Position, by time.Time) (Idleness, error) {
	v, err := c.awaitView(ctx, func(*view) bool { return true })
	if err != nil {
		return Idleness{}, err
	}
	left := firn.Idle{Parked: v.counts.Parked, Retrying: v.counts.Retrying}
	if v.counts.Due > 0 {
		left.NextRetry = v.dueAt.UTC()
	}
	retriesSoon := !left.NextRetry.IsZero() && !left.NextRetry.After(by)
	return Idleness{
		Left:    left,
		IsIdle:  v.atRest && v.through >= head && !retriesSoon,
		HasWork: v.open > 0 || retriesSoon,
		taken:   v.taken,
	}, nil
}
