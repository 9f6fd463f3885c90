package firn

import "time"

// UnsettledMax limits the events in flight that [Unsettled] lists, and likewise those to be retried.
const UnsettledMax = 50

// Unsettled lists what a consumer group is busy with: first the events in flight, those that are
// held longest first, and then the oldest ones that wait for a retry.
type Unsettled struct {
	Events []UnsettledEvent
	More   bool // the group has more of them
}

// UnsettledEvent is an event that a consumer has, or that waits for another attempt.
type UnsettledEvent struct {
	Stream   string
	Revision Revision
	Position Position
	ID       ID
	Type     string        // as stored
	Age      time.Duration // since it was appended

	InFlight bool
	Held     time.Duration // how long its consumer has had it; 0 unless it is in flight
	Due      time.Time     // the end of its lease if it is in flight, else the time of the next attempt

	Failures  uint32 // attempts that have failed
	LastError string // "": there is none, or the event was erased or hidden since
}
