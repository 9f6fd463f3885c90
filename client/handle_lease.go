package client

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// A handler that has run for both of these limits counts as hanging. Its lease then ends, so that it
// does not block its stream for good.
const (
	hangsAfterLeases = 10
	hangsAfterMin    = time.Minute
)

var errHangs = errors.New("the handler seems to hang")

// handleWithLease calls the handler, and extends the delivery's lease while it runs.
func (h *handling) handleWithLease(ctx context.Context, t taken) error {
	running, end := context.WithCancel(h.ctx)
	defer end()
	keeper := time.AfterFunc(time.Until(t.since.Add(h.group.Lease/2)), func() {
		err := h.keepLease(running, t)
		// A handler that returns within its first lease needs no extension.
		if sleep.For(running, time.Until(t.since.Add(h.group.Lease))) == nil && running.Err() == nil {
			h.faultLog.Warn("a running handler's lease is not extended, so the group may retry or park its event; make it return when its context ends, or raise the lease",
				"stream", t.Event.Stream, "position", t.Event.Position, "lease", h.group.Lease, "error", err)
		}
	})
	defer keeper.Stop()
	return h.handle(ctx, t.Delivery)
}

// keepLease extends a lease again and again, and returns why it has stopped.
func (h *handling) keepLease(ctx context.Context, t taken) error {
	for time.Since(t.since) < max(hangsAfterLeases*h.group.Lease, hangsAfterMin) {
		if void, err := h.extend(ctx, t.Token); err != nil {
			return err
		} else if void > 0 {
			return firn.Errorf(firn.ErrStale, "the delivery has ended")
		}
		if err := sleep.For(ctx, h.group.Lease/3); err != nil {
			return err
		}
	}
	return errHangs
}

func (h *handling) extend(ctx context.Context, tokens ...firn.Token) (void int, err error) {
	switch c := h.consumer.(type) {
	case *consumer:
		return c.extend(ctx, tokens)
	case embeddedConsumer:
		return c.Extend(tokens)
	}
	return 0, firn.Errorf(firn.ErrUnsupported, "a %T cannot extend leases", h.consumer)
}

func (c *consumer) extend(ctx context.Context, tokens []firn.Token) (void int, err error) {
	f := c.current()
	if f == nil || f.in.isOver() {
		return len(tokens), nil // the deliveries ended with their connection
	}
	answer, err := c.exchange(ctx, f, &wire.Settle{Consume: f.id, Extend: tokens})
	if counted, ok := answer.(*wire.Counted); ok {
		return int(counted.Count), nil
	}
	return len(tokens), err
}
