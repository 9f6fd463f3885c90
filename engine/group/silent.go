package group

import "time"

// A consumer whose machine is off looks connected until its connection times out. It holds the
// fewest deliveries, so it would get again what it has just failed to answer. Therefore a consumer
// that lets a lease expire is silent until it answers something, and others are served instead.
// The caller of every method in this file holds mu.

// silenceMax is how long a consumer counts as silent. One that has only dropped a delivery has
// nothing left to answer, and must not stay idle for good. A dead connection is closed earlier.
const silenceMax = 2 * time.Minute

// yields reports whether the consumer is silent, and another is not, or has been for longer.
// Detached consumers count, because their workers come back for more.
func (u *Consumer) yields() bool {
	if u.silentSince.IsZero() {
		return false
	}
	for other := range u.c.consumers {
		if (!other.leaving || other.detached) && other.silentSince.Before(u.silentSince) {
			return true
		}
	}
	return false
}

// heard notes a sign of life.
func (u *Consumer) heard() {
	if !u.silentSince.IsZero() {
		u.silentSince = time.Time{}
		u.c.rebalance()
	}
}

// reviewSilent ends the silences that have lasted too long, and passes the work of the other
// silent consumers on.
func (c *Coordinator) reviewSilent(now time.Time) {
	found := false
	for u := range c.consumers {
		if u.silentSince.IsZero() {
			continue
		}
		found = true
		if end := u.silentSince.Add(silenceMax); now.Before(end) {
			c.leaseAt = sooner(c.leaseAt, end)
		} else {
			u.silentSince = time.Time{}
		}
	}
	if found {
		c.rebalance()
		c.dispatch()
	}
}
