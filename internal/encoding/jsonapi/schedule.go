package jsonapi

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// Schedule is [firn.ScheduleInfo] without its writes.
//
// Lists omit `plan`, `firings`, `events` and `conditions`. The last two are empty after a scavenge has removed them.
type Schedule struct {
	Key        string    `json:"key"`
	State      string    `json:"state" openapi:"$ref: ScheduleState"`
	Due        time.Time `json:"due"`
	Streams    []string  `json:"streams"`
	EventCount int       `json:"event_count"`
	// The position of the schedule's last change, or of the last event that it appended
	Position firn.Position `json:"position"`
	// The id of the change that set the schedule. It is the causation id of the scheduled events
	ID         firn.ID   `json:"id"`
	Actor      string    `json:"actor,omitzero"` // The user who set it
	ReasonKind string    `json:"reason_kind,omitzero" openapi:"$ref: Kind"`
	Reason     string    `json:"reason,omitzero"`   // Why the schedule was skipped or failed
	Withheld   bool      `json:"withheld,omitzero"` // Events or conditions that the caller is not allowed to read are omitted
	Every      string    `json:"every,omitzero" openapi:"$ref: Every"`
	Cron       string    `json:"cron,omitzero" openapi:"$ref: Cron"`
	TimeZone   string    `json:"time_zone,omitzero"` // Required with `cron`, such as Europe/Zurich or UTC
	CatchUp    string    `json:"catch_up,omitzero" openapi:"$ref: CatchUp"`
	Until      time.Time `json:"until,omitzero"`
	Fired      uint64    `json:"fired,omitzero"`    // How often a recurring schedule has fired
	LastDue    time.Time `json:"last_due,omitzero"` // The latest occurrence for which it has fired
	// The next five occurrences of a pending schedule that recurs, with the offsets of its time zone
	Firings []time.Time `json:"firings,omitzero"`
	Plan    string      `json:"plan,omitzero" openapi:"$ref: SchedulePlan"`
}

// Repeats describes the recurrence for people; "" if there is none.
func (s Schedule) Repeats() string {
	switch {
	case s.Cron != "":
		return s.Cron + " in " + s.TimeZone
	case s.Every != "":
		return "every " + s.Every
	}
	return ""
}

// SchedulePage answers GET /v1/schedules.
type SchedulePage struct {
	Schedules []Schedule `json:"schedules"`
	// Send it as `after` for the next page, or later to get the schedules that have ended since
	Next string `json:"next"`
	More bool   `json:"more"`
}

// Paused answers a request to pause or resume the schedules.
type Paused struct {
	Paused bool `json:"paused"`
}

// RetryScheduleRequest is the body of POST /v1/schedule/retry.
type RetryScheduleRequest struct {
	Key  string `json:"key"`
	Due  string `json:"due,omitzero" openapi:"$ref: Due"`
	Plan string `json:"plan,omitzero" openapi:"$ref: SchedulePlan"`
}

// EditScheduleRequest is the body of POST /v1/schedule/edit and /preview.
//
// An edit needs `every` or `cron`, and replaces all of the recurrence. Its `due` is a new start.
type EditScheduleRequest struct {
	Key      string `json:"key"`
	Due      string `json:"due,omitzero" openapi:"$ref: Due"`
	Every    string `json:"every,omitzero" openapi:"$ref: Every"`
	Cron     string `json:"cron,omitzero" openapi:"$ref: Cron"`
	TimeZone string `json:"time_zone,omitzero"`
	CatchUp  string `json:"catch_up,omitzero" openapi:"$ref: CatchUp"`
	Until    string `json:"until,omitzero"`
	Plan     string `json:"plan,omitzero" openapi:"$ref: SchedulePlan"`
}

// SchedulePreview is what a change of a schedule would do.
type SchedulePreview struct {
	Schedule Schedule `json:"schedule"` // With the new times. Its `plan` also refuses the change if `at_once` becomes true
	AtOnce   bool     `json:"at_once"`  // The new due time has passed
	Warning  string   `json:"warning,omitzero"`
}

// RetrySchedulesRequest is the body of POST /v1/schedules/retry.
type RetrySchedulesRequest struct {
	Prefix string `json:"prefix"`
}

// TakeOverSchedulesRequest is the body of POST /v1/schedules/take-over.
//
// Pass `prefix`, `user` or both.
type TakeOverSchedulesRequest struct {
	Prefix string `json:"prefix,omitzero"`
	User   string `json:"user,omitzero"` // Only schedules that this user has set
}

// SetAgain says how many schedules were retried or taken over, and why others were not.
type SetAgain struct {
	Set     uint64         `json:"set"`
	Left    uint64         `json:"left"`    // The number of schedules that are unchanged
	Reasons []LeftSchedule `json:"reasons"` // The reasons for the first 100 unchanged schedules
}

// LeftSchedule is a schedule that was not set again.
type LeftSchedule struct {
	Key        string `json:"key"`
	ReasonKind string `json:"reason_kind"`
	Reason     string `json:"reason"`
}

// CancelSchedulesRequest is the body of POST /v1/schedules/cancel.
type CancelSchedulesRequest struct {
	Prefix string `json:"prefix"`
}

// ScheduleOf describes a schedule.
func ScheduleOf(s *firn.ScheduleInfo) Schedule {
	out := Schedule{
		Key: s.Key, State: s.State.String(), Due: s.Due, Streams: s.Streams, EventCount: s.Events, Position: s.Position, ID: s.ID, Actor: s.Actor,
		Withheld: s.Withheld, Fired: s.Fired, LastDue: s.LastDue,
	}
	if r := s.Recurrence; !r.IsZero() {
		out.Every, out.Cron, out.TimeZone, out.CatchUp, out.Until = times.FormatEvery(r.Every), r.Cron, r.TimeZone, r.CatchUp.String(), r.Until
	}
	if s.Reason != nil {
		out.ReasonKind, out.Reason = s.Reason.Kind.String(), s.Reason.Message
	}
	return out
}
