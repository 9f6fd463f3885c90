package client

import (
	"context"
	"math/bits"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

const (
	batchDefault = 256

	// batchLasts is how much work Handle takes ahead. It equals trustedFor, so that a delivery
	// rarely needs a confirmation.
	batchLasts = trustedFor

	// bufferedMax is how long a delivery waits for a handler before it is released to others.
	bufferedMax = 100 * time.Millisecond

	batchGrowthMax = 4
)

// pace measures the handlers, to tell how many deliveries are worth prefetching.
type pace struct {
	mu       sync.Mutex
	size     int // deliveries that one handler finishes in batchLasts; 0 at first
	finished int // since size was set
	spent    time.Duration
}

// add records one run of a handler. The size grows step by step up to most, and shrinks at once.
func (p *pace) add(took time.Duration, most int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished++
	p.spent += took
	if p.finished >= p.size || p.spent >= batchLasts {
		fits := int(batchLasts / max(1, p.spent/time.Duration(p.finished)))
		p.size = min(fits, batchGrowthMax*max(1, p.size), most)
		p.finished, p.spent = 0, 0
	}
}

// reset starts again with one delivery at a time.
func (p *pace) reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.size, p.finished, p.spent = 0, 0, 0
}

// prefetch returns how many deliveries to buffer. The size is rounded down to a power of two, so
// that the node need not be told of every small change.
func (p *pace) prefetch(o *HandleOptions) uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.size == o.Batch {
		return uint32(o.Batch - 1)
	}
	rounded := 1 << (bits.Len(uint(max(1, p.size))) - 1)
	return uint32(min(o.Parallel*(rounded-1), o.Batch-1))
}

// adjustBuffer tells the node how much to prefetch, and returns deliveries that have waited too long.
// A consumer that cannot prefetch gets one delivery for each handler.
func (h *handling) adjustBuffer(ctx context.Context, release []firn.Token) (err error) {
	count := h.pace.prefetch(&h.o)
	switch c := h.consumer.(type) {
	case *consumer:
		count, err = c.prefetch(ctx, count, release)
	case embeddedConsumer:
		c.Prefetch(count, release)
	default:
		return nil
	}
	if count > 0 {
		h.buffers.Store(true)
	}
	return err
}

// grant is what a node was last told to prefetch.
type grant struct {
	flow  *flow
	count uint32
}

// prefetch returns the count that is in force. Only one goroutine may call it.
func (c *consumer) prefetch(ctx context.Context, count uint32, release []firn.Token) (uint32, error) {
	f := c.current()
	if f == nil || f.in.isOver() {
		return 0, nil // the deliveries ended with their connection
	}
	if c.granted.flow != f {
		c.granted = grant{flow: f}
	}
	if count == c.granted.count && len(release) == 0 {
		return count, nil
	}
	c.granted.count = count
	_, err := c.exchange(ctx, f, &wire.Settle{Consume: f.id, Prefetch: &wire.Prefetch{Count: count, Release: release}})
	return count, err
}
