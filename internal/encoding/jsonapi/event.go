package jsonapi

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Payloads says how the data and the metadata of events are written.
type Payloads bool

const (
	Inline Payloads = false // JSON without its white space, and anything else as base64
	Base64 Payloads = true  // everything as base64, byte for byte
)

// AddEvent is [Payloads.AddEvent] with inline payloads.
func AddEvent(o *jsonline.Object, e *firn.Event) { Inline.AddEvent(o, e) }

// AddEvent adds an event's members to an object, in the order that scripts
// rely on.
func (p Payloads) AddEvent(o *jsonline.Object, e *firn.Event) {
	o.String("stream", e.Stream)
	o.Uint("revision", uint64(e.Revision))
	o.Uint("position", uint64(e.Position))
	o.UUID("id", e.ID)
	o.String("type", e.Type)
	o.Uint("schema", uint64(e.Schema))
	o.Time("time", e.Time)
	if p == Base64 {
		o.Base64("data_base64", e.Data)
		o.Base64("metadata_base64", e.Metadata)
	} else {
		addPayloads(o, e)
	}
	if len(e.Tags) > 0 {
		o.Strings("tags", e.Tags)
	}
	if e.ContentType != firn.JSON {
		o.String("content_type", e.ContentType)
	}
	if e.CorrelationID != "" {
		o.String("correlation_id", e.CorrelationID)
	}
	if e.CausationID != "" {
		o.String("causation_id", e.CausationID)
	}
	if !e.Occurred.IsZero() {
		o.Time("occurred", e.Occurred)
	}
	if e.Actor != "" {
		o.String("actor", e.Actor)
	}
	if e.Erased {
		o.Bool("erased", true)
	}
	if e.StoredType != "" {
		o.String("stored_type", e.StoredType)
	}
	if e.Fault != nil {
		var fault jsonline.Object
		fault.String("kind", e.Fault.Kind.String())
		fault.String("message", e.Fault.Message)
		o.JSON("fault", fault.Bytes())
	}
}

func addPayloads(o *jsonline.Object, e *firn.Event) {
	isJSON := e.ContentType == firn.JSON || cloudevents.IsJSON(e.ContentType)
	switch {
	case !isJSON:
		o.Base64("data_base64", e.Data)
	case len(e.Data) == 0:
		o.Null("data")
	case !o.TryJSON("data", e.Data):
		o.Base64("data_base64", e.Data)
		o.Bool("invalid", true)
	}
	switch {
	case len(e.Metadata) == 0:
		o.Null("metadata")
	case !o.TryJSON("metadata", e.Metadata):
		o.Base64("metadata_base64", e.Metadata)
	}
}

// EventIn is [Payloads.EventIn] with inline payloads.
func EventIn(empty []byte, e *firn.Event) []byte { return Inline.EventIn(empty, e) }

// EventIn writes an event as an object into an empty buffer, and returns it.
func (p Payloads) EventIn(empty []byte, e *firn.Event) []byte {
	o := jsonline.In(empty)
	p.AddEvent(&o, e)
	return o.Bytes()
}

// Event is an event in the form that firn read -o json prints.
type Event struct{ firn.Event }

func (e Event) MarshalJSON() ([]byte, error) {
	return EventIn(nil, &e.Event), nil
}

func (e *Event) UnmarshalJSON(text []byte) error {
	var j struct {
		Stream, Type, Actor string
		Revision            firn.Revision
		Position            firn.Position
		ID                  firn.ID
		Tags                []string
		Schema              uint32
		Time, Occurred      time.Time
		Data, Metadata      json.RawMessage
		DataBase64          []byte `json:"data_base64"`
		MetadataBase64      []byte `json:"metadata_base64"`
		ContentType         string `json:"content_type"`
		CorrelationID       string `json:"correlation_id"`
		CausationID         string `json:"causation_id"`
		StoredType          string `json:"stored_type"`
		Erased              bool
		Fault               *struct{ Kind, Message string }
	}
	if err := json.Unmarshal(text, &j); err != nil {
		return err
	}
	e.Event = firn.Event{
		Stream: j.Stream, Revision: j.Revision, Position: j.Position, Time: j.Time, ID: j.ID, Type: j.Type, Schema: j.Schema,
		ContentType: cmp.Or(j.ContentType, firn.JSON), Data: either(j.Data, j.DataBase64), Metadata: either(j.Metadata, j.MetadataBase64),
		CorrelationID: j.CorrelationID, CausationID: j.CausationID, Occurred: j.Occurred, Actor: j.Actor, StoredType: j.StoredType, Tags: j.Tags,
		Erased: j.Erased,
	}
	if j.Fault != nil {
		e.Fault = &firn.Error{Kind: kindNamed(j.Fault.Kind), Message: j.Fault.Message}
	}
	return nil
}

