package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Clock is a reading of the test clock.
type Clock struct {
	Now             time.Time `json:"now"`
	Ahead           Duration  `json:"ahead"`
	SchedulesPaused bool      `json:"schedules_paused"`
}

// ClockOf converts a reading.
func ClockOf(s firn.ClockStatus) Clock {
	return Clock{Now: s.Now, Ahead: Duration(s.Ahead), SchedulesPaused: s.SchedulesPaused}
}

// AdvanceRequest moves the test clock.
type AdvanceRequest struct {
	By     string   `json:"by"`
	Jump   bool     `json:"jump,omitzero"`
	Groups []string `json:"groups,omitzero"`
}
