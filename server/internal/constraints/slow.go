package constraints

import (
	"context"
	"time"

	"github.com/firndb/firn/server/internal/cores"
)

// runSlow evaluates and proposes a round of one request, in turns with other computations.
func (c *Checker) runSlow(r *round) {
	only := r.requests[0]
	ctx, cancel := context.WithCancel(only.ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	r.watch = stopwatch{began: time.Now()}
	job := c.o.Cores.NewJob(ctx, cores.Options{Slots: c.slowSlots, Queued: r.watch.pause})
	_ = job.Yield()                        // addVerdicts meets the error too
	c.addVerdicts(ctx, r, only, job.Yield) // if ctx has ended, the request fails when it is queued again
	job.End()
	c.mu.Lock()
	if only.isFire {
		only.markSlowFirings()
	} else {
		only.markSlow(r.watch.elapsed())
	}
	c.mu.Unlock()
	c.propose(r)
}

// markSlow needs Checker.mu.
func (r *request) markSlow(took time.Duration) {
	slow := took > slowAfter*time.Duration(len(r.places)) // not just many fast streams
	for _, p := range r.places {
		p.stream.slow = slow
	}
}

// markSlowFirings judges each stream by its own firings, unless all were postponed. It needs Checker.mu.
func (r *request) markSlowFirings() {
	took := map[*stream]time.Duration{}
	for i := range r.appends {
		a := &r.appends[i]
		for j := 0; j < len(a.steps) && a.took > 0; j++ {
			took[a.steps[j].stream] += a.took / time.Duration(len(a.steps))
		}
	}
	for s, total := range took {
		s.slow = total > slowAfter
	}
}

// stopwatch measures an evaluation without its waits for a slot or a core.
type stopwatch struct {
	began  time.Time
	paused time.Duration
}

func (w *stopwatch) elapsed() time.Duration { return time.Since(w.began) - w.paused }

func (w *stopwatch) pause() (resume func()) {
	since := time.Now()
	return func() { w.paused += time.Since(since) }
}
