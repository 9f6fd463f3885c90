package group

import (
	"bytes"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// In a pinned group, each event belongs to a slot by the hash of its key. Ready events
// move from the group's queue to that of the slot's owner. The caller of every method
// in this file holds mu.
const slotsMax = 1024

type slot struct {
	owner *Consumer // nil: the next event decides

	// After a change of the owner, the new one waits until the old one holds nothing.
	holder *Consumer
	held   int
}

func isPinned(s firn.Strategy) bool { return s == firn.PinnedByStream || s == firn.PinnedByCorrelation }

// slotOf returns the slot of an event, or nil if the group is not pinned.
func (c *Coordinator) slotOf(stream string, draft []byte) (*slot, error) {
	if !isPinned(c.group.Strategy) {
		return nil, nil
	}
	d, err := record.ParseDraft(draft)
	if err != nil {
		return nil, err
	}
	hash := xxhash.Sum64String(stream)
	if c.group.Strategy == firn.PinnedByCorrelation && len(d.CorrelationID) > 0 {
		hash = xxhash.Sum64(d.CorrelationID)
	} else if string(d.Type) == firn.TypeLink {
		_, target, _ := bytes.Cut(d.Data, []byte("@"))
		hash = xxhash.Sum64(target)
	}
	if c.slots == nil {
		c.slots = make([]slot, slotsMax)
	}
	return &c.slots[hash%slotsMax], nil
}

// queueFor returns the queue whose next event a consumer may take now, or nil.
func (c *Coordinator) queueFor(u *Consumer) *queue {
	isHalted := c.group.Paused || c.urgent > 0 || c.mustWait()
	if isHalted || !u.room() || !c.pace.allows(&c.group, len(c.delivered), &c.clock) {
		return nil
	}
	if u.pinned.len() > 0 {
		next := u.pinned.peek()
		if isFree := next.slot.held == 0 || next.slot.holder == u; isFree && u.accepts(next) {
			return &u.pinned
		}
	}
	if c.ready.len() == 0 || isPinned(c.group.Strategy) || !u.accepts(c.ready.peek()) {
		return nil
	}
	if c.group.Strategy == firn.ToSingle {
		for other := range c.consumers {
			if other.joined < u.joined && other.room() {
				return nil
			}
		}
	}
	return &c.ready
}

// dealInTurn gives the ready events to the consumers, whether or not they wait.
func (c *Coordinator) dealInTurn() {
	for c.ready.len() > 0 {
		var next *Consumer
		distance := func(u *Consumer) uint64 { return u.joined - c.turn - 1 } // wraps around
		for u := range c.consumers {
			if (next == nil || distance(u) < distance(next)) && c.queueFor(u) != nil {
				next = u
			}
		}
		if next == nil {
			return
		}
		c.turn = next.joined
		c.give(next)
	}
}

// route moves ready events to the owners of their slots.
func (c *Coordinator) route() {
	for c.ready.len() > 0 && c.ready.peek().slot != nil {
		s := c.ready.peek().slot
		if s.owner == nil {
			if s.owner = c.withFewestSlots(); s.owner == nil {
				return
			}
			s.owner.slots++
		}
		s.owner.pinned.push(c.ready.pop())
	}
}

func (u *Consumer) ownsSlots() bool { return !u.leaving && !u.yields() }

func (c *Coordinator) withFewestSlots() (best *Consumer) {
	for u := range c.consumers {
		if u.ownsSlots() && (best == nil || u.slots < best.slots || u.slots == best.slots && u.joined < best.joined) {
			best = u
		}
	}
	return best
}

// rebalance takes all slots from consumers that leave or yield, and from the others those
// above their share. The caller dispatches afterwards.
func (c *Coordinator) rebalance() {
	if c.slots == nil {
		return
	}
	owned, staying := 0, 0
	for u := range c.consumers {
		if owned += u.slots; u.ownsSlots() {
			staying++
		}
		for u.pinned.len() > 0 {
			c.ready.push(u.pinned.pop())
		}
	}
	for i := range c.slots {
		if u := c.slots[i].owner; u != nil && (!u.ownsSlots() || u.slots > max(1, owned/staying)) {
			c.slots[i].owner = nil
			u.slots--
		}
	}
}
