package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var errStalled = errors.New("it responds, but cannot reach the leader")

// awaitStart waits for the first frame of a subscription or a watch, and leaves it in the inbox.
// A follower that is cut off from its leader answers pings, but may hold the call until all its
// time is spent. So the client passes over a node that cannot answer a plain read either. It does
// so once for each node, because all may only be slow.
func (t *tries) awaitStart(ctx context.Context, f *flow) error {
	if t.local || slices.Contains(t.stalled, t.address) {
		return nil
	}
	ctx, cancel := context.WithDeadline(ctx, t.deadline)
	defer cancel()
	select {
	case <-f.in.signal:
		return nil
	case <-ctx.Done():
		return nil // the wait for the frame reports it
	case <-time.After(t.client.o.KeepAlive):
	}
	_, err := f.conn.probe(ctx, &wire.Head{})
	cannotRead := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, firn.ErrUnavailable)
	if !cannotRead || ctx.Err() != nil || len(f.in.signal) > 0 {
		return nil
	}
	t.stalled = append(t.stalled, t.address)
	return errStalled
}
