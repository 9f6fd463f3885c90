package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Outstanding answers GET /v1/outstanding; see [firn.Outstanding].
type Outstanding struct {
	Schedules       []StreamSchedule `json:"schedules"` // The first 100 that are pending or have failed, by due time
	MoreSchedules   bool             `json:"more_schedules"`
	SchedulesPaused bool             `json:"schedules_paused"`
	Groups          []StreamGroup    `json:"groups"`
	Restricted      bool             `json:"restricted"` // The caller's permissions may hide schedules or groups
}

// StreamSchedule is [firn.StreamSchedule].
type StreamSchedule struct {
	Schedule
	Types         []string `json:"types"` // The types of its events for this stream
	CorrelationID string   `json:"correlation_id,omitzero"`
}

// StreamGroup is [firn.StreamGroup].
type StreamGroup struct {
	Group      string        `json:"group"`
	Paused     bool          `json:"paused"`
	Consumers  uint32        `json:"consumers"`
	MayConsume bool          `json:"may_consume"` // The caller may replay, drop and redeliver
	Events     []EventStatus `json:"events"`
	More       bool          `json:"more"` // There may be further unhandled events
}

// EventStatus is [firn.EventStatus].
type EventStatus struct {
	Revision firn.Revision `json:"revision"`
	Position firn.Position `json:"position"`
	ID       firn.ID       `json:"id,omitzero"`   // Left out if the event is hidden
	Type     string        `json:"type,omitzero"` // Left out if the event is hidden
	// `pending`, `in_flight`, `retrying`, `parked`, `waiting`, `handled`, `dropped` or `passed`
	State     firn.DeliveryState `json:"state"`
	Failures  uint32             `json:"failures"`
	LastError string             `json:"last_error"`
	Time      time.Time          `json:"time,omitzero"`      // The end of its lease, its next attempt, or when it was parked or dropped
	WaitsFor  *firn.Revision     `json:"waits_for,omitzero"` // The revision of the parked or retrying event that comes first
}

// OutstandingOf converts what is outstanding for a stream.
func OutstandingOf(o *firn.Outstanding) Outstanding {
	out := Outstanding{[]StreamSchedule{}, o.MoreSchedules, o.SchedulesPaused, []StreamGroup{}, o.Restricted}
	for i := range o.Schedules {
		out.Schedules = append(out.Schedules, StreamScheduleOf(&o.Schedules[i]))
	}
	for _, g := range o.Groups {
		events := make([]EventStatus, len(g.Events))
		for i := range events {
			events[i] = EventStatusOf(&g.Events[i])
		}
		out.Groups = append(out.Groups, StreamGroup{g.Group, g.Paused, g.Consumers, g.MayConsume, events, g.More})
	}
	return out
}

// StreamScheduleOf converts a schedule of a stream.
func StreamScheduleOf(s *firn.StreamSchedule) StreamSchedule {
	return StreamSchedule{ScheduleOf(&s.ScheduleInfo), append([]string{}, s.Types...), s.CorrelationID}
}

// EventStatusOf converts the state of an event in a group.
func EventStatusOf(e *firn.EventStatus) EventStatus {
	out := EventStatus{e.Revision, e.Position, e.ID, e.Type, e.State, e.Failures, e.LastError, e.Time, nil}
	if e.State == firn.DeliveryWaiting {
		out.WaitsFor = new(e.WaitsFor)
	}
	return out
}
