package group

import "time"

// machineNow is the clock of leases and of the cost of work. It ignores the advances of a test clock,
// which would otherwise take a delivery from the handler that is working on it.
func (c *Coordinator) machineNow() time.Time {
	if c.o.TestClock != nil {
		return time.Now()
	}
	return c.o.Now()
}

// storeTime converts a time of machineNow to one of Options.Now. Zero stays zero.
func (c *Coordinator) storeTime(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.Add(c.o.TestClock.Ahead())
}

// ClockAdvanced makes the coordinator look for retries that are due, which its timer would miss.
func (c *Coordinator) ClockAdvanced() { c.poke() }
