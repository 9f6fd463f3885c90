package client

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// For Firn 0.5: it does not know the outcome NotNow.
func lacksNotNow(f *flow) bool {
	return f != nil && !slices.Contains(f.conn.welcome.Features, wire.FeatureNotNow)
}

// notNow answers a delivery with NotNow. If the node cannot take that, the handler waits itself, until
// ctx ends at the latest, and gives the event back. That spends no attempt either.
func (h *handling) notNow(ctx context.Context, t taken, answer firn.Settlement) {
	h.faultLog.Info("a handler said not now", "stream", t.Event.Stream, "position", t.Event.Position, "delay", answer.Delay, "reason", answer.Reason)
	c, isRemote := h.consumer.(*consumer)
	if !isRemote || !lacksNotNow(c.current()) {
		h.answers <- outcome{Settlement: answer}
		return
	}
	c.client.warnedOfNotNow.Do(func() {
		h.faultLog.Warn("the node does not know NotNow, so handlers wait with such events, and may get them again early; upgrade the node")
	})
	pause := time.NewTimer(min(cmp.Or(answer.Delay, h.group.RetryMin), h.group.Lease/3))
	defer pause.Stop()
	select {
	case <-pause.C:
	case <-ctx.Done():
	case <-h.stopping.Done():
	}
	h.stop(errLate) // only a consumer that closes can give events back
	h.giveBack(t)
}