func either(value json.RawMessage, binary []byte) []byte {
	if value == nil || string(value) == "null" {
		return binary
	}
	return value
}

// EventPage answers GET /v1/events.
type EventPage struct {
	Events  []Event `json:"events"`
	Next    string  `json:"next"`    // Send it as `from` for the next page
	More    bool    `json:"more"`    // More events are available
	History firn.ID `json:"history"` // The history id. Store it with a checkpoint, and send it with `from`
	// When reading forwards: the time of the event before `next`. Store it with a checkpoint, and send it as `checkpoint-time`.
	// An empty page may lack it
	CheckpointTime time.Time `json:"checkpoint_time,omitzero"`
	// With `tag`, `query` or `types`: the position for an append condition. Use the last page's value. When reading backwards,
	// use the lowest value of all pages, and only if the read started at the end: the value also covers events that `from`
	// skipped
	After   *firn.Position `json:"after,omitzero"`
	Partial bool           `json:"partial,omitzero"` // With `stream`: the stream's first events are truncated or have expired
	// Present with `more`. Send it with `next` if all pages must show the store in the same state
	Pin     string         `json:"pin,omitzero"`
	Head    firn.Position  `json:"head,omitzero"`    // Present with `pin`. The last position of the store when the first page was read
	Command *StoredCommand `json:"command,omitzero"` // With `target`: present if that command is stored and visible
}

// StoredCommand is the command that a read by id has found.
type StoredCommand struct {
	Position      firn.Position `json:"position"`                 // Of its first event, or of its append if it only changed schedules
	HasInput      bool          `json:"has_input"`                // It was stored with an input
	Plain         bool          `json:"plain"`                    // A plain append has the id. It is this command only if it has the same events
	LastUnchecked string        `json:"last_unchecked,omitempty"` // As in the result of its append

	CheckpointTime time.Time `json:"checkpoint_time,omitzero"` // The time of the event at `position`
}

// FollowPage answers GET /v1/follow.
type FollowPage struct {
	Events   []Event        `json:"events"`
	Changes  []StreamChange `json:"changes"`   // Changes to followed streams, such as deletions, that happened after these events
	Next     string         `json:"next"`      // Send it as `from` to continue. It never falls in the middle of an append
	CaughtUp bool           `json:"caught_up"` // No more events were available
	History  firn.ID        `json:"history"`   // The history id. Store it with a checkpoint, and send it with `from`
	// The time of the event before `next`, if there is one. Store it with a checkpoint, and send it as `checkpoint-time`
	CheckpointTime time.Time `json:"checkpoint_time,omitzero"`
	// Present during the first catch-up. Store it with a checkpoint, and send it as `began`
	Began string `json:"began,omitzero"`
	// With `tag`, `query` or `types`: the position for an append condition. Use the last page's value
	After *firn.Position `json:"after,omitzero"`
}

// StreamChange says that a followed stream was changed as a whole, or that events of it were erased.
type StreamChange struct {
	Stream string `json:"stream"`
	// `erasure` appears only with `erasures=true`. The fields after `time` apply only to erasures
	Change       string        `json:"change" openapi:"enum: [delete, tombstone, truncate, limits, metadata, erasure]"`
	Position     firn.Position `json:"position"`
	Time         time.Time     `json:"time"`
	*firn.Erased               // only for an erasure
}

// Head answers GET /v1/head.
type Head struct {
	Position firn.Position `json:"position"`
	Open     bool          `json:"open"` // Events with a timestamp up to the requested time could still be appended
	History  firn.ID       `json:"history"`

	CheckpointTime time.Time `json:"checkpoint_time,omitzero"` // The time of the event at `position`
}

// AppendResult answers POST /v1/append.
type AppendResult struct {
	firn.Appended

	CheckpointTime time.Time `json:"checkpoint_time,omitzero"` // If there is no `time`: that of the event at `position`
}
