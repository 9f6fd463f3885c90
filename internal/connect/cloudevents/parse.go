package cloudevents

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"mime"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// sourceDefault is the source of events that came from no other.
const sourceDefault = "firn"

// namespaceURL is the UUID namespace for names that are URLs (RFC 9562, 6.6).
// A source is a URI reference.
var namespaceURL = firn.ID{0x6b, 0xa7, 0xb8, 0x11, 0x9d, 0xad, 0x11, 0xd1, 0x80, 0xb4, 0x00, 0xc0, 0x4f, 0xd4, 0x30, 0xc8}

// DeriveID returns the id of an event whose CloudEvents id is no UUID: the
// UUIDv5 of id within the UUIDv5 of source within the namespace for URLs.
func DeriveID(source, id string) firn.ID {
	return firn.NameID(firn.NameID(namespaceURL, source), id)
}

// Parse reads one CloudEvent. The error says what is wrong with the line and
// is an ErrInvalid *firn.Error. What the store checks anyway (sizes, control
// characters in a type) is left to it.
func Parse(line []byte) (stream string, d firn.Draft, err error) {
	var p parser
	if err := p.line(line); err != nil {
		return "", d, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	return p.stream, p.draft, nil
}

// ParseFor is Parse for an event that goes into a stream that is named beside
// it. It needs no subject; where it has one, it must be that stream.
func ParseFor(stream string, line []byte) (firn.Draft, error) {
	p := parser{into: stream, strict: true}
	if err := p.line(line); err != nil {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	return p.draft, nil
}

// ParseBinary is ParseFor for an event whose attributes stand apart from its
// data, as strings: the binary mode of the HTTP binding.
func ParseBinary(stream string, attributes map[string]string, contentType string, data []byte) (firn.Draft, error) {
	p := parser{into: stream, strict: true}
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		switch name {
		case "data", "data_base64", "datacontenttype":
			return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "the header ce-%s is not allowed in binary mode; send the data as the body, and its type as Content-Type", name)
		}
		m := jsonline.Member{Name: name, Value: jsonline.AppendString(nil, attributes[name])}
		if err := p.member(&m); err != nil {
			return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "ce-%v", err)
		}
	}
	if err := p.finish(); err != nil {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	if contentType != "" && !isMediaType(contentType) {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "Content-Type is %.64q; %s", contentType, wantMediaType)
	}
	p.draft.ContentType, p.draft.Data = contentType, data
	p.untyped()
	return p.draft, nil
}

// parser holds what the members have said so far.
type parser struct {
	into   string // the stream that the subject must be; "": any
	strict bool   // refuse attributes that CloudEvents does not allow, which files may have
	stream string
	draft  firn.Draft

	version, id, source string
	data                []byte // nil: none
	base64              *string
	metadata            []byte
	trace, kept         []jsonline.Member
}

// line reads an event in the JSON format.
func (p *parser) line(line []byte) error {
	if err := p.checkMembers("the event", line); err != nil {
		return err
	}
	members, err := jsonline.Members(line)
	if err != nil {
		return err
	}
	for i := range members {
		if members[i].IsNull() && members[i].Name != "data" {
			continue // an attribute that is null is not there (JSON format, 2.2)
		}
		if err := p.member(&members[i]); err != nil {
			return err
		}
	}
	return p.finish()
}

func (p *parser) member(m *jsonline.Member) (err error) {
	if p.strict && !isPayload[m.Name] {
		if err := checkAttribute(m); err != nil {
			return err
		}
	}
	switch m.Name {
	case "specversion":
		p.version, err = m.String()
	case "id":
		p.id, err = m.String()
	case "source":
		p.source, err = m.String()
	case "type":
		p.draft.Type, err = m.String()
	case "subject":
		p.stream, err = m.String()
	case "time":
		p.draft.Occurred, err = parseTime(m)
	case "datacontenttype":
		p.draft.ContentType, err = m.String()
	case "data":
		p.data = m.Value
	case "data_base64":
		var text string
		text, err = m.String()
		p.base64 = &text
	case "firntime", "firnstoredtype", "firnerased":
	case "firnschema":
		p.draft.Schema, err = schema(m)
	case "firntags":
		err = p.tags(m)
	case "correlationid":
		p.draft.CorrelationID, err = m.String()
	case "causationid":
		p.draft.CausationID, err = m.String()
	case "firnmetadata":
		if p.metadata = bytes.Clone(m.Value); m.Value[0] == '"' {
			var text string
			text, err = m.String()
			p.metadata = []byte(text)
		}
	case "firnmetadatabase64":
		p.metadata, err = Base64(m)
	case oddName:
		err = p.odd(m)
	case "traceparent", "tracestate":
		p.trace = append(p.trace, *m)
	default:
		if m.Name == "tags" && m.Value[0] == '[' {
			// In a file the list may mean something else, so there it is kept and never refused.
			if err := p.tags(m); p.strict {
				return err
			}
		}
		if p.strict {
			err = checkExtension(m)
		}
		p.kept = append(p.kept, *m)
	}
	return err
}

