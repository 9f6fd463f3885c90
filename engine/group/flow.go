package group

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// How much of the flow is read ahead.
const (
	windowMin   = 4096
	windowBytes = 16 << 20
	passesMax   = 8                      // number of reads before the loop handles other work
	slow        = 100 * time.Millisecond // after so long without space, the follower releases its memory
)

// load reads the group's progress if the coordinator does not know it.
func (c *Coordinator) load(ctx context.Context) error {
	if c.flight == nil && c.takeAnew() && c.loaded {
		if c.hasBegun() { // a new filter must not get the events that the old one has passed
			c.next.checkpoint = true
			c.begin()
		}
		c.loaded = false
	}
	if c.loaded || c.flight != nil {
		return nil
	}
	g, found := c.o.Engine.GroupProgress(c.name)
	if !found || g.Created != c.o.Created {
		return firn.Errorf(firn.ErrUnavailable, "the group %s was deleted", c.name)
	}
	c.void()
	c.closeFollower()
	c.progress, c.counts, c.through, c.reach = g, g.Counts, g.Through, 0
	c.missed, c.erasures = g.Hidden, nil
	c.flow, c.stale, c.fullSince = nil, nil, time.Time{}
	c.lanes, c.active = make(map[string]*lane), make(map[*lane]struct{})
	c.alone, c.held = make(map[asideKey]*item), make(map[string]struct{})
	c.dueAt = c.o.Now()
	settings := c.settings()
	c.selection = &settings
	c.queues = newStreamQueues(g.Counts.Due > 0)
	c.bypass = newBypassSearch(settings.BypassTypes, &g.Counts, &c.o)
	c.publishStored()
	for _, p := range g.Open {
		r, err := c.o.Engine.RecordAt(ctx, p)
		if errors.Is(err, firn.ErrNotFound) {
			c.missed += c.weight(p) // it was scavenged
			continue
		}
		if err != nil {
			return err
		}
		if err := c.takeRecord(r, settings.Unordered); err != nil {
			return err
		}
	}
	c.noteOpenStreams()
	c.followed = settings
	q := query(&settings)
	q.From = firn.PositionPoint(g.Through + 1)
	if planted.Is(planted.TakenUpAtEnd) { // events from before this leader that were not delivered are lost
		q.From = firn.EndPoint()
	}
	var err error
	if c.follower, err = c.o.Engine.FollowWithHidden(q, 0); err != nil {
		return err
	}
	if err := c.findFirstDue(0); err != nil {
		return err
	}
	c.loaded = true
	return nil
}

// closeFollower ends the reading of the flow, until the next load.
func (c *Coordinator) closeFollower() {
	if c.follower != nil {
		c.follower.Close()
	}
	c.follower, c.atHead = nil, false
	c.mu.Lock()
	defer c.mu.Unlock()
	c.filterEnd = 0
}

// passQuiet passes the appends that the loop has slept through, as far as its filter was in force.
func (c *Coordinator) passQuiet() {
	if c.follower == nil {
		return
	}
	quiet := c.follower.QuietThrough(c.through)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.filterEnd > 0 {
		quiet = min(quiet, c.filterEnd)
	}
	c.through = max(c.through, quiet)
}

// takeAnew returns and clears anew.
func (c *Coordinator) takeAnew() (anew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	anew, c.anew = c.anew, false
	return anew
}

// filterChanged reports whether the flow was opened with a filter that is outdated. It is then
// loaded again.
func (c *Coordinator) filterChanged() bool {
	redefined := c.o.IsCurrent != nil && !c.o.IsCurrent(&c.followed)
	c.mu.Lock()
	defer c.mu.Unlock()
	changed := redefined || !SameSelection(&c.group, &c.followed)
	c.anew = c.anew || changed
	return changed
}

// void makes all deliveries void.
func (c *Coordinator) void() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, call := range c.next.calls {
		call.void()
	}
	c.next = c.newFlight()
	for _, it := range c.answered {
		it.answer.call.void()
	}
	for _, it := range c.delivered {
		c.pace.orphan(&c.group, it)
		it.stored, it.fetching = nil, false // it no longer counts in bytes
	}
	for consumer := range c.consumers {
		consumer.holds, consumer.got = 0, nil
		consumer.holdsUnbuffered, consumer.holdsIsolated = 0, false
		consumer.slots, consumer.pinned = 0, queue{}
		consumer.silentSince = time.Time{}
		c.forgetIfDone(consumer)
		consumer.wakeIfDrained()
	}
	c.answered, c.ready, c.bytes, c.leaseAt = nil, queue{}, 0, time.Time{}
	c.urgent, c.urgentStored = 0, 0
	c.delivered, c.slots = make(map[uint64]*item), nil
}

var errFilterChanged = firn.Errorf(firn.ErrUnavailable, "the filter of the group has changed")

// readFlow reads ahead as long as there is space. busy reports that there is
// more to read.
func (c *Coordinator) readFlow(ctx context.Context) (busy bool, err error) {
	if c.follower == nil {
		return false, errFilterChanged
	}
	settings := c.settings()
	for range passesMax {
		if !c.hasRoom(&settings) {
			c.relieve(&settings)
			return false, nil
		}
		b, err := c.follower.Next(ctx, c.o.Now())
		if err != nil {
			return false, err
		}
		// The batch may have passed events that were appended after a change of the filter.
		if c.filterChanged() {
			c.closeFollower() // it has passed the batch, even if the filter is changed back
			return false, errFilterChanged
		}
		if err := c.takeBatch(b.Events, &settings); err != nil {
			c.loaded = false // otherwise the rest of the batch would be lost
			return false, err
		}
		c.through = b.Through
		if c.atHead = b.Head; b.Head {
			return false, nil
		}
	}
	return true, nil
}

