package group

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/planted"
)

// Limits of a step.
const (
	stepAnswersMax = 8192
	stepAsidesMax  = 512
)

// flight is a step in flight, with what must be done after it is applied.
type flight struct {
	step    *command.Settle
	settled []*item // answered
	caught  []*item // those of settled whose streams catch up: their next event is delivered after the step is applied
	covered []*item // events that the aside of their stream now covers
	leaving []*lane // lanes without events in memory and without an aside
	held    []string
	calls   []*call
	counts  uint64 // number of answers that settle an event
	op      *operation

	checkpoint bool // it is proposed even if it only records how far the group has read

	queued   map[string]bool // the streams to whose queues it adds
	released map[string]bool // the streams whose parked holders it replays or drops
	err      error           // of a read while it was built; it is then not proposed
}

// proposeNext proposes a step if there is work. Answers, operations and bypassing events take turns,
// so that a busy group starves none of them. No step may be in flight.
func (c *Coordinator) proposeNext() (err error) {
	const kinds = 3
	for range kinds {
		if err != nil || c.flight != nil || !c.loaded {
			break
		}
		c.stepTurn = (c.stepTurn + 1) % kinds
		switch c.stepTurn {
		case 0:
			c.begin()
		case 1:
			c.glance()
		default:
			err = c.withArchive(&c.bypassRetry, c.proposeBypassing)
		}
	}
	if !c.loaded {
		c.poke()
	}
	return err
}

// separateFlight returns a step without answers.
func (c *Coordinator) separateFlight() *flight {
	f := c.newFlight()
	f.step.Created, f.step.Step = c.progress.Created, c.progress.Step+1
	f.queued, f.released = map[string]bool{}, map[string]bool{}
	c.stale = nil // it may add an aside with one of their keys
	return f
}

// gather handles acknowledged events of the flow while a step is in flight, so
// that the next event of their stream does not have to wait until the answer is
// stored. If it is never stored, both events are delivered again, in order.
func (c *Coordinator) gather() {
	defer c.taken()
	settings := c.settings()
	for len(c.next.calls) < stepAnswersMax {
		it := c.nextAnswer(func(it *item) bool {
			settles := it.answer.outcome == firn.Ack || it.answer.outcome == firn.Skip
			return settles && it.aside == nil && (it.lane == nil || it.lane.aside == nil)
		})
		if it == nil {
			return
		}
		c.conclude(c.next, it, &settings)
	}
}

// begin builds a step from the answers and proposes it. No other step may be in
// flight.
func (c *Coordinator) begin() {
	if wait := c.probeAt.Sub(c.o.Now()); wait > 0 && wait <= idlePause { // longer only if the clock was set back
		return
	}
	defer c.taken()
	f := c.next
	f.step.Created, f.step.Step = c.progress.Created, c.progress.Step+1
	settings := c.settings()
	for len(f.calls) < stepAnswersMax && max(len(f.step.Added), len(f.step.Removed)) < stepAsidesMax {
		it := c.nextAnswer(func(*item) bool { return true })
		if it == nil {
			break
		}
		c.conclude(f, it, &settings)
	}
	if f.err != nil {
		c.trouble(f.err)
		c.loaded = false
		return
	}
	for l := range c.active {
		if len(l.items) == 0 && !l.more {
			c.leave(f, l)
		}
		if len(f.step.Removed) >= stepAsidesMax {
			break
		}
	}
	c.setAsideOverflows(f)
	if len(f.step.Removed) < stepAsidesMax {
		f.step.Removed = append(f.step.Removed, c.stale...)
		c.stale = nil
	}
	changes := len(f.settled)+len(f.step.Removed)+len(f.step.Added) > 0 || c.missed > c.progress.Hidden
	if changes || c.checkpointDue(f) || !c.probeAt.IsZero() {
		c.next = c.newFlight()
		if planted.Is(planted.SettledBeforeKept) { // callers are told that their answers are stored before that is true
			for _, call := range f.calls {
				call.finish(nil)
			}
			f.calls = nil
		}
		c.propose(f)
	} else {
		c.skipCheckpoint(f)
	}
}

// nextAnswer removes and returns the oldest answer if it is wanted, otherwise
// nil.
func (c *Coordinator) nextAnswer(wanted func(*item) bool) *item {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.answered) == 0 || !wanted(c.answered[0]) {
		return nil
	}
	it := c.answered[0]
	c.answered[0] = nil
	c.answered = c.answered[1:]
	c.taking = true
	return it
}

// taken delivers what had to wait until the answers were taken; see mustWait.
func (c *Coordinator) taken() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.taking {
		c.taking = false
		c.dispatch()
	}
}

func (c *Coordinator) newFlight() *flight {
	return &flight{step: &command.Settle{Group: []byte(c.name)}}
}