func (p *parser) tags(m *jsonline.Member) error {
	tags, err := tagjson.TagsOrText(m)
	if err == nil {
		p.draft.Tags = tagjson.Union(p.draft.Tags, tags)
	}
	return err
}

// isPayload has the members whose strings may hold any character: the data, and what
// Append writes of metadata and tags.
var isPayload = map[string]bool{"data": true, "data_base64": true, "firnmetadata": true, "firntags": true, oddName: true}

// odd reads what Append has written under oddName.
func (p *parser) odd(from *jsonline.Member) error {
	text, err := from.String()
	if err := cmp.Or(err, p.checkMembers(oddName, []byte(text))); err != nil {
		return err
	}
	members, err := jsonline.Members([]byte(text))
	if err != nil {
		return fmt.Errorf("%s: %v", oddName, err)
	}
	for i := range members {
		if m := &members[i]; !reserved[m.Name] && !m.IsNull() && checkExtension(m) != nil {
			p.kept = append(p.kept, *m)
		}
	}
	return nil
}

// finish checks what must be there and puts the parts together.
func (p *parser) finish() error {
	if p.stream == "" {
		p.stream = p.into
	}
	if p.version != "1.0" {
		return fmt.Errorf("specversion %.20q is not supported; use CloudEvents 1.0", p.version)
	}
	for _, need := range []struct{ name, value string }{
		{"id", p.id}, {"source", p.source}, {"type", p.draft.Type}, {"subject", p.stream},
	} {
		if need.value == "" {
			hint := ""
			if need.name == "subject" {
				hint = " (it names the stream)"
			}
			return fmt.Errorf("the attribute %s is missing or empty%s", need.name, hint)
		}
	}
	if p.into != "" && p.stream != p.into {
		return fmt.Errorf("the subject %.64q does not match the target stream %.64q; make them the same, or omit the subject", p.stream, p.into)
	}
	if err := firn.CheckStreamName(p.stream); err != nil {
		return err
	}
	if firn.IsSystem(p.stream) {
		return fmt.Errorf("the subject %.64q begins with '$', which is reserved for system streams", p.stream)
	}
	if err := cmp.Or(p.payload(), p.checkMembers("the metadata", p.metadata)); err != nil {
		return err
	}
	p.identify()
	p.draft.Metadata = keep(p.metadata, p.trace, p.kept)
	if len(p.draft.Data)+len(p.draft.Metadata) > firn.EventBytesMax {
		// Where it was first recorded is what an event of the largest size can do without.
		isPlace := func(m jsonline.Member) bool { return m.Name == "firnrevision" || m.Name == "firnposition" }
		p.draft.Metadata = keep(p.metadata, p.trace, slices.DeleteFunc(p.kept, isPlace))
	}
	return nil
}

// identify sets the draft's id and puts source and id among what is kept,
// where they would be lost otherwise.
func (p *parser) identify() {
	var own []jsonline.Member
	if p.source != sourceDefault {
		own = append(own, jsonline.Member{Name: "source", Value: jsonline.AppendString(nil, p.source)})
	}
	id, err := firn.ParseID(p.id)
	if err != nil || id.IsZero() {
		id = DeriveID(p.source, p.id)
	}
	if id.String() != p.id { // also a UUID in capitals: to others it is another string
		own = append(own, jsonline.Member{Name: "id", Value: jsonline.AppendString(nil, p.id)})
	}
	p.draft.ID, p.kept = id, append(own, p.kept...)
}

func (p *parser) payload() (err error) {
	switch {
	case p.base64 != nil && p.data != nil:
		return fmt.Errorf("both data and data_base64 are set; use only one")
	case p.base64 != nil:
		p.draft.Data, err = decodeText("data_base64", *p.base64)
		p.untyped()
	case p.data == nil:
	case !IsJSON(p.draft.ContentType) && p.data[0] == '"':
		m := jsonline.Member{Name: "data", Value: p.data}
		var text string
		text, err = m.String()
		p.draft.Data = []byte(text)
	default:
		p.draft.Data = jsonline.Compact(nil, p.data)
	}
	return err
}

// untyped sets the content type of bytes that came without one: nothing says that
// they are JSON (JSON format, 3.1.2).
func (p *parser) untyped() {
	if p.draft.ContentType == "" && len(p.draft.Data) > 0 {
		p.draft.ContentType = "application/octet-stream"
	}
}

// IsJSON reports whether data of a content type is JSON. The empty content
// type stands for application/json.
func IsJSON(contentType string) bool {
	if contentType == "" || contentType == firn.JSON {
		return true
	}
	media, _, err := mime.ParseMediaType(contentType)
	return err == nil && (media == firn.JSON || media == "text/json" || strings.HasSuffix(media, "+json"))
}

func schema(m *jsonline.Member) (uint32, error) {
	n, err := strconv.ParseUint(strings.Trim(string(m.Value), `"`), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%s is %.40s; it must be a number from 0 to %d", m.Name, m.Value, uint32(1<<32-1))
	}
	return uint32(n), nil
}
