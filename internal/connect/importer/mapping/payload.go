package mapping

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

const binaryType = "application/octet-stream"

// decode replaces the column of the data or the metadata by what it stands for. Exports write
// JSON within strings, in hex and in base64, and Rails Event Store writes YAML.
func (c *conversion) decode(f field) error {
	i := c.layout.column(f)
	if i < 0 || c.is(firnRead) || c.row.Values[i].Kind == Null || c.row.Values[i].Kind == Quoted {
		return nil
	}
	v := &c.row.Values[i]
	if b, ok := c.printedBytes(f, *v); ok {
		*v = Value{string(b), Bytes}
		return nil
	}
	if v.Kind == JSON {
		return nil
	}
	if b, ok := fromHex(v.Text); ok && !c.is(kafka) {
		*v = Value{string(b), Cell}
	} else if b, ok := bareHex(v.Text); ok && (c.is(axon) || c.is(generic) && v.Kind == Cell && c.options.ContentType == "") {
		*v = Value{string(b), Cell}
	} else if c.is(kurrentDB) || c.is(axon) {
		isBytes := f == fieldData && v.Kind == String && c.text(fieldContentType) == binaryType
		if b, err := base64.StdEncoding.DecodeString(v.Text); err == nil && (isBytes || isDocument(b)) {
			*v = Value{string(b), Cell}
		}
	}
	switch {
	case v.Text == "":
		*v = Value{}
	case c.is(rails) && strings.HasPrefix(v.Text, "---"), c.options.ContentType == "" && strings.HasPrefix(v.Text, "---\n:"):
		b, err := rubyToJSON(v.Text)
		if err != nil {
			return c.wrong(f, err)
		}
		*v = Value{string(b), JSON}
	case c.is(rails) && strings.HasPrefix(v.Text, `"{`): // some releases serialized twice
		if err := json.Unmarshal([]byte(v.Text), &v.Text); err != nil {
			return c.wrong(f, err)
		}
	case c.is(axon) && isDigits(v.Text):
		return c.wrong(f, needs("", "%s is the number of a large object in PostgreSQL, not its content; export lo_get(payload) AS payload and lo_get(meta_data) AS meta_data", v.Text))
	case c.is(kafka) || c.is(axon) || isStructured(v.Text):
		v.Kind = Cell
	}
	return nil
}

// isStructured reports whether a text begins like a JSON object or array.
func isStructured(text string) bool {
	text = strings.TrimSpace(text)
	return text != "" && (text[0] == '{' || text[0] == '[')
}

// fromHex reads bytes as PostgreSQL (\x7b), MySQL and SQL Server (0x7B) write them.
func fromHex(text string) ([]byte, bool) {
	if !strings.HasPrefix(text, `\x`) && !strings.HasPrefix(text, "0x") {
		return nil, false
	}
	b, err := hex.DecodeString(text[2:])
	return b, err == nil && (text[0] == '\\' || isStructured(string(b)) || strings.HasPrefix(string(b), "<") || strings.HasPrefix(string(b), "---"))
}

// binary returns a field that holds bytes in hex or base64.
func (c *conversion) binary(f field) ([]byte, error) {
	if b, ok := fromHex(c.text(f)); ok {
		return b, nil
	}
	b, err := base64.StdEncoding.DecodeString(c.text(f))
	if err != nil {
		return nil, c.wrong(f, fmt.Errorf("not base64: %w", err))
	}
	return b, nil
}

// compactJSON returns a value as JSON. A cell must be JSON itself.
func compactJSON(v Value) ([]byte, error) {
	if v.Kind == String {
		return v.json(), nil
	}
	b := []byte(v.Text)
	if err := jsonline.Check(b); err != nil {
		return nil, fmt.Errorf("%#.40q is %w", v.Text, err)
	}
	return jsonline.Compact(nil, b), nil
}

// data sets the event's data and content type.
func (c *conversion) data() (err error) {
	d, v := &c.event.Draft, c.get(fieldData)
	d.ContentType = cmp.Or(c.options.ContentType, c.text(fieldContentType))
	isBinary := c.get(fieldBinaryData).Kind != Null
	switch {
	case d.ContentType != "" || c.is(firnRead):
	case isBinary, isFalse(c.text(fieldIsJSON)):
		d.ContentType = binaryType
	case c.is(axon) && strings.HasPrefix(v.Text, "<"):
		d.ContentType = "application/xml"
	}
	switch {
	case isBinary:
		d.Data, err = c.binary(fieldBinaryData)
	case v.Kind == Null, v.Kind == Quoted && cloudevents.IsJSON(d.ContentType):
	case d.ContentType == binaryType && v.Kind == JSON && (v.member("0").Kind != Null || v.member("type").Text == "Buffer"):
		return c.wrong(fieldData, needs("", "this is how JavaScript prints bytes; write them in base64, as data_base64"))
	case !cloudevents.IsJSON(d.ContentType):
		d.Data = []byte(v.Text)
	default:
		if d.Data, err = compactJSON(v); err != nil && !isStructured(v.Text) {
			err = needs("", "%v; if the data is not meant to be JSON, set --content-type, such as text/plain", err)
		}
		if err != nil {
			return c.wrong(fieldData, err)
		}
	}
	return err
}

func isFalse(text string) bool { return text == "f" || text == "0" || strings.EqualFold(text, "false") }
