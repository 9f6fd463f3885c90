package eventjson

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/cloudevents"
	"github.com/firndb/firn/internal/jsonline"
)

// Event adds an event's members to an object, in the order that scripts
// rely on.
func Event(o *jsonline.Object, e *firn.Event) {
	o.String("stream", e.Stream)
	o.Uint("revision", uint64(e.Revision))
	o.Uint("position", uint64(e.Position))
	o.UUID("id", e.ID)
	o.String("type", e.Type)
	o.Uint("schema", uint64(e.Schema))
	o.Time("time", e.Time)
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

// EventIn writes an event as an object into an empty buffer, and returns it.
func EventIn(empty []byte, e *firn.Event) []byte {
	o := jsonline.In(empty)
	Event(&o, e)
	return o.Bytes()
}