func (c *Coordinator) takeBatch(events []engine.Followed, settings *firn.Group) error {
	hidden, err := c.reader.hiddenFollowed(events)
	for i := 0; i < len(events) && err == nil; i++ {
		if delivers(&c.followed, &events[i]) {
			err = c.takeFollowed(&events[i], hidden[i], settings)
		}
	}
	return err
}

func (c *Coordinator) takeFollowed(e *engine.Followed, hidden bool, settings *firn.Group) error {
	if !hidden {
		c.visibleRead++
	}
	if l := c.lanes[e.Stream]; l != nil && l.aside != nil {
		l.more = true
		return nil
	} else if l == nil {
		held, err := c.isHeld(e.Stream)
		if held {
			c.waitingEdits++
			c.bypass.include(e.Stream, e.Position)
		}
		if held || err != nil {
			return err
		}
	}
	if hidden {
		c.passUnread(e)
		return nil
	}
	r := e.Stored
	r.Bytes = bytes.Clone(r.Bytes)
	return c.takeRecord(r, settings.Unordered)
}

// isHeld reports whether an aside holds a stream that is not in memory. Only
// the loop starts and ends steps, so the answer stays correct until the loop
// continues.
func (c *Coordinator) isHeld(stream string) (bool, error) {
	if _, held := c.held[stream]; held {
		return true, nil
	}
	if c.progress.Counts.Due+c.progress.Counts.Waiting == 0 {
		return false, nil
	}
	_, held, err := c.o.Engine.HeldBy(c.name, stream)
	return held, err
}

// takeRecord adds an event to the flow.
func (c *Coordinator) takeRecord(r record.Stored, unordered bool) error {
	it, err := c.newItem(r)
	if err != nil {
		return err
	}
	c.flow = append(c.flow, it)
	l := c.lanes[r.Stream]
	if l == nil && !unordered {
		l = &lane{stream: r.Stream}
		c.lanes[r.Stream] = l
	}
	c.line(it, l)
	return nil
}

func (c *Coordinator) newItem(r record.Stored) (*item, error) {
	n, draft, err := record.ParseNode(r.Stream, r.Bytes)
	if err != nil {
		return nil, err
	}
	it := &item{stream: r.Stream, revision: uint64(n.Revision), position: n.Position, time: n.Time, weight: c.weight(n.Position), replay: n.Position <= c.progress.Reached}
	c.mu.Lock()
	defer c.mu.Unlock()
	if it.slot, err = c.slotOf(r.Stream, draft); err != nil {
		return nil, err
	}
	if c.bytes < windowBytes { // otherwise it is read again for its delivery
		it.stored = r.Bytes
		c.bytes += len(r.Bytes)
	}
	return it, nil
}

// line adds an item after those of its stream. If there are none, it makes the
// item ready.
func (c *Coordinator) line(it *item, l *lane) {
	if it.lane = l; l != nil {
		l.items = append(l.items, it)
		if len(l.items) > 1 {
			return
		}
	}
	c.offer(it)
}

// offer makes an item ready for delivery.
func (c *Coordinator) offer(it *item) {
	yields := false
	if it.lane != nil {
		queued, err := c.queues.hasQueue(&c.reader, it.stream)
		yields = queued || err != nil // resume meets the error again
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if yields {
		c.answerUndelivered(it, answer{postponed: true})
		return
	}
	if _, erasure := erasedStream(&c.group, it.stream); erasure && !c.group.Unordered {
		c.erasures = append(c.erasures, it)
	} else {
		c.makeReady(it)
	}
}

// makeReady is offer for an item that waits for no other. The caller holds mu.
func (c *Coordinator) makeReady(it *item) {
	if it.hidden {
		c.answerHidden(it)
		return
	}
	it.late = it.aside != nil || it.lane != nil && it.lane.aside != nil
	if c.group.Unordered && it.attempts > 0 {
		it.late = false // a retry comes before newer events
	}
	it.late = it.late && !it.bypasses // a timeout does not wait for a long replay
	it.suspect = (it.abandoned || it.expired) && it.isLastAttempt(&c.group)
	c.ready.push(it)
	c.dispatch()
}

// window returns how many events of the flow may be in memory.
func (c *Coordinator) window(settings *firn.Group) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return min(engine.GroupOpenMax, windowMin+2*int(settings.InFlight)*len(c.consumers))
}

// hasRoom reports whether to read more of the flow. When the space is full,
// half of it must become free first, because a new read may cost as much as
// reading a layer.
func (c *Coordinator) hasRoom(settings *firn.Group) bool {
	window := c.window(settings)
	c.mu.Lock()
	bytes := c.bytes
	c.mu.Unlock()
	// The limit may be exceeded by one batch.
	if len(c.flow)+batchMax > window || bytes >= windowBytes {
		if c.fullSince.IsZero() {
			c.fullSince = c.o.Now()
		}
	} else if len(c.flow) <= window/2 && bytes <= windowBytes/2 {
		c.fullSince = time.Time{}
	}
	if !c.fullSince.IsZero() && c.o.Now().Sub(c.fullSince) >= slow {
		c.follower.Rest() // so that others can read
	}
	return c.fullSince.IsZero()
}

// batchMax is the approximate number of events that are read at once.
const batchMax = 256

// relieve marks streams that take most of the space, so that they are set aside
// and the events of other streams need not wait. For a group of a single stream
// that would be useless, and so it is while nobody or a single consumer takes one
// event after the other.
func (c *Coordinator) relieve(settings *firn.Group) {
	if settings.Stream != "" || c.inSequence() {
		return
	}
	for _, l := range c.lanes {
		if l.aside == nil && !l.leaving && len(l.items) > c.window(settings)/4 {
			l.overflow, c.overflows = true, true
		}
	}
}
