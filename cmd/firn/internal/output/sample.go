package output

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/upcaster"
)

func Samples(samples []upcaster.Sample) Field {
	objects := make([][]byte, len(samples))
	for i := range samples {
		objects[i] = ObjectLine([]Field{JSON("before", EventObject(&samples[i].Before)), JSON("after", EventObject(&samples[i].After))})
	}
	return Value("samples", fmt.Sprint(len(samples)), jsonline.List(objects))
}

func EventObject(e *firn.Event) []byte {
	return jsonapi.EventIn(nil, e)
}

// leftColumnMax is how wide the older side of a sample may be where the width
// of the terminal is not known.
const leftColumnMax = 60

// Sample prints an event before and after, side by side.
func (p *Printer) Sample(s *upcaster.Sample) {
	fmt.Fprintf(p.W, "\n%s/%d @%d\n", s.Before.Stream, s.Before.Revision, s.Before.Position)
	left, right := sampleLines(&s.Before), sampleLines(&s.After)
	width := 0
	for _, line := range left {
		width = max(width, p.measure(line))
	}
	most := leftColumnMax
	if p.Width > 0 {
		most = max(8, (p.Width-3)/2)
	}
	if !p.Wide {
		width = min(width, most)
	}
	for i := range max(len(left), len(right)) {
		var l, r string
		if i < len(left) {
			l = p.cutSide(left[i], width)
		}
		if i < len(right) {
			r = right[i]
		}
		if p.Width > 0 {
			r = p.cutSide(r, most)
		}
		pad := strings.Repeat(" ", width-p.measure(l))
		fmt.Fprintln(p.W, strings.TrimRight(l+pad+" │ "+r, " "))
	}
}

// sampleLines are an event's type, version, tags and data.
func sampleLines(e *firn.Event) []string {
	lines := []string{fmt.Sprintf("%s %d", e.Type, max(e.Schema, 1))}
	for _, tag := range e.Tags {
		lines = append(lines, "tag "+tag)
	}
	var text bytes.Buffer
	switch {
	case json.Indent(&text, e.Data, "", "  ") == nil:
		return append(lines, strings.Split(text.String(), "\n")...)
	case printable(e.Data):
		return append(lines, escape.Cell(string(e.Data)))
	}
	return append(lines, fmt.Sprintf("(%d bytes of %s)", len(e.Data), e.ContentType))
}

// cutSide shortens a line to a width.
func (p *Printer) cutSide(line string, width int) string {
	if p.Extended() {
		return p.cut(line, width)
	}
	if utf8.RuneCountInString(line) <= width {
		return line
	}
	return string([]rune(line)[:width-1]) + "…"
}
