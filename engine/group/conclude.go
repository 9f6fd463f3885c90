package group

import (
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/planted"
)

// conclude adds the effect of an answer to a step.
func (c *Coordinator) conclude(f *flight, it *item, settings *firn.Group) {
	l, answer := it.lane, &it.answer
	f.calls = append(f.calls, answer.call)
	it.out = true
	if l != nil && l.aside != nil {
		c.reach = max(c.reach, it.position)
	}
	switch {
	case answer.postponed:
		f.err = errors.Join(f.err, c.postpone(f, it))
		return
	case answer.rejoins:
		c.pass(f, it)
		return
	case it.ahead:
		f.err = errors.Join(f.err, c.passAhead(f, it, settings))
		return
	}
	if c.isMissed(it) { // no reason is stored, which may quote the event
		c.missed += it.weight
		c.pass(f, it)
		return
	}
	if answer.outcome == firn.Ack || answer.outcome == firn.Skip {
		f.counts++
		if planted.Is(planted.AckCoversEarlier) { // acknowledging an event also acknowledges those before it
			for _, before := range c.flow {
				before.out = before.out || before.position < it.position
			}
		}
		c.pass(f, it)
		return
	}
	set := command.Aside{
		State: command.AsideParked, Position: it.position, Stream: []byte(it.stream), Replay: it.replay,
		Revision: it.revision, Attempts: it.attempts + 1, Reason: []byte(answer.reason), Queued: it.isQueued(),
		Settled: it.aside != nil && it.aside.Settled,
	}
	if c.mustDropReason(it) {
		set.Reason = nil
	}
	hasAttemptsLeft := set.Attempts < settings.MaxAttempts || planted.Is(planted.OneAttemptMore) // the limit of attempts is never reached
	comesAgain := answer.outcome == firn.RetryLater && hasAttemptsLeft
	if answer.outcome == firn.NotNow {
		comesAgain, set.Attempts = true, it.attempts
		if len(set.Reason) == 0 { // see wasAnswered
			set.Reason = []byte(reasonNotNow)
		}
	}
	if comesAgain {
		delay := answer.delay
		if delay == 0 {
			delay = sleep.Backoff{Min: settings.RetryMin, Max: settings.RetryMax}.Pause(int(it.attempts + 1))
		}
		set.State, set.Due = command.AsideDue, uint64(max(0, answer.at.Add(delay).UnixMicro()))
	} else {
		set.Parked = uint64(max(0, answer.at.UnixMicro()))
	}
	set.Holds = l != nil && (set.State == command.AsideDue || settings.OnPark == firn.ParkStops)
	if planted.Is(planted.RetryLosesOrder) && set.State == command.AsideDue { // its stream does not wait for it
		set.Holds = false
	}
	if planted.Is(planted.RetryForgotten) && set.State == command.AsideDue || planted.Is(planted.ParkedForgotten) && set.State == command.AsideParked {
		c.pass(f, it) // no aside is added for it
		return
	}
	if set.Holds {
		c.hold(f, it, set)
		return
	}
	if set.Queued && set.State == command.AsideDue {
		c.removeAlone(f, it) // it stays in its stream's queue
	}
	c.pass(f, it) // this removes the old aside before the new one is added
	c.add(f, set)
}

const reasonNotNow = "not now"

// wasAnswered reports whether a consumer has failed an aside's event, or has answered NotNow. The latter
// counts no attempt, so only its reason shows it.
func wasAnswered(a *command.Aside) bool { return a.Attempts > 0 || len(a.Reason) > 0 }

// pass continues after an item.
func (c *Coordinator) pass(f *flight, it *item) {
	f.settled = append(f.settled, it)
	if it.isQueued() {
		f.err = errors.Join(f.err, c.dequeue(f, it))
	}
	if it.aside != nil {
		c.removeAlone(f, it)
	}
	l := it.lane
	if l == nil || l.aside == nil {
		c.goOn(it)
		return
	}
	f.caught = append(f.caught, it)
	c.remove(f, l.aside)
	if len(l.items) == 1 && !l.more {
		l.aside = nil
		delete(c.active, l)
		return
	}
	next := behind(it.position, it.revision, l.stream)
	next.Replay = l.aside.Replay
	l.aside = &next
	c.addSuccessor(f, next)
}

