package kurrentdb

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// The keys of an event's system metadata.
const (
	KeyType        = "type"
	KeyContentType = "content-type"
	KeyCreated     = "created" // in ticks since 1970
)

// The members of an event's custom metadata that Firn has fields for.
const (
	keyCorrelation = "$correlationId"
	keyCausation   = "$causationId"
)

// Binary is the content type of data that is not JSON.
const Binary = "application/octet-stream"

// TypeTombstone is the type of the event in $all that says that its stream was
// tombstoned.
const TypeTombstone = "$streamDeleted"

// Tick is the protocol's unit of time.
const Tick = 100 * time.Nanosecond

// Ticks returns a time in ticks since 1970.
func Ticks(t time.Time) int64 { return t.UnixMicro() * int64(time.Microsecond/Tick) }

// Draft returns an event as Firn stores it. Data and metadata keep their bytes. The
// correlation and causation ids are copied from the metadata.
func Draft(id firn.ID, typ, contentType string, metadata, data []byte) firn.Draft {
	d := firn.Draft{ID: id, Type: typ, ContentType: contentType, Metadata: metadata, Data: data}
	if !bytes.Contains(metadata, []byte(`ationId"`)) { // spares most events the parsing
		return d
	}
	members, _ := jsonline.Members(metadata) // metadata need not be JSON
	for _, m := range members {
		switch m.Name {
		case keyCorrelation:
			d.CorrelationID = traceID(m.Value)
		case keyCausation:
			d.CausationID = traceID(m.Value)
		}
	}
	return d
}

// traceID returns "" for a value that Firn would refuse as an id. KurrentDB takes
// any value, so it must not fail the append. A number counts as it was written.
func traceID(value []byte) (id string) {
	if json.Unmarshal(value, &id) != nil {
		var number json.Number
		if json.Unmarshal(value, &number) != nil {
			return ""
		}
		id = number.String()
	}
	if !IsTraceID(id) {
		return ""
	}
	return id
}

// IsTraceID reports whether Firn takes a text as a correlation or causation id.
func IsTraceID(id string) bool {
	return id != "" && len(id) <= firn.TraceBytesMax && firn.TrimBlanks(id) == id && !strings.ContainsFunc(id, unicode.IsControl)
}

// CustomMetadata returns an event's metadata for KurrentDB's clients. It adds the tags and the
// correlation and causation ids if the metadata is empty or an object without them.
func CustomMetadata(e *firn.Event) []byte {
	return withMember(withMember(withTags(e.Metadata, e.Tags), keyCorrelation, e.CorrelationID), keyCausation, e.CausationID)
}

func withMember(object []byte, name, value string) []byte {
	if value == "" {
		return object
	}
	members, err := objectMembers(object)
	if err != nil || slices.ContainsFunc(members, func(m jsonline.Member) bool { return m.Name == name }) {
		return object
	}
	with := objectOf(members)
	with.String(name, value)
	return with.Bytes()
}

// objectMembers takes no bytes as an empty object.
func objectMembers(object []byte) ([]jsonline.Member, error) {
	if len(object) == 0 {
		return nil, nil
	}
	return jsonline.Members(object)
}

func objectOf(members []jsonline.Member) (o jsonline.Object) {
	for _, m := range members {
		o.JSON(m.Name, m.Value)
	}
	return o
}
