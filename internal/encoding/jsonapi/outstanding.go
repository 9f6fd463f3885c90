package jsonapi

import (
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

// StreamGroup is [firn.StreamGroup] with the JSON form of its events.
type StreamGroup struct {
	firn.StreamGroup
	Events []EventStatus `json:"events"` // By revision
	More   bool          `json:"more"`
}

// EventStatus is [firn.EventStatus], which tells revision 0 from none.
type EventStatus struct {
	firn.EventStatus
	WaitsFor *firn.Revision `json:"waits_for,omitzero"`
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
		out.Groups = append(out.Groups, StreamGroup{g, events, g.More})
	}
	return out
}

// StreamScheduleOf converts a schedule of a stream.
func StreamScheduleOf(s *firn.StreamSchedule) StreamSchedule {
	return StreamSchedule{ScheduleOf(&s.ScheduleInfo), s.Types, s.CorrelationID}
}

// EventStatusOf converts the state of an event in a group.
func EventStatusOf(e *firn.EventStatus) EventStatus {
	out := EventStatus{*e, nil}
	if e.State == firn.DeliveryWaiting {
		out.WaitsFor = new(e.WaitsFor)
	}
	return out
}