// propose proposes a step.
func (c *Coordinator) propose(f *flight) {
	if !f.step.Rewind {
		f.step.Through, f.step.Open = c.extent()
		f.step.Hidden = c.missed
		if c.progress.Since == 0 {
			f.step.Since = deliversSince(&c.progress)
		}
		if planted.Is(planted.CheckpointAtHead) || planted.Is(planted.ReplayMovesCheckpoint) && f.op != nil {
			f.step.Through, _ = c.o.Engine.Head() // after events that no consumer has got
		}
		if planted.Is(planted.HandedOutIsHandled) { // deliveries in flight count as settled
			f.step.Open = nil
		}
	}
	f.step.Counts = c.counts
	c.flight = f
	item := command.AppendItem(nil, f.step)
	c.running.Go(func() {
		result, err := c.o.Log.Propose(c.ctx, item)
		if err == nil && result.Err != nil {
			err = result.Err
		}
		c.landed <- err
	})
}

// extent returns the position up to which the step says that the group has
// read, and the open events up to there. It leaves out events at the end that
// were read ahead and are all open; they can be read again. But it must include
// the hidden events that were counted, and what streams that catch up have settled,
// because after their return to the flow nothing else records that.
func (c *Coordinator) extent() (through firn.Position, open []firn.Position) {
	last := -1
	for i, it := range c.flow {
		if it.out {
			last = i
		}
	}
	through = c.through
	for _, it := range c.flow[last+1:] {
		if it.position > max(c.progress.Through, c.reach) {
			through = it.position - 1
			break
		}
	}
	for _, it := range c.flow {
		if it.position > through {
			break
		}
		if !it.out {
			open = append(open, it.position)
		}
	}
	return max(through, c.progress.Through), open
}

// land handles the result of the step in flight.
func (c *Coordinator) land(err error) {
	f := c.flight
	c.flight = nil
	var known *firn.Error
	if err != nil && !errors.As(err, &known) {
		err = c.ending() // its context has ended
	}
	c.settle(f, err)
	c.heed(err)
	// Publish first, so that a caller who gets the result and then asks for the
	// group's progress does not see the old one.
	c.publish()
	for _, call := range f.calls {
		call.finish(err)
	}
	if f.op != nil {
		f.op.done <- err
	}
	if err != nil && c.stepFailed { // a leader that hands on its leadership refuses each step at once
		c.void() // load would void what is delivered during the pause
		_ = sleep.For(c.ctx, troublePause)
	}
	c.stepFailed = err != nil
}

// settle updates the state in memory after a step.
func (c *Coordinator) settle(f *flight, err error) {
	if err != nil { // it may have been applied, or still be
		c.loaded = false
		return
	}
	if f.step.Rewind {
		c.loaded = false
		c.void() // before the rewind is answered, which is before load runs
		c.mu.Lock()
		c.view.known = false // until the events after the new position were read
		c.mu.Unlock()
		return
	}
	c.progress.Step, c.progress.Through, c.progress.Open, c.progress.Counts = f.step.Step, f.step.Through, f.step.Open, f.step.Counts
	c.progress.Hidden = max(c.progress.Hidden, f.step.Hidden)
	c.progress.Since = max(c.progress.Since, f.step.Since)
	for _, stream := range f.held {
		delete(c.held, stream)
	}
	c.yieldToQueues(f)
	if slices.ContainsFunc(f.step.Added, affectsWaiting) || slices.ContainsFunc(f.step.Removed, affectsWaiting) {
		c.waitingEdits++
	}
	for _, it := range f.covered {
		it.done = true
	}
	for _, l := range f.leaving {
		l.leaving = false
		c.tidy(l)
	}
	for _, it := range f.settled {
		it.done = true
		if it.answer.urgent {
			c.urgentStored++
		}
	}
	for _, it := range f.caught {
		c.goOn(it)
	}
	c.mu.Lock()
	rest := c.flow[:0]
	for _, it := range c.flow {
		if !it.done {
			rest = append(rest, it)
		}
	}
	clear(c.flow[len(rest):])
	c.flow, c.view.flow = rest, rest
	c.rates.settled.add(c.o.Now(), f.counts)
	c.mu.Unlock()
	if len(f.step.Removed)+len(f.step.Added) > 0 {
		from := c.firstDue
		for i := range f.step.Added {
			if p := f.step.Added[i].Position; from == 0 || p < from {
				from = p
			}
		}
		if err := c.findFirstDue(from); err != nil {
			c.trouble(err)
			c.loaded = false
		}
	}
}

// goOn offers the next event of the stream after a settled item.
func (c *Coordinator) goOn(it *item) {
	l := it.lane
	if l == nil {
		return
	}
	l.items[0] = nil
	l.items = l.items[1:]
	if len(l.items) > 0 {
		c.offer(l.items[0])
	}
	c.tidy(l)
}

// tidy removes an empty lane.
func (c *Coordinator) tidy(l *lane) {
	if len(l.items) == 0 && l.aside == nil && !l.leaving && c.lanes[l.stream] == l {
		delete(c.lanes, l.stream)
	}
}
