package console

import (
	"encoding/json"
	"strings"
	"unicode/utf16"
)

// marks are the places in a text at which an error points. A wrong place is worse than none, so
// an error whose place is in doubt has no mark.
type marks struct {
	text string
	All  []errorMark
}

type errorMark struct {
	// From and To count UTF-16 code units, as browsers do.
	From    int    `json:"from"`
	To      int    `json:"to"`
	Message string `json:"message"`

	// The line, for the notice above or below the editor.
	Line                  int    `json:"-"`
	Before, Marked, After string `json:"-"`
}

// add marks the bytes from one offset to another, which are in one line.
func (m *marks) add(from, to int, message string) {
	units := func(s string) int { return len(utf16.Encode([]rune(s))) }
	before, marked := m.text[:from], m.text[from:to]
	after, _, _ := strings.Cut(m.text[to:], "\n")
	m.All = append(m.All, errorMark{
		From: units(before), To: units(before) + units(marked), Message: message,
		Line: strings.Count(before, "\n") + 1, Before: before[strings.LastIndexByte(before, '\n')+1:], Marked: marked, After: after,
	})
}

// line returns a line, counted from 1, and its offset.
func (m *marks) line(number int) (line string, offset int, ok bool) {
	for i, line := range strings.Split(m.text, "\n") {
		if i+1 == number {
			return line, offset, true
		}
		offset += len(line) + 1
	}
	return "", 0, false
}

// JSON has the text too, because the editor may hold another one by the time the marks arrive.
func (m marks) JSON() (string, error) {
	if len(m.All) == 0 {
		return "", nil
	}
	encoded, err := json.Marshal(map[string]any{"text": m.text, "marks": m.All})
	return string(encoded), err
}
