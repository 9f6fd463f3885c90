package sleep

import "time"

// Backoff is a pause that doubles from Min up to Max. It keeps no state, and uses neither the
// clock nor random numbers: a caller that needs jitter adds it.
type Backoff struct {
	Min, Max time.Duration
}

// Constant returns a backoff that does not grow.
func Constant(pause time.Duration) Backoff { return Backoff{Min: pause, Max: pause} }

// Pause returns the pause after a number of failures in a row: Min after the first.
// It is never longer than Max, even if Min is.
func (b Backoff) Pause(failures int) time.Duration {
	doublings := max(failures, 1) - 1
	if b.Min > b.Max>>doublings { // doubling Min first could overflow
		return b.Max
	}
	return b.Min << doublings
}
