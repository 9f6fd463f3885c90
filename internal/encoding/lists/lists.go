// Package lists parses lists as people type them in flags, in the environment and
// in the query of a URL.
package lists

import (
	"encoding/csv"
	"slices"
	"strings"
)

// Split returns the values of a list. They are separated by commas, line breaks or
// both, and spaces before a value do not count. A value that has a comma, or begins
// with a space, is in double quotes. A text without commas and line breaks is one
// value as it is.
func Split(text string) []string {
	in := csv.NewReader(strings.NewReader(text))
	in.FieldsPerRecord, in.LazyQuotes = -1, true
	in.TrimLeadingSpace = strings.ContainsAny(text, ",\n")
	lines, err := in.ReadAll()
	if err != nil {
		return strings.Split(text, ",")
	}
	for i, line := range lines {
		if last := len(line) - 1; i < len(lines)-1 && line[last] == "" {
			lines[i] = line[:last] // the comma at its end
		}
	}
	return slices.Concat(lines...)
}

// Quote returns a text that [Split] takes as one value.
func Quote(value string) string { return `"` + strings.ReplaceAll(value, `"`, `""`) + `"` }
