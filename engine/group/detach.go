package group

import (
	"context"
	"time"

	"github.com/firndb/firn"
)

// Detach ends the consumer, but not its deliveries: each lasts until its lease
// ends or somebody answers it with [Coordinator.Settle]. This is for workers
// that keep no connection. The consumer counts as one until then.
func (u *Consumer) Detach() {
	u.c.mu.Lock()
	defer u.c.mu.Unlock()
	u.detached, u.leaving = true, true
	u.c.rebalance()
	u.c.forgetIfDone(u)
	u.c.takeBack(u.got)
	u.got = nil
}

// Wait returns when the consumer is closed, or its coordinator has ended. A detached consumer closes
// itself once it holds nothing.
func (u *Consumer) Wait() {
	select {
	case <-u.gone:
	case <-u.c.ended:
	}
}

// GiveBackAll returns the deliveries of a consumer that has begun none of them.
// That is no attempt.
func (u *Consumer) GiveBackAll() {
	c := u.c
	c.mu.Lock()
	defer c.mu.Unlock()
	var back []*item
	for _, it := range c.delivered {
		if it.consumer == u {
			back = append(back, it)
		}
	}
	u.got = nil
	c.takeBack(back)
}

// forgetIfDone closes a detached consumer that holds nothing. The caller holds mu.
func (c *Coordinator) forgetIfDone(u *Consumer) {
	if u.detached && u.holds == 0 && !u.closed {
		u.closed = true
		close(u.gone)
		delete(c.consumers, u)
	}
}

// held returns the delivery of a token, or nil if the consumer may not answer it.
// Detached consumers answer for each other. The caller holds mu.
func (u *Consumer) held(t firn.Token, now time.Time) *item {
	it := u.c.delivered[t.Number]
	if t.Epoch != u.c.o.Epoch || it == nil || !now.Before(it.deadline) {
		return nil
	}
	if it.consumer == u || u.detached && it.consumer.detached {
		return it
	}
	return nil
}

// Settle is [Consumer.Settle] for the deliveries of detached consumers.
func (c *Coordinator) Settle(ctx context.Context, answers []firn.Settlement) (void int, err error) {
	return (&Consumer{c: c, detached: true}).Settle(ctx, answers)
}

// Extend is [Consumer.Extend] for the deliveries of detached consumers.
func (c *Coordinator) Extend(tokens []firn.Token) (void int, err error) {
	return (&Consumer{c: c, detached: true}).Extend(tokens)
}

// StillDue is [Consumer.StillDue] for some deliveries of detached consumers, none of which has been
// started. It ends those that it does not return.
func (c *Coordinator) StillDue(tokens []firn.Token) ([]firn.Token, error) {
	u, now := &Consumer{c: c, detached: true}, c.clock.machineNow()
	var items []*item
	var valid []firn.Token
	c.mu.Lock()
	for _, t := range tokens {
		if it := u.held(t, now); it != nil {
			items, valid = append(items, it), append(valid, t)
		}
	}
	over := c.over
	c.mu.Unlock()
	if over != nil {
		return nil, over
	}
	due, err := c.dueAmong(items, valid)
	if err != nil {
		return nil, err
	}
	var skipped []firn.Settlement
	rest := due // which is in the order of valid
	for _, t := range valid {
		if len(rest) > 0 && rest[0] == t {
			rest = rest[1:]
		} else {
			skipped = append(skipped, firn.Settlement{Token: t, Outcome: firn.Skip})
		}
	}
	if len(skipped) > 0 {
		u.Answer(skipped) // a new leader would find them again, so nobody waits until this is stored
	}
	return due, nil
}

// Extend starts the leases of deliveries again. void is the number of tokens that
// were no longer valid.
func (u *Consumer) Extend(tokens []firn.Token) (void int, err error) {
	c, now := u.c, u.c.clock.machineNow()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range tokens {
		if it := u.held(t, now); it != nil {
			it.deadline = now.Add(c.group.Lease)
			c.leaseAt = sooner(c.leaseAt, it.deadline) // the group's lease may have become shorter
		} else {
			void++
		}
	}
	c.poke()
	return void, c.over
}

// Lease returns how long a new delivery lasts.
func (c *Coordinator) Lease() time.Duration { return c.settings().Lease }
