package issuerstest

import (
	"sync/atomic"
	"time"
)

// Clock runs like the real one, and lets a test skip to the end of a token.
type Clock struct{ skipped atomic.Int64 }

var started = time.Now()

// Advance skips a time.
func (c *Clock) Advance(d time.Duration) { c.skipped.Add(int64(d)) }

// Now returns the time of day.
func (c *Clock) Now() time.Time { return time.Now().Add(time.Duration(c.skipped.Load())) }

// Elapsed skips too, or a node would take the skip for a wrong clock.
func (c *Clock) Elapsed() time.Duration { return c.Now().Sub(started) }
