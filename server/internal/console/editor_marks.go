package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/strictyaml"
)

var (
	faultInLine = regexp.MustCompile(`(?m)^(?:the definition is not YAML: )?line (\d+):? .*`)
	syntaxError = regexp.MustCompile(`^yaml: (line \d+: )?(.*)`)
)

// definitionMarks also returns the problem, whose line it may have corrected.
func definitionMarks(problem error, source, kind string) (marks, error) {
	m := marks{text: source}
	// YAML ends lines at more characters than the editor does.
	if !isAny(problem, firn.ErrInvalid, firn.ErrProgram) || !utf8.ValidString(source) || strings.ContainsAny(source, "\r\u0085\u2028\u2029") {
		return m, problem
	}
	if kind == "schemas" {
		m.addJSONError()
		return m, problem
	}
	message := problem.Error()
	if syntax := syntaxError.FindStringSubmatch(yamlError(source)); syntax != nil {
		if said := syntax[1] + syntax[2]; strings.Contains(message, said) {
			line := brokenLine(source)
			if line == 0 {
				return m, problem
			}
			corrected := fmt.Sprintf("line %d: %s", line, syntax[2])
			m.addLine(line, corrected)
			return m, firn.Errorf(firn.ErrInvalid, "%s", strings.Replace(message, said, corrected, 1))
		}
	}
	for _, fault := range faultInLine.FindAllStringSubmatch(message, -1) {
		// An error of the library in a second document has no reliable line either.
		if !strings.Contains(fault[0], "not YAML: line "+fault[1]+":") {
			line, _ := strconv.Atoi(fault[1]) // too large a number is no line
			m.addLine(line, fault[0])
		}
	}
	return m, problem
}

func yamlError(source string) string {
	if err := yaml.Unmarshal(strictyaml.Normalize([]byte(source)), new(yaml.Node)); err != nil {
		return err.Error()
	}
	return ""
}

// brokenLine returns the line before which a text is YAML, and with which it has the error of the
// whole text; 0 if there is none. The library often names the line before the enclosing block.
func brokenLine(source string) int {
	lines, whole := strings.SplitAfter(source, "\n"), yamlError(source)
	errorUpTo := func(line int) string { return yamlError(strings.Join(lines[:line], "")) }
	line := sort.Search(len(lines), func(n int) bool { return errorUpTo(n) == whole })
	if errorUpTo(line-1) != "" {
		return 0
	}
	return line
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
