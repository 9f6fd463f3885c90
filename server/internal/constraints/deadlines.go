package constraints

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// A constraint cannot read the clock, so it relies on the event that a schedule appends when a time has
// come. An append that arrives after that time must therefore not be checked before the schedule has
// fired. It waits outside the queues, through which the firing has to pass.

const (
	deadlineWaitMax = 5 * time.Second

	// A firing wakes the waiting appends. They also look so often for a cancellation, a move or a pause.
	deadlinePoll = 50 * time.Millisecond
)

// deadlines has the streams with overdue schedules, and the appends that wait for these.
type deadlines struct {
	// Belong to the goroutine that builds rounds.
	overdue engine.OverdueStreams
	defined firn.Position // of the constraints by which overdue has chosen its streams
	term    uint64        // in which this node has applied all entries of earlier leaders
	now     time.Time     // of the last look
	err     error         // likewise

	// Guarded by Checker.mu.
	arrivals uint64 // the number of the latest request
	seen     uint64 // arrivals, before the last look; 0: it is outdated
	waiting  map[*stream][]*request
	polling  bool
}

// lookAtSchedules learns what is due for all requests that have arrived. It needs Checker.mu, and
// releases it meanwhile.
func (c *Checker) lookAtSchedules(r *round) {
	d := &c.deadlines
	d.seen = d.arrivals
	c.mu.Unlock()
	defer c.mu.Lock()
	d.err = c.updateOverdue(r)
	if c.ctx.Err() != nil {
		d.err = errClosed
	}
}

func (c *Checker) updateOverdue(r *round) error {
	d := &c.deadlines
	term, _, err := c.o.Log.Leadership()
	if err == nil && term != d.term {
		err = c.o.Log.ReadIndex(c.ctx)
	}
	if err != nil {
		return err
	}
	if r.defined != d.defined {
		d.overdue.Clear()
	}
	d.term, d.defined = term, r.defined
	protections, _ := r.definitions.Protections()
	d.now, _ = c.o.Log.AgreedTime()
	return d.overdue.Update(c.ctx, d.now, protections.Constrains)
}

// needsLook reports whether the last look was too early for a request. It needs Checker.mu.
func (d *deadlines) needsLook(r *request, in *round) bool {
	return !r.isFire && (r.arrival > d.seen || d.err == nil && d.defined != in.defined)
}

// lateStream returns the stream for which an append has to wait, or nil. It needs Checker.mu.
func (d *deadlines) lateStream(r *request) *stream {
	if r.dueBy.IsZero() { // or it would wait for as long as further schedules become due
		r.dueBy = d.now
	}
	i := slices.IndexFunc(r.places, func(p place) bool { return d.overdue.Has(p.stream.name, r.dueBy) || len(d.waiting[p.stream]) > 0 })
	if r.isFire || i < 0 {
		return nil
	}
	return r.places[i].stream
}

// awaitDeadline lets an append that is in no queue wait for a stream's schedules, or ends it. It needs
// Checker.mu.
func (c *Checker) awaitDeadline(r *request, s *stream) {
	d := &c.deadlines
	paused := d.overdue.IsPaused()
	if len(d.waiting[s]) == 0 && (paused || time.Since(r.came) >= deadlineWaitMax) {
		c.pushFront([]*request{r})
		c.hold(r, func(ctx context.Context, r *request) *ending {
			return c.endUnlessRetry(ctx, r, errOverdue(s.name, paused))
		})
		return
	}
	d.waiting[s] = append(d.waiting[s], r)
	if !d.polling {
		d.polling = true
		time.AfterFunc(deadlinePoll, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			d.polling = false
			c.wakeForDeadlines()
		})
	}
}

// wakeForDeadlines queues the waiting appends again. It needs Checker.mu.
func (c *Checker) wakeForDeadlines() {
	c.deadlines.seen = 0
	for _, waiting := range c.deadlines.waiting {
		c.pushFront(waiting)
	}
	clear(c.deadlines.waiting)
}

func errOverdue(stream string, paused bool) *firn.Error {
	remedy := "it has not fired in time, so try again, and see firn status"
	if paused {
		remedy = "schedules are paused, so run firn schedule resume, or move or cancel that schedule"
	}
	e := firn.Errorf(firn.ErrUnavailable, "the stream %q has constraints and an overdue schedule, which must fire first; nothing was stored; %s", stream, remedy)
	e.Stream, e.Final = stream, paused
	return e
}
