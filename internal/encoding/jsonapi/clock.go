package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Clock is a reading of the test clock.
type Clock struct {
	Now time.Time `json:"now"`
	// The sum of all advances, such as 336h0m0s
	Ahead           Duration `json:"ahead" openapi:"type: string"`
	SchedulesPaused bool     `json:"schedules_paused"` // Schedules are paused, so an advance fires none
}

// ClockOf converts a reading.
func ClockOf(s firn.ClockStatus) Clock {
	return Clock{Now: s.Now, Ahead: Duration(s.Ahead), SchedulesPaused: s.SchedulesPaused}
}

// AdvanceRequest moves the test clock.
type AdvanceRequest struct {
	By   string `json:"by"`            // A duration, such as 90s or 14d
	Jump bool   `json:"jump,omitzero"` // Move in one step, as after an outage, and then fire what is due
	// The clock also stops at the retries of these groups, and moves only while they are idle
	Groups []string `json:"groups,omitzero"`
}
