package tabular

import (
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// CSV writes the answer to a query with a header, as in RFC 4180 but with plain line feeds. NULL
// is an empty field and empty text is "", a difference that encoding/csv cannot write.
// Text that a spreadsheet would run as a formula gets ' in front.
func CSV(w io.Writer, r *firn.SQLResult) error { return writeCSV(w, r, spreadsheetText) }

// RawCSV is like [CSV], but changes no value.
func RawCSV(w io.Writer, r *firn.SQLResult) error { return writeCSV(w, r, Text) }

func writeCSV(w io.Writer, r *firn.SQLResult, text func(any) string) error {
	header := make([]any, len(r.Columns))
	for i, name := range DistinctNames(r.Columns) {
		header[i] = name
	}
	for _, row := range append([][]any{header}, r.Rows...) {
		fields := make([]string, len(row))
		for i, value := range row {
			if value != nil {
				fields[i] = csvField(text(value))
			}
		}
		line := strings.Join(fields, ",")
		if line == "" {
			line = `""` // readers skip an empty line
		}
		if _, err := io.WriteString(w, line+"\n"); err != nil {
			return err
		}
	}
	return nil
}

func spreadsheetText(value any) string {
	text := Text(value)
	if isFormula(strings.TrimLeftFunc(text, func(r rune) bool { return isSkipped(r) || unicode.IsSpace(r) })) {
		return "'" + text
	}
	return text
}

func csvField(text string) string {
	// Spreadsheets may also split at semicolons and tabs.
	if text == "" || strings.ContainsAny(text, "\",;\t\r\n") || text != strings.TrimSpace(text) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}

// harmless matches what begins like a formula, but is a number, a position or a dash.
var harmless = regexp.MustCompile(`^[-+@]([0-9.]+([eE][-+]?[0-9]+)?)?$`)

// isFormula reports whether a spreadsheet may evaluate a text. Those for Chinese and Japanese also take
// full-width signs.
func isFormula(s string) bool {
	bare := strings.TrimFunc(s, isSkipped)
	first, _ := utf8.DecodeRuneInString(bare)
	return strings.ContainsRune("=+-@＝＋－＠", first) && !harmless.MatchString(bare)
}

// isSkipped reports whether a spreadsheet may take a character off first: quotes, and what cannot be seen.
func isSkipped(r rune) bool {
	return r == '"' || r == ' ' || r >= utf8.RuneSelf && unicode.In(r, unicode.Cf, unicode.Z, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}
