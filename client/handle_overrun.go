package client

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// A handler that ignores its context can overrun its lease. The group then delivers the event again,
// often to the same consumer. This file keeps such a handler from costing more than the one attempt
// that it has overrun.

// queued is a delivery that waits for a running handler of its stream.
type queued struct {
	taken
	expiry *time.Timer // calls requeue
}

// enqueue adds a delivery to its stream's lane. The caller holds mu.
func (h *handling) enqueue(t taken) {
	expiry := time.AfterFunc(time.Until(t.until), func() { h.requeue(t) })
	h.lanes[t.Event.Stream] = append(h.lanes[t.Event.Stream], queued{t, expiry})
}

// requeue returns a delivery that is still in its lane when its lease is nearly over.
func (h *handling) requeue(t taken) {
	h.mu.Lock()
	lane := h.lanes[t.Event.Stream]
	i := slices.IndexFunc(lane, func(q queued) bool { return q.Token == t.Token })
	if i < 0 {
		h.mu.Unlock()
		return
	}
	h.lanes[t.Event.Stream] = slices.Delete(lane, i, i+1)
	h.working.Add(1) // the lane's worker still runs, so consume is not past its Wait
	h.mu.Unlock()
	defer h.working.Done()

	h.faultLog.Warn("a handler has overrun its lease, and its stream waits for it; make it return when its context ends, or raise the lease",
		"stream", t.Event.Stream, "position", t.Event.Position, "lease", h.group.Lease)
	// It is sent alone, because a node of an earlier release refuses it.
	ctx, cancel := context.WithTimeout(h.ctx, h.group.Lease)
	defer cancel()
	if err := h.consumer.Settle(ctx, firn.Settlement{Token: t.Token, Outcome: firn.GiveBack, Stay: true}); err != nil {
		h.log.Warn("a delivery could not be returned, and counts as an attempt", "stream", t.Event.Stream, "position", t.Event.Position, "error", err)
	}
}

// lateSuccesses are the events whose handlers succeeded too late for their answers to count. The
// next attempt is acknowledged without another run, which might be as slow.
type lateSuccesses struct {
	mu     sync.Mutex
	events map[firn.Position]lateSuccess
}

type lateSuccess struct {
	attempt uint32
	replay  bool
	at      time.Time
}

// lateSuccessLasts is how long a late success is remembered. The group retries at once after a lease
// has expired, so a much later delivery comes from a rewind or a replay.
const lateSuccessLasts = time.Minute

func (l *lateSuccesses) add(d *firn.Delivery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.events, func(_ firn.Position, s lateSuccess) bool { return time.Since(s.at) > lateSuccessLasts })
	if l.events == nil {
		l.events = map[firn.Position]lateSuccess{}
	}
	l.events[d.Event.Position] = lateSuccess{d.Attempt, d.Replay, time.Now()}
}

// forget is for a handler that has failed. After a rewind, an earlier success must not stand for its retry.
func (l *lateSuccesses) forget(d *firn.Delivery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.events, d.Event.Position)
}

// covers reports whether a delivery is the retry of an attempt that succeeded.
func (l *lateSuccesses) covers(d *firn.Delivery) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	s, found := l.events[d.Event.Position]
	isRetry := found && d.Attempt > s.attempt && d.Replay == s.replay
	return isRetry && time.Since(s.at) <= lateSuccessLasts
}
