package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/server"
)

// printErasureRecord prints a line for the file of --erasures. It is ASCII, because a shell that
// assumes another code page would change the names, and the restore would erase nobody.
func printErasureRecord(p *output.Printer, e *firn.Erasure) error {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(struct {
		*firn.Erasure
		Incomplete bool `json:"incomplete,omitempty"`
	}{e, e.Incomplete()}); err != nil {
		return err
	}
	var line []byte
	for _, unit := range utf16.Encode([]rune(strings.TrimSpace(text.String()))) {
		if unit < utf8.RuneSelf {
			line = append(line, byte(unit))
		} else {
			line = fmt.Appendf(line, `\u%04x`, unit)
		}
	}
	return p.Line(line)
}

// givenErasures reads the files of --erasures, and sets o.erasureCounts.
func (o *restoreOptions) givenErasures(s *session) (all []firn.Erasure, err error) {
	for _, path := range o.erasureFiles {
		var text []byte
		if path == "-" {
			text, err = io.ReadAll(textfile.NewReader(s.in))
		} else {
			text, err = textfile.Read(path)
		}
		if err != nil {
			return nil, usage("--erasures: %v", err)
		}
		more, err := parseErasures(text)
		if err != nil {
			return nil, usage("--erasures: %s: %v; use the output of firn erase list -o json", textfile.ShownPath(path), err)
		}
		all = append(all, more...)
		o.erasureCounts += fmt.Sprintf(", and %d from %s", len(more), textfile.ShownPath(path))
	}
	return all, nil
}

// parseErasures parses a series of JSON values. Each is an erasure, an array of them, or an answer
// of GET /v1/erasures.
func parseErasures(text []byte) (all []firn.Erasure, _ error) {
	if bytes.IndexByte(text, 0) >= 0 || !utf8.Valid(text) { // JSON's decoder would change the names
		return nil, errors.New("it is neither UTF-8, nor UTF-16 with a byte-order mark")
	}
	var page erasurePage
	for rest := text; ; {
		if rest = bytes.TrimLeft(rest, " \t\r\n\uFEFF\x1a"); len(rest) == 0 { // joined files have several marks
			break
		}
		decoder := json.NewDecoder(bytes.NewReader(rest))
		var value json.RawMessage
		err := decoder.Decode(&value)
		if rest[0] != '{' && rest[0] != '[' {
			first, _, _ := bytes.Cut(rest, []byte("\n"))
			err = fmt.Errorf("%.60q is not a JSON object", bytes.TrimSpace(first))
		} else if errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("the input ends in the middle of this value")
		}
		if err == nil {
			page, err = parseErasurePage(value)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", 1+bytes.Count(text[:len(text)-len(rest)], []byte("\n")), err)
		}
		all, rest = append(all, page.Erasures...), rest[decoder.InputOffset():]
	}
	if page.More {
		return nil, fmt.Errorf("it ends with a page that is not the last; the next one is after %.60q", page.Next)
	}
	return all, nil
}

type erasurePage struct {
	Erasures []firn.Erasure
	Next     string
	More     bool
}

func parseErasurePage(value []byte) (page erasurePage, err error) {
	if value[0] == '[' {
		err = json.Unmarshal(value, &page.Erasures)
	} else if err = json.Unmarshal(value, &page); err == nil && page.Erasures == nil {
		page.Erasures = make([]firn.Erasure, 1)
		err = json.Unmarshal(value, &page.Erasures[0])
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return page, fmt.Errorf("an erasure cannot have a JSON %s in %q", wrong.Value, wrong.Field)
	}
	for i := 0; err == nil && i < len(page.Erasures); i++ {
		page.Erasures[i].Rules = withYAMLEscapes(page.Erasures[i].Rules)
		err = server.CheckErasure(&page.Erasures[i])
	}
	return page, err
}

// jsonOnlyEscape also matches an escaped backslash, so that what follows one is left alone.
var jsonOnlyEscape = regexp.MustCompile(`(?i)\\\\|\\/|\\ud[89ab]..\\ud[c-f]..`)

// withYAMLEscapes decodes escaped slashes and surrogate pairs, which the YAML parser of rules refuses.
func withYAMLEscapes(rules []byte) []byte {
	return jsonOnlyEscape.ReplaceAllFunc(rules, func(escape []byte) []byte {
		var char string
		if err := json.Unmarshal([]byte(`"`+string(escape)+`"`), &char); err != nil || char == `\` {
			return escape
		}
		return []byte(char)
	})
}
