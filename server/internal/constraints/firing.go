package constraints

import (
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

const (
	// A Fire ends with the firing that reaches one of these. Each firing keeps a copy of its states.
	fireTimeMax     = 50 * time.Millisecond
	slowFireTimeMax = 250 * time.Millisecond // if a stream is known to be slow; no quick schedule waits then
	fireCopiesMax   = 16 << 20

	// A Fire waits for a load until that is slow, and its firing is then proposed beside the others. It
	// waits again until the load has stalled, and is then passed over.
	slowLoad      = 20 * time.Millisecond
	stalledLoad   = time.Second
	failureMemory = 5 * time.Second // for so long after a load has failed
)

// ErrPickAgain ends a Fire of which nothing was done, because [Checker.Pace] has changed for a firing, or
// the first has failed its [Trial].
var ErrPickAgain = errors.New("the due schedules must be picked again")

func (r *round) endsFire() bool {
	limit := fireTimeMax
	if r.hasSlowStream {
		limit = slowFireTimeMax
	}
	return r.watch.elapsed() >= limit || r.cost.copies >= fireCopiesMax
}

// fireTime saves other requests the look at the clock.
func (r *round) fireTime(of *request) time.Duration {
	if !of.isFire {
		return 0
	}
	return r.watch.elapsed()
}

// limitWait is called for a Fire that is parked. It needs Checker.mu.
func (c *Checker) limitWait(r *request, s *stream) {
	patience, err := slowLoad, ErrPickAgain
	if r.came.Sub(s.loadBegan) >= slowLoad {
		patience, err = stalledLoad, firn.Errorf(firn.ErrBusy, "the state of the stream %q is still being loaded to check constraints", s.name)
	}
	time.AfterFunc(patience, func() { c.giveUp(r, s, err) })
}

// giveUp answers a Fire that still waits for a load.
func (c *Checker) giveUp(r *request, s *stream, err error) {
	c.mu.Lock()
	i := slices.Index(s.parked, r)
	if i >= 0 {
		s.parked = slices.Delete(s.parked, i, i+1)
		r.fail(err)
		c.release(r)
	}
	c.mu.Unlock()
	if i >= 0 {
		r.answer()
	}
}

// Pace says how soon the writes of a schedule can be checked.
func (c *Checker) Pace(writes []command.Write) engine.FiringPace {
	if protections, _ := c.o.Engine.Protections(); !covers(protections, writes) {
		return engine.FiringQuick
	}
	if slices.ContainsFunc(writes, func(w command.Write) bool { return c.awaitsBuild(&w) }) {
		return engine.FiringStalled
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	pace := engine.FiringQuick
	for i := range writes {
		if s := c.streams[string(writes[i].Stream)]; s != nil && len(writes[i].Records) > 0 {
			pace = max(pace, s.pace())
		}
	}
	return pace
}

func (s *stream) pace() engine.FiringPace {
	var loading time.Duration
	if !s.loadBegan.IsZero() {
		loading = time.Since(s.loadBegan)
	}
	switch {
	case loading >= stalledLoad, s.slowReads > 0, time.Since(s.failedAt) < failureMemory:
		return engine.FiringStalled
	case loading >= slowLoad, s.slow, s.first != nil:
		return engine.FiringSlow
	}
	return engine.FiringQuick
}
