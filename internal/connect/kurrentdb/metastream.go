package kurrentdb

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// In KurrentDB each event of the stream $$name has the whole metadata. In Firn each
// record there changes one thing. So one $metadata event is stored as up to three
// records, in one atomic step, with notes in their event metadata:
//
//	$limits                  {"kurrentdb_part":true}
//	$truncated or $deleted   {"kurrentdb_part":true}
//	$metadata                {"kurrentdb_revision":3,"kurrentdb_document":"…"}
//
// The last one has the event's id, revision and data, so a reader need not look
// further back. A record without a note is a $metadata event by itself.
const partNote = `{"kurrentdb_part":true}`

type eventNote struct {
	Revision *firn.Revision `json:"kurrentdb_revision"`
	Document string         `json:"kurrentdb_document"`
}

// Metastream is the state of a stream $$name after one of its records. The zero
// value is that of an empty one.
type Metastream struct {
	Metadata
	Next    firn.Revision // the revision of the next $metadata event
	written []byte        // the document as a client wrote it; nil: it was changed since
}

// IsPart reports whether a record belongs to the $metadata event of a later one, or
// to none, as that of an erasure does.
func IsPart(record *firn.Event) bool {
	return record.Type == firn.TypeErased || string(record.Metadata) == partNote || string(record.Metadata) == command.GapNote
}

// MetastreamAt returns the state after a record, if the record alone says it.
func MetastreamAt(record *firn.Event) (s Metastream, ok bool) {
	var note eventNote
	if json.Unmarshal(record.Metadata, &note) != nil || note.Revision == nil {
		return s, false
	}
	document := []byte(note.Document)
	m, err := ParseMetadata(document)
	return Metastream{m, *note.Revision + 1, document}, err == nil
}

// After returns the state after the next record. It may keep the record's data.
func (s Metastream) After(record *firn.Event) Metastream {
	if IsPart(record) {
		return s
	}
	if whole, ok := MetastreamAt(record); ok {
		return whole
	}
	s.Next, s.written = s.Next+1, nil
	_, life, _ := firn.LifeOf(record)
	switch life := life.(type) {
	case firn.Limits:
		s.Limits = life
	case firn.Metadata:
		s.Other = life.Data
	case firn.Truncate:
		s.TruncateBefore = life.Before
	case firn.Delete:
		s.TruncateBefore = SoftDeleted
	}
	return s
}

// Data returns the data of the latest $metadata event.
func (s *Metastream) Data() []byte {
	if s.written != nil {
		return s.written
	}
	return s.Document()
}

// Steps returns the records that store the next $metadata event. live says that the
// stream itself exists and is not deleted.
func (s *Metastream) Steps(id firn.ID, document []byte, live bool) ([]command.Step, error) {
	m, err := ParseMetadata(document)
	if err != nil {
		return nil, err
	}
	var steps []command.Step
	part := func(life firn.Life) {
		steps = append(steps, command.Step{ID: firn.DeriveID(id, len(steps)), Life: life, Metadata: []byte(partNote)})
	}
	if m.Limits != s.Limits {
		part(m.Limits)
	}
	switch before := m.TruncateBefore; {
	case before == SoftDeleted && live:
		part(firn.Delete{})
	case before != SoftDeleted && before != 0 && before != s.TruncateBefore:
		part(firn.Truncate{Before: before})
	}
	var note jsonline.Object
	note.Uint("kurrentdb_revision", uint64(s.Next))
	note.String("kurrentdb_document", string(document))
	return append(steps, command.Step{ID: id, Life: firn.Metadata{Data: m.Other}, Metadata: note.Bytes()}), nil
}
