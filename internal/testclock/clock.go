// Package testclock is the clock of firn up --test-clock: the machine's clock, plus the time that tests
// have skipped. The nodes of one process share it.
//
// It gives the store its time. Whatever measures the real world stays with the machine's clock:
// elections, the guard against clock jumps, leases and tokens.
package testclock

import (
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// Clock is a test clock. Now and Ahead also work on nil, which is the machine's clock.
type Clock struct {
	ahead atomic.Int64 // only grows

	turn     chan struct{} // has an element during an advance, and guards advances
	advances map[firn.ID]*progress
}

// New returns a clock that shows the machine's time.
func New() *Clock {
	return &Clock{turn: make(chan struct{}, 1), advances: map[firn.ID]*progress{}}
}

// Now returns the clock's time.
func (c *Clock) Now() time.Time { return time.Now().Add(c.Ahead()) }

// Ahead returns the time that was skipped.
func (c *Clock) Ahead() time.Duration {
	if c == nil {
		return 0
	}
	return time.Duration(c.ahead.Load())
}
