package jsonapi

import "github.com/firndb/firn"

// Redelivery is the body of POST /v1/groups/{name}/redeliver; see [firn.Redelivery].
//
// An event must match the group's filter and every field that is given.
type Redelivery struct {
	IDs     []firn.ID     `json:"ids,omitzero"`
	Streams []string      `json:"streams,omitzero"`
	Types   []string      `json:"types,omitzero"`
	From    string        `json:"from,omitzero"`    // The first position or time
	To      string        `json:"to,omitzero"`      // The last position or time
	Where   string        `json:"where,omitzero"`   // A jq condition on the event's data. `$event` is the whole event
	Through firn.Position `json:"through,omitzero"` // That of a dry run, to leave out the events that were appended since
	DryRun  bool          `json:"dry_run,omitzero"` // Only count the events
	Planned
}

// Redelivered is [firn.Redelivered] with its sum.
//
// The selected events, by the state that they had.
type Redelivered struct {
	Count uint64 `json:"count"`
	firn.Redelivered
	Planned
}

// RedeliveredOf converts the result of a redelivery.
func RedeliveredOf(r *firn.Redelivered) Redelivered {
	return Redelivered{Count: r.Count(), Redelivered: *r}
}
