package group

import (
	"context"
	"time"

	"github.com/firndb/firn"
)

// A group passes the events that it does not select in memory, and stores that only with the next
// answer, or every checkpointPositions. With the same filter, reading them again is harmless. With
// another filter it would deliver old events. So the position is also stored before it is shown,
// and before the group reads with another filter.

// checkpointPositions is the number of positions after which a step without answers records how far
// the group has read. A loop that sleeps at the head notices them after idlePause.
const checkpointPositions = 16 << 10

// checkpointPatience is how long StoredInfo waits for a checkpoint.
const checkpointPatience = time.Second

// StoredInfo is like Info, but shows no progress that is not stored. It stores the progress first,
// if that is possible.
func (c *Coordinator) StoredInfo(ctx context.Context) (firn.GroupInfo, error) {
	c.Checkpoint(ctx)
	info, stored, err := c.info(ctx, pauseAsked)
	info.Passed = min(info.Passed, stored)
	return info, err
}

// Checkpoint stores how far the group has read. It gives up after a short time, because a group must
// be shown and changed also while the archive is unreachable or the disks are full.
func (c *Coordinator) Checkpoint(ctx context.Context) {
	head, _ := c.o.Engine.Head()
	c.mu.Lock()
	isStored := c.view.known && c.view.stored >= head
	if isStored || c.full || c.failure != nil {
		c.mu.Unlock()
		return
	}
	if c.checkpoint == nil {
		c.checkpoint = &call{left: 1, done: make(chan struct{})}
	}
	done := c.checkpoint.done
	c.mu.Unlock()
	c.poke()

	patience := time.NewTimer(checkpointPatience)
	defer patience.Stop()
	select {
	case <-done:
	case <-patience.C:
	case <-c.ended:
	case <-ctx.Done():
	}
}

// takeCheckpoint adds a requested checkpoint to the next step. The loop calls it before it reads, so
// that the checkpoint covers what was appended before the request.
func (c *Coordinator) takeCheckpoint() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.checkpoint != nil && !c.next.checkpoint {
		c.next.calls, c.next.checkpoint = append(c.next.calls, c.checkpoint), true
		c.checkpoint = nil
	}
}

// checkpointDue reports whether a step must record how far the group has read, although nothing was
// answered. A step that would record nothing new is never due: while an event waits for a consumer,
// the record stays before it.
func (c *Coordinator) checkpointDue(f *flight) bool {
	if c.staysRewound() {
		return false
	}
	least := firn.Position(checkpointPositions)
	if f.checkpoint {
		least = 1
	}
	if c.through-c.progress.Through < least {
		return false
	}
	through, _ := c.extent()
	return through-c.progress.Through >= least
}

// staysRewound reports whether the group is paused, and not past what it had reached at a rewind. It then
// stays at its position, so that the rewind also holds for a filter that is changed before it resumes.
func (c *Coordinator) staysRewound() bool {
	if c.progress.Reached == 0 || c.progress.Through > c.progress.Reached {
		return false
	}
	now := c.settings()
	resumesWithNewFilter := c.followed.Paused && !SameSelection(&now, &c.followed)
	return now.Paused || resumesWithNewFilter
}

// skipCheckpoint ends a requested checkpoint that has nothing to store.
func (c *Coordinator) skipCheckpoint(f *flight) {
	if !f.checkpoint {
		return
	}
	c.publish() // before the callers look
	for _, call := range f.calls {
		call.finish(nil)
	}
	f.calls, f.checkpoint = nil, false
	c.poke() // another may have been requested meanwhile
}

// hasBegun reports whether the group has had a consumer, or has stored any progress. Until then it does
// not matter whether the group or an upcaster that renames its types was defined first.
func (c *Coordinator) hasBegun() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.progress.Step > 0 || c.joined > 0
}
