package group

import "errors"

// ErrDrained is the error of Next once a draining consumer holds no delivery.
var ErrDrained = errors.New("the consumer is drained")

// Drain gives the consumer no further deliveries. It can answer those that it has, until their
// leases end.
func (u *Consumer) Drain() {
	c := u.c
	c.mu.Lock()
	defer c.mu.Unlock()
	u.draining, u.leaving = true, true
	c.rebalance()
	got := u.got
	u.got = nil
	c.takeBack(got)
	u.wakeIfDrained()
}

// isDrained reports whether Next has to return ErrDrained. The caller holds mu.
func (u *Consumer) isDrained() bool { return u.draining && u.holds == 0 }

// wakeIfDrained is called whenever holds has decreased. The caller holds mu.
func (u *Consumer) wakeIfDrained() {
	if u.isDrained() {
		u.wake()
	}
}
