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
	Life          string          `json:"life" openapi:"enum: [live, deleted, tombstoned]"`
	Revision      firn.Revision   `json:"revision"`       // The last revision, whether or not that event is visible
	FirstRevision firn.Revision   `json:"first_revision"` // The first visible revision, if there are events
	Events        uint64          `json:"events"`         // The number of visible events
	Bytes         uint64          `json:"bytes,omitzero"` // The stored size of the events, if requested
	FirstTime     time.Time       `json:"first_time,omitzero"`
	LastTime      time.Time       `json:"last_time,omitzero"`
	MaxAge        Duration        `json:"max_age,omitzero"`
	MaxCount      uint64          `json:"max_count,omitzero"`
	Metadata      json.RawMessage `json:"metadata,omitzero"` // Omitted in lists. Metadata that is not JSON is returned as a string
	// Omitted in lists, and if false. The stream or its category has a retention policy
	Expires bool `json:"expires,omitzero"`
}

// StreamPage answers GET /v1/streams.
type StreamPage struct {
	Streams []Stream `json:"streams"`
	Next    string   `json:"next"` // Send it as `after` for the next page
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
	Before firn.Revision `json:"before"` // The first revision to keep
	Expect Expectation   `json:"expect,omitzero"`
}

// MetadataRequest is the body of PUT /v1/stream/metadata.
type MetadataRequest struct {
	Stream   string          `json:"stream"`
	Metadata json.RawMessage `json:"metadata"` // Any JSON; null removes the metadata
	Expect   Expectation     `json:"expect,omitzero"`
}

// Limits are those of a stream or of a category.
type Limits struct {
	Stream string `json:"stream,omitzero"`
	// Instead of a stream. The category's settings apply to streams that do not have their own
	Category string   `json:"category,omitzero"`
	MaxAge   Duration `json:"max_age,omitzero"`
	MaxCount uint64   `json:"max_count,omitzero"`
}

// Changed answers a change that is recorded as an event.
type Changed struct {
	Position firn.Position `json:"position"` // The position of the event that records the change

	CheckpointTime time.Time `json:"checkpoint_time,omitzero"` // The time of that event. Only for a change to a stream
}

// StreamOf describes a stream, without what lists leave out.
func StreamOf(i *firn.StreamInfo) Stream {
	return Stream{
		Stream: i.Name, Category: firn.Category(i.Name), Life: i.State.String(),
		Revision: i.Revision, FirstRevision: i.FirstRevision, Events: i.Events, Bytes: i.Bytes,
		FirstTime: i.FirstTime, LastTime: i.LastTime, MaxAge: Duration(i.MaxAge), MaxCount: i.MaxCount,
	}
}
