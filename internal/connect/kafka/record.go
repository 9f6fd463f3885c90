package kafka

import (
	"bytes"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// recordOf returns an event as a record, by the Kafka protocol binding of CloudEvents 1.0.
//
// The timestamp is left to the producer. With the event's own time, a topic's retention
// would remove old events as soon as they arrive.
func recordOf(e *firn.Event) *kgo.Record {
	r := &kgo.Record{Key: []byte(e.Stream)}
	if stream, _, ok := firn.ErasedOf(e); ok {
		r.Key = []byte(stream) // so that it follows the erased events in their partition
	}
	if strings.HasPrefix(strings.ToLower(e.ContentType), "application/cloudevents") {
		// In binary mode, readers would take the data for the whole event.
		r.Headers = []kgo.RecordHeader{{Key: "content-type", Value: []byte("application/cloudevents+json; charset=utf-8")}}
		r.Value = cloudevents.Append(nil, e)
	} else {
		r.Headers = attributeHeaders(*e)
		if len(e.Data) > 0 {
			r.Value = e.Data
		}
	}
	return r
}

// attributeHeaders returns the headers of binary mode. Unlike those of HTTP, they are
// plain UTF-8.
func attributeHeaders(e firn.Event) []kgo.RecordHeader {
	e.Data = nil
	members, err := jsonline.Members(cloudevents.Append(nil, &e))
	if err != nil {
		panic(err) // it is our own JSON
	}
	headers := make([]kgo.RecordHeader, len(members))
	for i := range members {
		m := &members[i]
		headers[i] = kgo.RecordHeader{Key: "ce_" + m.Name, Value: m.Value} // numbers and booleans are written the same
		if m.Name == "datacontenttype" {
			headers[i].Key = "content-type"
		}
		if m.Value[0] != '"' {
			continue
		}
		if bytes.IndexByte(m.Value, '\\') < 0 {
			headers[i].Value = m.Value[1 : len(m.Value)-1]
		} else if text, err := m.String(); err == nil {
			headers[i].Value = []byte(text)
		}
	}
	return headers
}
