package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Unsettled answers GET /v1/groups/{name}/unsettled.
type Unsettled struct {
	// The events in flight, longest held first, followed by the oldest events that are waiting for a retry
	Events []UnsettledEvent `json:"events"`
	More   bool             `json:"more"`
}

// UnsettledEvent is [firn.UnsettledEvent].
type UnsettledEvent struct {
	State       string        `json:"state"` // `in_flight` or `retrying`
	Stream      string        `json:"stream"`
	Revision    firn.Revision `json:"revision"`
	Position    firn.Position `json:"position"`
	ID          firn.ID       `json:"id"`
	Type        string        `json:"type"`         // As stored
	AgeSeconds  float64       `json:"age_seconds"`  // The time since the event was appended
	HeldSeconds float64       `json:"held_seconds"` // How long the consumer has held the event, or 0 if it is not in flight
	Due         time.Time     `json:"due"`          // The end of its lease, or the time of the next attempt
	Failures    uint32        `json:"failures"`     // The number of failed attempts
	LastError   string        `json:"last_error"`   // Empty if there was no error, or if the event has since been erased or hidden
}

// UnsettledOf converts a group's list.
func UnsettledOf(all *firn.Unsettled) Unsettled {
	seconds := func(d time.Duration) float64 { return float64(d.Milliseconds()) / 1000 }
	list := Unsettled{Events: []UnsettledEvent{}, More: all.More}
	for i := range all.Events {
		e, state := &all.Events[i], "retrying"
		if e.InFlight {
			state = "in_flight"
		}
		list.Events = append(list.Events, UnsettledEvent{
			state, e.Stream, e.Revision, e.Position, e.ID, e.Type, seconds(e.Age), seconds(e.Held), e.Due, e.Failures, e.LastError,
		})
	}
	return list
}
