package firn

import (
	"bytes"
	"context"
	"encoding/json"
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

	Erased bool // an erasure has replaced personal fields; see [Eraser]

	// StoredType is the type under which the event is stored, if an upcaster has
	// renamed it and no other events have that name today; else "". Filters, and
	// handlers that are chosen by type, find the event by any of its [Event.Types].
	StoredType string

	// TypesBetween are the names that upcasters give the event on the way from its
	// stored type to today's, the latest first, without those that other events have
	// today.
	TypesBetween []string

	// LostDigits is for the node's own use, and no client gets it: a lenient upcaster has lost
	// digits of Data. Constraints and decimal columns refuse such data.
	LostDigits bool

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

// Blank erases all of the event's content. Its place, time, id, type and actor stay.
func (e *Event) Blank() {
	e.Data, e.Metadata, e.Tags, e.ContentType = []byte("null"), nil, nil, JSON
	e.CorrelationID, e.CausationID, e.Occurred, e.Erased = "", "", time.Time{}, true
}

// AppendEnd reports whether the event is the last of its append. Readers that
// stop or save a checkpoint must do so only here, or they see a part of an
// atomic append.
func (e *Event) AppendEnd() bool { return e.Index+1 == e.Count }

// The types of events that point elsewhere, as KurrentDB's clients write them. They
// are the only types beginning with '$' that can be appended. They are stored and read
// like any other event.
const (
	TypeLink       = "$>" // the data is revision@stream
	TypeStreamLink = "$@" // the data is a stream's name
)

// cause holds the ids that a context gives to the drafts appended under it.
type cause struct{ correlation, causation string }

type causeKey struct{}

// CausedBy returns a context for appending the effects of event e. A draft
// without a causation id gets the id of e. A draft without a correlation id
// gets the correlation id of e, or the id of e if it has none. "firn trace"
// follows these ids.
func CausedBy(ctx context.Context, e *Event) context.Context {
	c := cause{correlation: e.CorrelationID, causation: e.ID.String()}
	if c.correlation == "" {
		c.correlation = c.causation
	}
	return context.WithValue(ctx, causeKey{}, c)
}

// Correlated returns a context under which drafts without a correlation id get
// this one. It leaves the causation id as [CausedBy] set it.
func Correlated(ctx context.Context, correlation string) context.Context {
	c, _ := ctx.Value(causeKey{}).(cause)
	c.correlation = correlation
	return context.WithValue(ctx, causeKey{}, c)
}

// Complete fills in what a draft leaves out: a new id, and the correlation and
// causation ids of the context (see [CausedBy]). Every [Store] calls it for
// each draft that it appends.
func (d *Draft) Complete(ctx context.Context) {
	if d.ID.IsZero() {
		d.ID = NewID()
	}
	c, ok := ctx.Value(causeKey{}).(cause)
	if !ok {
		return
	}
	if d.CausationID == "" {
		d.CausationID = c.causation
	}
	if d.CorrelationID == "" {
		d.CorrelationID = c.correlation
	}
}

// SetActor records in the draft's metadata who caused the event, as the member
// "actor". Empty metadata becomes an object. Metadata that already has the
// member, or is not a JSON object, is left as it is. This is what the caller
// claims; [Event.Actor] is the user that the store authenticated.
func (d *Draft) SetActor(actor string) {
	if actor == "" {
		return
	}
	name, err := json.Marshal(actor)
	if err != nil {
		return // a string always has a JSON form
	}
	metadata := bytes.TrimSpace(d.Metadata)
	if len(metadata) == 0 {
		metadata = []byte("{}")
	}
	var members map[string]json.RawMessage
	if json.Unmarshal(metadata, &members) != nil || members == nil {
		return
	}
	if _, said := members["actor"]; said {
		return
	}
	with := append([]byte(nil), metadata[:len(metadata)-1]...)
	if len(members) > 0 {
		with = append(with, ',')
	}
	with = append(with, `"actor":`...)
	d.Metadata = append(append(with, name...), '}')
}

// SameCauses reports whether the correlation and causation ids of a draft let it repeat an event:
// they are the same, or the draft has neither. Clients set them from their context, which a later
// attempt may lack. Other ids are refused, because they would be lost.
func SameCauses(d *Draft, e *Event) bool {
	given, stored := cause{d.CorrelationID, d.CausationID}, cause{e.CorrelationID, e.CausationID}
	return given == stored || given == cause{}
}

// SameMetadata reports whether two events have the same metadata, apart from
// their trace context: the members traceparent and tracestate, which differ
// each time that an append is sent.
func SameMetadata(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	restA, tracedA := withoutTrace(a)
	restB, tracedB := withoutTrace(b)
	return (tracedA || tracedB) && bytes.Equal(restA, restB)
}

// HasTrace reports whether metadata has a trace context.
func HasTrace(metadata []byte) bool {
	_, traced := withoutTrace(metadata)
	return traced
}

// withoutTrace returns the other members of a JSON object, and whether there is
// a trace context among them. It returns what is not an object as it is.
func withoutTrace(metadata []byte) (rest []byte, traced bool) {
	if !json.Valid(metadata) {
		return metadata, false
	}
	d := json.NewDecoder(bytes.NewReader(metadata))
	if start, err := d.Token(); err != nil || start != json.Delim('{') {
		return metadata, false
	}
	for d.More() {
		name, err := d.Token()
		var value json.RawMessage
		if err == nil {
			err = d.Decode(&value)
		}
		if err != nil {
			return metadata, false
		}
		if name == "traceparent" || name == "tracestate" {
			traced = true
			continue
		}
		quoted, _ := json.Marshal(name) // a string
		rest = append(append(append(append(rest, quoted...), ':'), value...), ',')
	}
	return rest, traced
}
