package jsonapi

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// Schedule is [firn.ScheduleInfo] without its writes.
type Schedule struct {
	Key        string        `json:"key"`
	State      string        `json:"state"`
	Due        time.Time     `json:"due"`
	Streams    []string      `json:"streams"`
	EventCount int           `json:"event_count"`
	Position   firn.Position `json:"position"`
	ID         firn.ID       `json:"id"`
	Actor      string        `json:"actor,omitzero"`
	ReasonKind string        `json:"reason_kind,omitzero"`
	Reason     string        `json:"reason,omitzero"`
	Withheld   bool          `json:"withheld,omitzero"`

	Every    string    `json:"every,omitzero"`
	Cron     string    `json:"cron,omitzero"`
	TimeZone string    `json:"time_zone,omitzero"`
	CatchUp  string    `json:"catch_up,omitzero"`
	Until    time.Time `json:"until,omitzero"`
	Fired    uint64    `json:"fired,omitzero"`
	LastDue  time.Time `json:"last_due,omitzero"`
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
	Next      string     `json:"next"`
	More      bool       `json:"more"`
}

// ScheduleStatus is [firn.ScheduleStatus].
type ScheduleStatus struct {
	Paused  bool      `json:"paused"`
	Now     time.Time `json:"time"`
	Next    time.Time `json:"next_due,omitzero"`
	Pending uint64    `json:"pending"`
	Skipped uint64    `json:"skipped"`
	Failed  uint64    `json:"failed"`
}

// ScheduleResult is [firn.ScheduleResult].
type ScheduleResult struct {
	Key      string        `json:"key"`
	State    string        `json:"state"`
	Due      time.Time     `json:"due,omitzero"`
	Position firn.Position `json:"position,omitzero"`
	ID       firn.ID       `json:"id,omitzero"`
	Overdue  bool          `json:"overdue"`
	Repeated bool          `json:"repeated"`
	Doomed   string        `json:"doomed,omitzero"`
}

// RetryScheduleRequest is the body of POST /v1/schedule/retry.
type RetryScheduleRequest struct {
	Key string `json:"key"`
	Due string `json:"due,omitzero"`
}

// RetrySchedulesRequest is the body of POST /v1/schedules/retry.
type RetrySchedulesRequest struct {
	Prefix string `json:"prefix"`
}

// TakeOverSchedulesRequest is the body of POST /v1/schedules/take-over.
type TakeOverSchedulesRequest struct {
	Prefix string `json:"prefix,omitzero"`
	User   string `json:"user,omitzero"`
}

// SetAgain says how many schedules were retried or taken over, and why others were not.
type SetAgain struct {
	Set     uint64         `json:"set"`
	Left    uint64         `json:"left"`
	Reasons []LeftSchedule `json:"reasons"`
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

// ScheduleResultOf describes what an operation on a schedule has answered.
func ScheduleResultOf(r *firn.ScheduleResult) ScheduleResult {
	return ScheduleResult{Key: r.Key, State: r.State.String(), Due: r.Due, Position: r.Position, ID: r.ID, Overdue: r.Overdue, Repeated: r.Repeated, Doomed: r.Doomed}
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
