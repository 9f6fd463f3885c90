package group

import (
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// A consumer's limit is the number of its handlers. With a prefetch it gets further deliveries, which
// wait in its buffer. A crash may cost every delivery that the consumer holds an attempt, so two rules
// keep it from parking events that did not cause it:
//
//   - A retry or a last attempt is never prefetched, and nothing is prefetched while one is held. So
//     waiting in a buffer costs an event at most its first attempt.
//   - A suspect is an event on its last attempt whose previous attempt got no answer. It may have
//     crashed its consumer, or run beside an event that did. The group delivers one suspect at a time.
//     That separates those whose leases ended together, since each of them lost an attempt. But a lost
//     connection costs only its oldest delivery one, so the cause may look innocent. That suspect is
//     isolated: its consumer holds nothing else.

// The reasons of attempts that the group itself has failed. They are stored, so they never change.
const (
	reasonGone        = "the consumer has gone without an answer"
	reasonLeaseBefore = "the lease of "
	reasonLeaseAfter  = " has ended without an answer"
)

// takeAttempts gives an item the failed attempts that its aside has recorded.
func (it *item) takeAttempts(a *command.Aside) {
	reason := string(a.Reason)
	it.attempts, it.abandoned = a.Attempts, reason == reasonGone
	it.expired = strings.HasPrefix(reason, reasonLeaseBefore) && strings.HasSuffix(reason, reasonLeaseAfter)
}

func (it *item) isIsolated() bool { return it.suspect && it.abandoned }

// isLastAttempt reports whether an item is parked if its next delivery fails.
func (it *item) isLastAttempt(g *firn.Group) bool { return it.attempts+1 >= g.MaxAttempts }

// needsHandler reports whether an item must not wait in a consumer's buffer.
func (it *item) needsHandler(g *firn.Group) bool { return it.attempts > 0 || it.isLastAttempt(g) }

// accepts reports whether a consumer that has room may be given an item. The caller holds mu.
func (u *Consumer) accepts(it *item) bool {
	if it.isIsolated() || u.holdsIsolated {
		return u.holds == 0
	}
	if hasFreeHandler := u.limit == 0 || u.holds < int(u.limit); hasFreeHandler {
		return true
	}
	return u.holdsUnbuffered == 0 && !it.needsHandler(&u.c.group)
}

// Prefetch lets the consumer hold count deliveries more than its limit. It first takes back
// deliveries that the consumer has not started, which is no attempt. Void tokens are ignored.
func (u *Consumer) Prefetch(count uint32, release []firn.Token) {
	c, now := u.c, u.c.clock.machineNow()
	c.mu.Lock()
	defer c.mu.Unlock()
	u.prefetch, u.buffers = count, u.buffers || count > 0
	var back []*item
	for _, t := range release {
		if it := u.held(t, now); it != nil {
			c.undo(it)
			back = append(back, it)
		}
	}
	c.offerAgain(back)
}

// HasBuffered reports whether a delivery may be waiting in a consumer's buffer.
func (c *Coordinator) HasBuffered() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for u := range c.consumers {
		if u.buffers && u.holds > 0 {
			return true
		}
	}
	return false
}
