package httpapi

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/eventjson"
	"github.com/firndb/firn/internal/jsonline"
)

// Event is an event in the form that firn read -o json prints.
type Event struct{ firn.Event }

func (e Event) MarshalJSON() ([]byte, error) {
	var o jsonline.Object
	eventjson.Event(&o, &e.Event)
	return o.Bytes(), nil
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
		Fault               *struct{ Kind, Message string }
	}
	if err := json.Unmarshal(text, &j); err != nil {
		return err
	}
	e.Event = firn.Event{
		Stream: j.Stream, Revision: j.Revision, Position: j.Position, Time: j.Time, ID: j.ID, Type: j.Type, Schema: j.Schema,
		ContentType: cmp.Or(j.ContentType, firn.JSON), Data: either(j.Data, j.DataBase64), Metadata: either(j.Metadata, j.MetadataBase64),
		CorrelationID: j.CorrelationID, CausationID: j.CausationID, Occurred: j.Occurred, Actor: j.Actor, StoredType: j.StoredType, Tags: j.Tags,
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
	Next    string  `json:"next"`
	More    bool    `json:"more"`
	History firn.ID `json:"history"`

	After *firn.Position `json:"after,omitzero"` // of a read by types or tags
}

// FollowPage answers GET /v1/follow.
type FollowPage struct {
	Events   []Event        `json:"events"`
	Changes  []StreamChange `json:"changes"`
	Next     string         `json:"next"`
	CaughtUp bool           `json:"caught_up"`
	History  firn.ID        `json:"history"`

	After *firn.Position `json:"after,omitzero"` // as in EventPage
}

// StreamChange says that a followed stream was changed as a whole.
type StreamChange struct {
	Stream   string        `json:"stream"`
	Change   string        `json:"change"`
	Position firn.Position `json:"position"`
	Time     time.Time     `json:"time"`
}

// Head answers GET /v1/head.
type Head struct {
	Position firn.Position `json:"position"`
	Open     bool          `json:"open"`
	History  firn.ID       `json:"history"`
}

// AppendResult answers POST /v1/append.
type AppendResult struct {
	Writes   []Written     `json:"writes"`
	Position firn.Position `json:"position"`
	Time     time.Time     `json:"time,omitzero"`
	Repeated bool          `json:"repeated"`
	Hidden   bool          `json:"hidden,omitempty"`

	Schedules []ScheduleResult `json:"schedules,omitempty"`
}

// Written is [firn.Written].
type Written struct {
	Stream        string        `json:"stream"`
	FirstRevision firn.Revision `json:"first_revision"`
	LastRevision  firn.Revision `json:"last_revision"`
	FirstPosition firn.Position `json:"first_position"`
	LastPosition  firn.Position `json:"last_position"`
	IDs           []firn.ID     `json:"ids"`
}
