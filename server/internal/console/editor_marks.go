package console

import (
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

var faultInLine = regexp.MustCompile(`(?m)^(?:the definition is not YAML: )?line (\d+):? .*`)

// definitionMarks marks the lines that a problem names.
func definitionMarks(problem error, source, kind string) marks {
	m := marks{text: source}
	// YAML ends lines at more characters than the editor does.
	if !isAny(problem, firn.ErrInvalid, firn.ErrProgram) || !utf8.ValidString(source) || strings.ContainsAny(source, "\r\u0085\u2028\u2029") {
		return m
	}
	if kind == "schemas" {
		m.addJSONError()
		return m
	}
	for _, fault := range faultInLine.FindAllStringSubmatch(problem.Error(), -1) {
		line, _ := strconv.Atoi(fault[1]) // too large a number is no line
		message, isSyntax := strings.CutPrefix(fault[0], "the definition is not YAML: line "+fault[1]+":")
		switch {
		case !isSyntax:
			m.addLine(line, fault[0])
		case line == strictyaml.BrokenLine([]byte(source)): // else it is the library's guess
			m.addLine(line, "line "+fault[1]+":"+message)
		}
	}
	return m
}

// addLine marks a line without its indentation.
func (m *marks) addLine(number int, message string) {
	if line, offset, ok := m.line(number); ok {
		m.add(offset+len(line)-len(strings.TrimLeft(line, " ")), offset+len(line), message)
	}
}

// addJSONError marks the character at which the text stops being JSON, if it does.
func (m *marks) addJSONError() {
	// With a space after it, a text that ends too early has its error beyond its last character.
	var syntax *json.SyntaxError
	if !errors.As(json.Unmarshal([]byte(m.text+" "), new(json.RawMessage)), &syntax) {
		return
	}
	from := min(max(int(syntax.Offset)-1, 0), len(m.text))
	character, size := utf8.DecodeRuneInString(m.text[from:])
	if character == '\n' {
		size = 0
	}
	m.add(from, from+size, syntax.Error())
}
