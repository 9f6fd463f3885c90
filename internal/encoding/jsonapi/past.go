package jsonapi

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn"
)

// State is a stream's state, or inside another answer only its place in the stream.
type State struct {
	Stream   string          `json:"stream"`
	Fold     string          `json:"fold"`
	State    json.RawMessage `json:"state,omitzero"`
	Revision *firn.Revision  `json:"revision,omitzero"`
	Position firn.Position   `json:"position,omitzero"`
	Time     time.Time       `json:"time,omitzero"`
	AsOf     firn.Position   `json:"as_of"`
	Open     bool            `json:"open"`
	Partial  bool            `json:"partial"`
	Rounded  bool            `json:"rounded,omitzero"`
	Warnings []string        `json:"warnings,omitempty"`
}

// PatchOperation is an operation of a JSON Patch (RFC 6902), with the value before it.
type PatchOperation struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	Value json.RawMessage `json:"value,omitzero"`
	Was   json.RawMessage `json:"was,omitzero"`
}

// Diff answers GET /v1/diff.
type Diff struct {
	From  State            `json:"from"`
	To    State            `json:"to"`
	Patch []PatchOperation `json:"patch"`
}

// LogPage answers GET /v1/log.
type LogPage struct {
	Entries []LogEntry `json:"entries"`
	Next    string     `json:"next"`
	More    bool       `json:"more"`
}

// LogEntry is an event and what it changed in the state.
type LogEntry struct {
	Event        Event            `json:"event"`
	ClaimedActor string           `json:"claimed_actor,omitzero"`
	Change       []PatchOperation `json:"change"`
	Partial      bool             `json:"partial,omitzero"`
}

// EventInfo identifies an event in a report.
type EventInfo struct {
	Revision     firn.Revision `json:"revision"`
	Position     firn.Position `json:"position"`
	Time         time.Time     `json:"time"`
	ID           firn.ID       `json:"id"`
	Type         string        `json:"type"`
	Actor        string        `json:"actor,omitzero"`
	ClaimedActor string        `json:"claimed_actor,omitzero"`
}

// Blame answers GET /v1/blame.
type Blame struct {
	At     State         `json:"at"`
	Fields []BlamedField `json:"fields"`
}

// BlamedField is a field of a state, and the event that gave it its value.
type BlamedField struct {
	Path  string          `json:"path"`
	Value json.RawMessage `json:"value"`
	Event *EventInfo      `json:"event,omitzero"`
}

// Bisection answers GET /v1/bisect.
type Bisection struct {
	At       State           `json:"at"`
	Found    bool            `json:"found"`
	Event    *EventInfo      `json:"event,omitzero"`
	State    json.RawMessage `json:"state,omitzero"`
	Had      json.RawMessage `json:"had,omitzero"`
	AtStart  bool            `json:"at_start"`
	AtEnd    bool            `json:"at_end"`
	Doubtful bool            `json:"doubtful"`
	Exact    bool            `json:"exact"`
	Skipped  uint64          `json:"skipped,omitzero"`
}
