package firn

import "time"

// Limits of a test clock, which only firn up --temp --test-clock has.
const (
	ClockAheadMax = 36500 * 24 * time.Hour // the sum of all advances
	ClockStopsMax = 10_000                 // due times in one advance
)

// ClockStatus is a reading of a test clock.
type ClockStatus struct {
	Now time.Time `json:"now"`
	// The sum of all advances, such as 336h0m0s
	Ahead           time.Duration `json:"ahead" openapi:"type: string"`
	SchedulesPaused bool          `json:"schedules_paused"` // Schedules are paused, so an advance fires none
}

// Advance moves a test clock forward. The clock stops at each due time on the way, until the
// schedules of that time have fired.
type Advance struct {
	By time.Duration

	// Jump moves the clock in one step, as if the store had been down. What is due fires afterwards.
	Jump bool

	// Groups are consumer groups that keep up with the clock: it also stops at their retries, and
	// moves only while they are idle.
	Groups []string `wire:"max=IdleGroupsMax"`

	// ID makes a repetition safe: it completes the first advance with this id, and moves the clock
	// no further. If it is zero, the client chooses one for its own retries.
	ID ID `wire:"0"`
}
