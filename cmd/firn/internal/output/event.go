package output

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// EventColumns are the columns of a list of events.
var EventColumns = []string{"position", "stream", "revision", "time", "type", "data"}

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
	if p.Format == "table" && len(e.Tags) > 0 { // scripts rely on the columns of text
		data = strings.TrimSpace("[" + escape.Invisible(strings.Join(e.Tags, ", ")) + "] " + data)
	}
	if p.Format == "table" && e.Erased {
		data = strings.TrimSpace("(erased) " + data)
	}
	return p.Cells(EventColumns, []string{
		fmt.Sprint(e.Position), e.Stream, fmt.Sprint(e.Revision), jsonline.FormatTime(e.Time), e.Type, data,
	})
}

// printable reports whether bytes can go to a terminal as they are.
func printable(b []byte) bool {
	return !strings.ContainsFunc(string(b), func(r rune) bool {
		return r < ' ' || r == 0x7f || r == '\uFFFD' || r >= 0x80 && r < 0xa0
	})
}
