package group

import (
	"time"

	"github.com/firndb/firn/internal/testclock"
)

type clock struct {
	now  func() time.Time // Options.Now
	test *testclock.Clock // Options.TestClock
}

// machineNow is the clock of leases and of the cost of work. It ignores the advances of a test clock,
// which would otherwise take a delivery from the handler that is working on it.
func (c *clock) machineNow() time.Time {
	if c.test != nil {
		return time.Now()
	}
	return c.now()
}

// storeTime converts a time of machineNow to one of Options.Now. Zero stays zero.
func (c *clock) storeTime(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.Add(c.test.Ahead())
}

// ClockAdvanced makes the coordinator look for retries that are due, which its timer would miss.
func (c *Coordinator) ClockAdvanced() { c.poke() }
