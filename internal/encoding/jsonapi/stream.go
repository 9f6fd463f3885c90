package jsonapi

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn"
)

// Stream describes a stream.
type Stream struct {
	Stream        string          `json:"stream"`
	Category      string          `json:"category"`
	Life          string          `json:"life"`
	Revision      firn.Revision   `json:"revision"`
	FirstRevision firn.Revision   `json:"first_revision"`
	Events        uint64          `json:"events"`
	Bytes         uint64          `json:"bytes,omitzero"`
	FirstTime     time.Time       `json:"first_time,omitzero"`
	LastTime      time.Time       `json:"last_time,omitzero"`
	MaxAge        Duration        `json:"max_age,omitzero"`
	MaxCount      uint64          `json:"max_count,omitzero"`
	Metadata      json.RawMessage `json:"metadata,omitzero"`
	Expires       bool            `json:"expires,omitzero"`
}

// StreamPage answers GET /v1/streams.
type StreamPage struct {
	Streams []Stream `json:"streams"`
	Next    string   `json:"next"`
	More    bool     `json:"more"`
}

// DeleteRequest is the body of POST /v1/stream/delete and /v1/stream/tombstone.
type DeleteRequest struct {
	Stream string      `json:"stream"`
	Expect Expectation `json:"expect,omitzero"`
}

// TruncateRequest is the body of POST /v1/stream/truncate.
type TruncateRequest struct {
	Stream string        `json:"stream"`
	Before firn.Revision `json:"before"`
	Expect Expectation   `json:"expect,omitzero"`
}

// MetadataRequest is the body of PUT /v1/stream/metadata.
type MetadataRequest struct {
	Stream   string          `json:"stream"`
	Metadata json.RawMessage `json:"metadata"`
	Expect   Expectation     `json:"expect,omitzero"`
}

// Limits are those of a stream or of a category.
type Limits struct {
	Stream   string   `json:"stream,omitzero"`
	Category string   `json:"category,omitzero"`
	MaxAge   Duration `json:"max_age,omitzero"`
	MaxCount uint64   `json:"max_count,omitzero"`
}

// Changed answers a change that is recorded as an event.
type Changed struct {
	Position firn.Position `json:"position"`
}

// StreamOf describes a stream, without what lists leave out.
func StreamOf(i *firn.StreamInfo) Stream {
	return Stream{
		Stream: i.Name, Category: firn.Category(i.Name), Life: i.State.String(),
		Revision: i.Revision, FirstRevision: i.FirstRevision, Events: i.Events, Bytes: i.Bytes,
		FirstTime: i.FirstTime, LastTime: i.LastTime, MaxAge: Duration(i.MaxAge), MaxCount: i.MaxCount,
	}
}
