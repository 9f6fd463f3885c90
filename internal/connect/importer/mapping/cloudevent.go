package mapping

import (
	"cmp"
	"slices"
	"time"

	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// attributes are the attributes of a CloudEvent that flags can replace.
var attributes = [...]string{
	fieldStream: "subject", fieldType: "type", fieldData: "data", fieldTime: "time", fieldID: "id", fieldMetadata: "firnmetadata",
}

// cloudEvent converts a CloudEvent, with the attributes replaced that o selects.
func (m *Mapper) cloudEvent(text []byte, o *Options) (e importer.Event) {
	if o.isEmpty() {
		if e = parseCloudEvent(text); e.Err == nil {
			return e
		}
	}
	members, err := jsonline.Members(text)
	if err != nil {
		if stream := cloudevents.StreamOf(text); stream != "" && o.Stream == "" {
			e.Stream = m.withCategory(stream)
		}
		e.Err = err
		return e
	}
	row := rowOf(members)
	var values [len(attributes)]Value
	for f, name := range attributes {
		given := o.selector(field(f))
		if i := slices.Index(row.Columns, name); given == "" && i >= 0 {
			values[f] = row.Values[i]
		} else if s, ok := parseSelector(given, row.Columns); given != "" && ok {
			if values[f] = s.get(&row); field(f) != fieldData && values[f].Kind != Null {
				values[f].Kind = String
			}
		} else if given != "" && field(f) != fieldMetadata {
			err = needs("", "--%s names the attribute %q, which is not among %s; write a constant as '=%[2]s'", flagNames[f], given, list(row.Columns))
		}
	}
	subject := values[fieldStream].Text
	if stream := &values[fieldStream]; stream.Text == "" {
		if o == &m.options {
			m.followPaths(&row, &e)
		}
		return importer.Event{Err: cmp.Or(err, needs("--stream data.FIELD", "the attribute subject is missing or empty (it names the stream, as another attribute or a field of the data can)"))}
	} else if stream.Kind == String {
		stream.Text = m.withCategory(subject)
	}
	warning, timeErr := m.toRFC3339(&values[fieldTime])
	e = parseCloudEvent(withAttributes(members, values[:], o))
	if e.UnsureTime = warning != ""; e.UnsureTime {
		e.Warnings = append(e.Warnings, warning)
	}
	m.noteCategory(subject, e.Stream, &e)
	if o == &m.options { // else the flags name the parts of a Kafka message
		m.followPaths(&row, &e)
	}
	if m.options.Tags != nil && !slices.Contains(row.Columns, "firntags") {
		e.Draft.Tags = nil // those of an attribute "tags"
	}
	e.Err = cmp.Or(err, timeErr, e.Err, addTags(&e, o.Tags, &row))
	return e
}

// toRFC3339 rewrites a time that is clear, but not written as CloudEvents demands. It leaves
// what is no time at all to the parser of CloudEvents.
func (m *Mapper) toRFC3339(v *Value) (warning string, _ error) {
	t, warning, err := m.reader.read(v.Text)
	if err == nil {
		*v = Value{t.Format(time.RFC3339Nano), String}
	} else if setup, ok := err.(*SetupError); !ok || setup.Flags != "" {
		return "", err
	}
	return warning, nil
}

// withAttributes returns a CloudEvent with other values for [attributes].
func withAttributes(members []jsonline.Member, values []Value, o *Options) []byte {
	var object jsonline.Object
	for _, m := range members {
		if m.Name == "data" && o.Data == "" || !slices.Contains(attributes[:], m.Name) && m.Name != o.Metadata {
			object.JSON(m.Name, m.Value)
		}
	}
	for f, v := range values {
		if field(f) != fieldData && v.Text != "" || field(f) == fieldData && o.Data != "" {
			object.JSON(attributes[f], v.json())
		}
	}
	return object.Bytes()
}

func parseCloudEvent(text []byte) (e importer.Event) {
	if e.Stream, e.Draft, e.Err = cloudevents.Parse(text); e.Err != nil {
		e.Stream = cloudevents.StreamOf(text)
	}
	e.Time = e.Draft.Occurred
	return e
}
