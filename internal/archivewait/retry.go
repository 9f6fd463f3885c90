package archivewait

import (
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// Backoff is the pause after the archive has failed a read.
var Backoff = sleep.Backoff{Min: 250 * time.Millisecond, Max: time.Second}

// Retry says when a loop repeats a read of the archive. The zero value has nothing to repeat.
type Retry struct {
	failures int // in a row
	since    time.Time
	pause    time.Duration
}

// Fail records a failure. The retry is due after the backoff, or after pauseMin if that is longer.
func (r *Retry) Fail(now time.Time, pauseMin time.Duration) {
	r.failures++
	r.since, r.pause = now, max(pauseMin, Backoff.Pause(r.failures))
}

// Interrupt records that the loop has cancelled the read for other work. The retry is due at once.
func (r *Retry) Interrupt(now time.Time) { r.since, r.pause = now, 0 }

// Reset records that the read no longer waits for the archive.
func (r *Retry) Reset() { *r = Retry{} }

// At returns when the retry is due; the zero time if there is nothing to repeat.
func (r *Retry) At() time.Time { return r.since.Add(r.pause) }

// Paused reports whether it is too early to read. A clock that was set back ends the pause.
func (r *Retry) Paused(now time.Time) bool { return !now.Before(r.since) && now.Before(r.At()) }
