package file

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// recordSeparator begins each value of a JSON text sequence (RFC 7464).
const recordSeparator = 0x1e

// jsonValues is objects one after the other or in arrays, on any number of lines. After a
// syntax error it is not known where the next event begins, so that is a fault of the file.
var jsonValues = format{"JSON", splitJSON}

// jsonScanner finds objects in a text. Unlike a json.Decoder it knows line and column, and
// limits their size.
type jsonScanner struct {
	in *bufio.Reader
	position
	object []byte
}

// position is where the last byte that was read is.
type position struct{ line, column int }

func (p *position) advance(b byte) {
	if b == '\n' {
		p.line, p.column = p.line+1, 0
	} else if utf8.RuneStart(b) {
		p.column++
	}
}

func splitJSON(text io.Reader, do func(*record) error) error {
	s := jsonScanner{in: bufio.NewReaderSize(text, bufferBytes), position: position{line: 1}}
	inArray, number := false, 0
	for {
		r, _, err := s.in.ReadRune()
		switch {
		case err == io.EOF && inArray:
			return faultAt(s.line, s.column, "the JSON array has no closing ]; the file is probably truncated")
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		}
		s.advance(byte(min(r, utf8.RuneSelf-1)))
		switch {
		case r == '[' && !inArray, r == ']' && inArray:
			inArray = !inArray
		case r == '{':
			start := s.position
			if err := s.readObject(); err != nil {
				return err
			}
			events, isFeed := feedEntries(s.object)
			if !isFeed {
				events = []json.RawMessage{s.object}
			}
			for _, event := range events {
				number++
				if err := do(&record{number: number, line: start.line, column: start.column, text: event}); err != nil {
					return err
				}
			}
		case !strings.ContainsRune(" \t\r\n,\x1e\uFEFF", r):
			return faultAt(s.line, s.column, "unexpected %q in JSON; expected the start of an event ({…})", r)
		}
	}
}

// readObject reads an object whose opening brace was read.
func (s *jsonScanner) readObject() error {
	start := s.position
	s.object = append(s.object[:0], '{')
	depth, quoted, escaped := 1, false, false
	for depth > 0 && len(s.object) <= recordBytesMax {
		b, err := s.in.ReadByte()
		if err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		s.advance(b)
		switch s.object = append(s.object, b); {
		case escaped:
			escaped = false
		case b == '"':
			quoted = !quoted
		case quoted:
			escaped = b == '\\'
		case b == '{':
			depth++
		case b == '}':
			depth--
		}
	}
	if json.Valid(s.object) {
		return nil
	}
	syntax, _ := errors.AsType[*json.SyntaxError](json.Unmarshal(s.object, new(json.RawMessage)))
	switch {
	case depth == 0 || int(syntax.Offset) < len(s.object):
		for _, b := range s.object[1:syntax.Offset] {
			start.advance(b)
		}
		return faultAt(start.line, start.column, "not JSON: %v", syntax)
	case len(s.object) > recordBytesMax:
		return faultAt(start.line, start.column, "this JSON object exceeds %d MiB; if it holds the events in a field, try: jq .FIELD FILE | firn import -", recordBytesMax>>20)
	}
	return faultAt(start.line, start.column, "this JSON object is not closed; the file is probably truncated")
}

// feedEntries returns the events of a page of KurrentDB's HTTP API, oldest first.
func feedEntries(object []byte) (entries []json.RawMessage, isFeed bool) {
	var feed struct {
		Entries []json.RawMessage
		Type    json.RawMessage // which an event has, and a page does not
	}
	if !bytes.Contains(object, []byte(`"entries"`)) || json.Unmarshal(object, &feed) != nil ||
		feed.Type != nil || len(feed.Entries) == 0 || !bytes.Contains(feed.Entries[0], []byte(`"eventNumber"`)) {
		return nil, false
	}
	slices.Reverse(feed.Entries)
	return feed.Entries, true
}
