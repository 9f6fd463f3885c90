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
	State    json.RawMessage `json:"state,omitzero"`    // Omitted in responses that only identify a state
	Revision *firn.Revision  `json:"revision,omitzero"` // The revision of the last event in the state. Omitted before the first event
	Position firn.Position   `json:"position,omitzero"`
	Time     time.Time       `json:"time,omitzero"`
	AsOf     firn.Position   `json:"as_of"`               // The position that `at` resolved to
	AsOfTime time.Time       `json:"as_of_time,omitzero"` // The time of the event at `as_of`. Only from GET /v1/state
	Open     bool            `json:"open"`                // Events with a timestamp up to the requested time could still be appended
	Partial  bool            `json:"partial"`             // The stream's first events are hidden, and are not in the state
	Warnings []string        `json:"warnings,omitempty"`  // With `occurred`: why the state may differ from what was true at that time
}

// PatchOperation is an operation of a JSON Patch (RFC 6902), with the value before it.
type PatchOperation struct {
	Op    string          `json:"op" openapi:"enum: [add, remove, replace]"`
	Path  string          `json:"path"` // A JSON Pointer
	Value json.RawMessage `json:"value,omitzero"`
	Was   json.RawMessage `json:"was,omitzero"` // The previous value
}

// Diff answers GET /v1/diff.
type Diff struct {
	From  State            `json:"from"`
	To    State            `json:"to"`
	Patch []PatchOperation `json:"patch"` // A JSON Patch (RFC 6902)
}

// LogPage answers GET /v1/log.
type LogPage struct {
	Entries []LogEntry `json:"entries"`
	Next    string     `json:"next"` // Send it as `from` for the next page
	More    bool       `json:"more"`
}

// LogEntry is an event and what it changed in the state.
type LogEntry struct {
	Event        Event            `json:"event"`
	ClaimedActor string           `json:"claimed_actor,omitzero"` // The name in the event's metadata, which is not verified
	Change       []PatchOperation `json:"change"`
	Partial      bool             `json:"partial,omitzero"` // The change is computed without the stream's hidden first events
}

// Blame answers GET /v1/blame.
type Blame struct {
	At     State         `json:"at"`
	Fields []BlamedField `json:"fields"`
}

// BlamedField is a field of a state, and the event that gave it its value.
type BlamedField struct {
	Path  string          `json:"path"` // A JSON Pointer
	Value json.RawMessage `json:"value"`
	Event *firn.EventInfo `json:"event,omitzero"`
}

// Bisection answers GET /v1/bisect.
type Bisection struct {
	At      State           `json:"at"`
	Found   bool            `json:"found"`
	Event   *firn.EventInfo `json:"event,omitzero"`
	State   json.RawMessage `json:"state,omitzero"` // The state after the event
	Had     json.RawMessage `json:"had,omitzero"`   // The state before the event
	AtStart bool            `json:"at_start"`       // The condition already holds after the first event
	AtEnd   bool            `json:"at_end"`         // The condition holds after the last event
	Exact   bool            `json:"exact"`          // Every event was checked
	// The number of events skipped at the start, because their states would lack hidden events that a later snapshot covers
	Skipped uint64 `json:"skipped,omitzero"`
	Changes int    `json:"changes"` // How often the condition began or ceased to hold after the first event
	Turns   []Turn `json:"turns"`   // The latest 20 events at which it began or ceased to hold, oldest first
}

// Turn is an event that changed whether a condition holds.
type Turn struct {
	Event firn.EventInfo `json:"event"`
	Holds bool           `json:"holds"` // The condition holds after the event
}
