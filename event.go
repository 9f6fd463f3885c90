package firn

import (
	"iter"
	"time"
)

// Limits of one append. They are the same in every Firn; a node can be
// configured to allow less, never more.
const (
	EventBytesMax   = 4 << 20 // data and metadata of one event
	AppendBytesMax  = 8 << 20 // all encoded drafts of one append
	AppendEventsMax = 4096
	TypeBytesMax    = 255
	ContentTypeMax  = 255
	TraceBytesMax   = 255 // correlation id and causation id, each
	ActorBytesMax   = 255
)

// JSON is the content type of a draft that names none.
const JSON = "application/json"

// Draft is an event that a caller wants to append.
type Draft struct {
	ID          ID     // zero: a new UUIDv7
	Type        string // 1 to 255 bytes of UTF-8
	Schema      uint32 // version of the type's schema; 0: not given, counts as 1
	ContentType string // "": application/json
	Data        []byte // opaque to the store
	Metadata    []byte // opaque to the store; JSON by convention

	CorrelationID string    // the conversation that the event belongs to; "": none
	CausationID   string    // the event or command that caused the event; "": none
	Occurred      time.Time // when it happened, if not when it was recorded; kept to the microsecond

	Tags []string // what the event is about, such as "course:c1"; see [CheckTags] and [Match]
}

// Event is an event that the log has accepted. A caller may keep its byte
// slices, but must not change them.
type Event struct {
	Stream   string
	Revision Revision
	Position Position
	Time     time.Time // when it was recorded: UTC, to the microsecond; never goes back from one position to the next

	ID          ID
	Type        string
	Schema      uint32
	ContentType string // never empty
	Data        []byte
	Metadata    []byte

	CorrelationID string
	CausationID   string
	Occurred      time.Time // zero: not given

	Tags []string // as they were given, followed by those that upcasters derive

	Actor string // the authenticated user; "": the store did not authenticate
	Index uint32 // index within its append, from 0
	Count uint32 // number of events in its append

	// StoredType is the type under which the event is stored, if an upcaster has
	// renamed it and no other events have that name today; else "". Filters, and
	// handlers that are chosen by type, find the event by any of its [Event.Types].
	StoredType string

	// TypesBetween are the names that upcasters give the event on the way from its
	// stored type to today's, the latest first, without those that other events have
	// today.
	TypesBetween []string

	// Fault says why upcasting failed; Type, Schema and Data are then as stored.
	// It is nil if upcasting succeeded or was not needed.
	Fault *Error
}

// Types yields the names by which the event is found: today's type first, and the
// one under which it is stored last.
func (e *Event) Types() iter.Seq[string] {
	return func(yield func(string) bool) {
		if !yield(e.Type) {
			return
		}
		for _, typ := range e.TypesBetween {
			if !yield(typ) {
				return
			}
		}
		if e.StoredType != "" {
			yield(e.StoredType)
		}
	}
}

// AppendEnd reports whether the event is the last of its append. Readers that
// stop or save a checkpoint must do so only here, or they see a part of an
// atomic append.
func (e *Event) AppendEnd() bool { return e.Index+1 == e.Count }
