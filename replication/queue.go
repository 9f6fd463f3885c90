package replication

import (
	"context"

	"github.com/firndb/firn/internal/fair"
)

// Queue shows a proposer its items that wait for an entry.
type Queue struct{ coalescer *coalescer }

// Left returns a channel that is closed when the items which the context's party has passed to
// [Node.ProposeThen] have left the queue, or nil if there are none. Until then, items of
// [Node.ProposeTogether] may overtake them.
func (q Queue) Left(ctx context.Context) <-chan struct{} {
	c := q.coalescer
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.queue.lastOf(fair.Of(ctx))
	if last == nil {
		return nil
	}
	if last.left == nil {
		last.left = make(chan struct{})
	}
	return last.left
}
