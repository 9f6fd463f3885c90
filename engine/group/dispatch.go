package group

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// share returns how many deliveries a consumer takes at once, so that all
// events that can be delivered now are distributed evenly. Waiting consumers
// have been served before.
func (c *Coordinator) share(u *Consumer, most int) int {
	if c.group.Strategy != firn.Balanced {
		return max(1, most)
	}
	n := max(1, len(c.consumers))
	even := (c.ready.len() + len(c.delivered) + n - 1) / n
	return max(1, min(most, even-u.holds))
}

// mustWait reports whether nothing may be delivered: while no answer can be
// stored, and until the loop has taken the answers, because a single consumer gets
// the event with the lowest position, which may be the next one of a stream whose
// last event it has just acknowledged. The caller holds mu.
func (c *Coordinator) mustWait() bool {
	if c.full || len(c.consumers) != 1 || c.group.Unordered {
		return c.full
	}
	return c.taking || len(c.answered) > 0 && c.answered[0].answer.outcome == firn.Ack
}

// inSequence reports whether there is at most one consumer, which takes one event
// after the other.
func (c *Coordinator) inSequence() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for u := range c.consumers {
		if len(c.consumers) > 1 || u.most() > 1 {
			return false
		}
	}
	return true
}

// dispatch gives ready events to waiting consumers, always to the one with the
// fewest deliveries, so that the work is distributed evenly. The caller holds
// mu.
func (c *Coordinator) dispatch() {
	if c.group.Strategy == firn.InTurn {
		c.dealInTurn()
		return
	}
	c.route()
	for c.ready.len() > 0 || c.slots != nil {
		var least *Consumer
		for _, u := range c.waiting {
			if (least == nil || u.holds < least.holds) && c.queueFor(u) != nil {
				least = u
			}
		}
		if least == nil {
			return
		}
		c.give(least)
	}
}

// give starts a delivery that the consumer's Next will return. The caller holds mu.
func (c *Coordinator) give(u *Consumer) {
	u.got = append(u.got, c.hand(u, c.queueFor(u).pop()))
	if i := slices.Index(c.waiting, u); i >= 0 {
		c.waiting = slices.Delete(c.waiting, i, i+1)
	}
	u.wake()
}

// wake makes a waiting Next look again.
func (u *Consumer) wake() {
	select {
	case u.woken <- struct{}{}:
	default:
	}
}

// hand starts a delivery. The caller holds mu.
func (c *Coordinator) hand(u *Consumer, it *item) *item {
	now := c.clock.machineNow()
	c.number++
	it.number, it.consumer, it.handedAt, it.deadline = c.number, u, now, now.Add(c.group.Lease)
	if planted.Is(planted.TokenOfEvent) { // all deliveries of an event have the same token
		it.number = uint64(it.position)
	}
	c.delivered[it.number] = it
	u.holds++
	if it.unbuffered = it.needsHandler(&c.group); it.unbuffered {
		u.holdsUnbuffered++
	}
	if it.suspect {
		u.holdsIsolated = it.isIsolated()
		c.ready.suspectsOut++
	}
	if it.slot != nil {
		it.slot.holder = u
		it.slot.held++
	}
	if c.leaseAt.IsZero() || it.deadline.Before(c.leaseAt) {
		c.leaseAt = it.deadline
		c.poke()
	}
	if c.group.Rate.Events > 0 {
		c.pace.spend(c.group.Rate, it, c.clock.storeTime(now))
		c.poke()
	}
	c.rates.delivered.add(c.clock.storeTime(now), 1)
	return it
}

// undo ends a delivery without an answer. The caller holds mu.
func (c *Coordinator) undo(it *item) {
	delete(c.delivered, it.number)
	it.consumer.holds--
	if it.unbuffered {
		it.consumer.holdsUnbuffered--
	}
	if it.suspect {
		it.consumer.holdsIsolated = false
		c.ready.suspectsOut--
	}
	if it.slot != nil {
		it.slot.held--
	}
	c.forgetIfDone(it.consumer)
	it.consumer.wakeIfDrained()
	it.consumer, it.number, it.fetching = nil, 0, false
}

// takeBack makes items ready again whose consumer has not received them. The
// caller holds mu.
func (c *Coordinator) takeBack(items []*item) {
	items = slices.DeleteFunc(items, func(it *item) bool { return it.consumer == nil })
	for _, it := range items {
		c.undo(it)
	}
	c.offerAgain(items)
}

// offerAgain makes items ready that were taken from their consumers. The caller
// holds mu.
func (c *Coordinator) offerAgain(items []*item) {
	slices.SortFunc(items, func(a, b *item) int {
		if a.position < b.position {
			return -1
		}
		return 1
	})
	c.ready.giveBack(items)
	c.dispatch()
}
