package firn

import "time"

// IdleRetryWait is how soon a retry must be due to keep its group from being idle.
const IdleRetryWait = time.Second

// Idle describes consumer groups that have nothing to deliver and nothing in flight. Its counts are
// those of the events that the groups have not handled, summed over the groups.
type Idle struct {
	Parked    uint64
	Retrying  uint64    // their next attempt is more than IdleRetryWait away
	NextRetry time.Time // zero: there is none
}