// removeAlone removes the aside of an item that is set aside without its stream.
func (c *Coordinator) removeAlone(f *flight, it *item) {
	if it.isQueued() {
		delete(c.queues.loaded, it.stream)
		c.queues.changed[it.stream] = struct{}{}
	}
	c.remove(f, it.aside)
	delete(c.alone, keyOf(it.aside))
	it.aside = nil
}

// behind returns the aside with which a stream continues after one of its
// events.
func behind(p firn.Position, revision uint64, stream string) command.Aside {
	return command.Aside{State: command.AsideDue, Position: p + 1, Stream: []byte(stream), Holds: true, Revision: revision + 1}
}

// hold sets a stream aside at an item, with all later events.
func (c *Coordinator) hold(f *flight, it *item, set command.Aside) {
	l := it.lane
	if l.aside != nil {
		c.remove(f, l.aside)
	}
	for _, other := range l.items {
		other.out = true
	}
	f.covered = append(f.covered, l.items...)
	c.forget(l)
	c.held[l.stream] = struct{}{}
	f.held = append(f.held, l.stream)
	if set.State == command.AsideParked {
		c.bypass.include(l.stream, set.Position+1)
	}
	c.add(f, set)
}

// forget removes a lane from memory.
func (c *Coordinator) forget(l *lane) {
	c.mu.Lock()
	for _, it := range l.items {
		c.drop(it)
	}
	c.mu.Unlock()
	delete(c.lanes, l.stream)
	delete(c.active, l)
}

// drop frees an item's record. The caller holds mu.
func (c *Coordinator) drop(it *item) {
	c.bytes -= len(it.stored)
	it.stored = nil
}

// leave returns a stream that has caught up to the flow.
func (c *Coordinator) leave(f *flight, l *lane) {
	c.remove(f, l.aside)
	l.aside, l.leaving = nil, true
	delete(c.active, l)
	f.leaving = append(f.leaving, l)
}

// setAsideOverflows runs after every append, so it visits the lanes only if one needs it.
func (c *Coordinator) setAsideOverflows(f *flight) {
	if !c.overflows {
		return
	}
	for _, l := range c.lanes {
		if len(f.step.Added) >= stepAsidesMax {
			return
		}
		if l.overflow {
			c.setAside(f, l)
		}
	}
	c.overflows = false
}

// setAside handles a stream of which too much is in memory, by letting it catch
// up separately. Its first event stays as it is, delivered or not. The others
// will be read again.
func (c *Coordinator) setAside(f *flight, l *lane) {
	first := l.items[0]
	l.overflow = false
	if l.aside != nil || first.out {
		return
	}
	set := command.Aside{
		State: command.AsideDue, Position: first.position, Stream: []byte(l.stream), Holds: true,
		Revision: first.revision, Attempts: first.attempts,
	}
	for _, it := range l.items {
		it.out = true
	}
	f.covered = append(f.covered, l.items...)
	c.mu.Lock()
	for _, it := range l.items[1:] {
		c.drop(it)
	}
	c.mu.Unlock()
	l.items = l.items[:1:1]
	l.aside, l.next, l.more = &set, first.revision+1, true
	c.active[l] = struct{}{}
	c.add(f, set)
}

func (c *Coordinator) remove(f *flight, a *command.Aside) {
	f.step.Removed = append(f.step.Removed, *a)
	c.counts.Remove(a)
}

func (c *Coordinator) add(f *flight, a command.Aside) {
	f.step.Added = append(f.step.Added, a)
	c.counts.Add(&a)
	if a.State == command.AsideDue {
		c.dueAt = sooner(c.dueAt, time.UnixMicro(int64(a.Due)))
	}
}

// addSuccessor adds the aside with which a stream in memory continues. That needs no search for due
// asides, which would step over the deleted keys of all its predecessors, unless others wait for space.
func (c *Coordinator) addSuccessor(f *flight, a command.Aside) {
	dueAt := c.dueAt
	c.add(f, a)
	if !c.moreDue {
		c.dueAt = dueAt
	}
}
