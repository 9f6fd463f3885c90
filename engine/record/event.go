package record

import (
	"bytes"

	"github.com/firndb/firn"
)

// Decoder converts records to events. It reuses strings that occur often
// (types, content types, actors), so that they need no allocation for each
// event. It must be used by one goroutine at a time.
type Decoder struct {
	strings map[string]string
}

// stringsMax limits how many strings a Decoder keeps.
const stringsMax = 4096

func (d *Decoder) intern(b []byte) string {
	if len(b) == 0 {
		return ""
	}
	if s, ok := d.strings[string(b)]; ok {
		return s
	}
	if d.strings == nil || len(d.strings) >= stringsMax {
		d.strings = make(map[string]string)
	}
	s := string(b)
	d.strings[s] = s
	return s
}

// Event parses a whole record of the stream and verifies both checksums. The
// event's data and metadata point into b. The error is ErrDamaged or
// ErrUnsupported.
func (d *Decoder) Event(stream string, b []byte) (firn.Event, error) {
	n, rest, err := ParseNode(stream, b)
	if err != nil {
		return firn.Event{}, err
	}
	return d.Join(stream, &n, rest)
}

// Join is Event for a record whose node part is already parsed. draft is its
// client part.
func (d *Decoder) Join(stream string, n *Node, draft []byte) (firn.Event, error) {
	c, err := ParseDraft(draft)
	if err != nil {
		return firn.Event{}, firn.Errorf(firn.ErrDamaged, "event at position %d (stream %.64q, revision %d): %v", n.Position, stream, n.Revision, err)
	}
	e := firn.Event{
		Stream: stream, Revision: n.Revision, Position: n.Position, Time: Time(n.Time),
		ID: c.ID, Type: d.intern(c.Type), Schema: c.Schema, ContentType: firn.JSON,
		Data: c.Data, Metadata: c.Metadata, Tags: c.Tags.Strings(),
		Actor: d.intern(n.Actor), Index: n.Index, Count: n.Count, Erased: c.Erased,
	}
	if len(c.ContentType) > 0 {
		e.ContentType = d.intern(c.ContentType)
	}
	if len(c.CorrelationID) > 0 {
		e.CorrelationID = string(c.CorrelationID)
	}
	if len(c.CausationID) > 0 {
		e.CausationID = string(c.CausationID)
	}
	if c.HasOccurred {
		e.Occurred = Time(c.Occurred)
	}
	return e, nil
}

// Stored is an event in its stored form, for code that passes it on without
// parsing it.
type Stored struct {
	Stream   string
	Position firn.Position
	Bytes    []byte // node part and client part; valid until the next event is requested

	StoredType   string      // see [firn.Event]
	TypesBetween []string    // likewise
	LostDigits   bool        // likewise
	Fault        *firn.Error // why it could not be converted to the current schema; nil: no error
	Renamed      *firn.Event // with a Fault: the event under the names that it should have; it keeps the Fault if they are unknown
}

// Stored decodes an event that was read. It copies the bytes, so the caller may
// keep the event.
func (d *Decoder) Stored(s *Stored) (firn.Event, error) {
	e, err := d.Event(s.Stream, bytes.Clone(s.Bytes))
	e.StoredType, e.TypesBetween, e.LostDigits, e.Fault = s.StoredType, s.TypesBetween, s.LostDigits, s.Fault
	return e, err
}

// EncodeDraft returns the client part of an event's record.
func EncodeDraft(e *firn.Event) []byte {
	d := firn.Draft{
		ID: e.ID, Type: e.Type, Schema: e.Schema, ContentType: e.ContentType,
		Data: e.Data, Metadata: e.Metadata, Tags: e.Tags,
		CorrelationID: e.CorrelationID, CausationID: e.CausationID, Occurred: e.Occurred,
	}
	return appendDraft(nil, &d, e.Erased)
}

// Encode returns the record of an event. It is the inverse of [Decoder.Event].
func Encode(e *firn.Event) []byte {
	draft := EncodeDraft(e)
	n := Node{
		Position: e.Position, Revision: e.Revision, Time: Micros(e.Time),
		Index: e.Index, Count: e.Count, Actor: []byte(e.Actor), Digest: DigestOf(draft),
	}
	return append(AppendNode(nil, e.Stream, &n), draft...)
}
