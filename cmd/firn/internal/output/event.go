package output

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Event prints one event of a list.
func (p *Printer) Event(e *firn.Event) error {
	if p.Format == "json" {
		return p.Line(EventObject(e))
	}
	data := fmt.Sprintf("(%d bytes of %s)", len(e.Data), e.ContentType)
	if len(e.Data) == 0 {
		data = ""
	} else if cloudevents.IsJSON(e.ContentType) && jsonline.Valid(e.Data) {
		data = string(jsonline.Compact(nil, e.Data))
	} else if printable(e.Data) {
		data = string(e.Data)
	}
	if p.Fits() && len(e.Tags) > 0 { // the data comes first, so that the tags are cut before it
		data = strings.TrimSpace(data + " [" + escape.Invisible(strings.Join(e.Tags, ", ")) + "]")
	} else if p.Format == "table" && len(e.Tags) > 0 { // scripts rely on the columns of text
		data = strings.TrimSpace("[" + escape.Invisible(strings.Join(e.Tags, ", ")) + "] " + data)
	}
	if p.Format == "table" && e.Erased {
		data = strings.TrimSpace("(erased) " + data)
	}
	when := Field{name: "time", Text: jsonline.FormatTime(e.Time), time: e.Time}
	return p.Row(Number("position", e.Position), Value("stream", e.Stream, nil), Number("revision", e.Revision), when, Value("type", e.Type, nil), Value("data", data, nil))
}

// Mark prints a mark among the events of a table or of text, with a note in the place of the data.
func (p *Printer) Mark(m *firn.Mark, note string) error {
	when := Value("time", "", nil)
	if !m.Time.IsZero() {
		when = Time("time", m.Time)
	}
	fields := []Field{Number("position", m.At), Value("stream", m.Stream, nil), Value("revision", "", nil), when, Value("type", "("+m.Kind.String()+")", nil), Value("data", note, nil)}
	if !p.Fits() {
		return p.Row(fields...)
	}
	if p.layout == StreamEvents {
		p.layout.keep += " position" // a mark has no revision
	}
	return p.fitRow(fields, true)
}

// printable reports whether bytes can go to a terminal as they are.
func printable(b []byte) bool {
	return !strings.ContainsFunc(string(b), func(r rune) bool {
		return r < ' ' || r == 0x7f || r == '\uFFFD' || r >= 0x80 && r < 0xa0
	})
}
