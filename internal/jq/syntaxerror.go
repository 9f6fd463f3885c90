package jq

import (
	"strings"
	"unicode/utf8"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// syntaxError is an ErrInvalid that knows where the expression goes wrong.
type syntaxError struct {
	error
	line int
}

func (e syntaxError) Unwrap() error { return e.error }

// Line returns the line of the expression that has the fault. The first is 1.
func (e syntaxError) Line() int { return e.line }

// How many characters a syntax error quotes.
const (
	excerptBeforeMax = 60
	excerptAfterMax  = 30
	landmarkMax      = 20 // of what precedes the fault, where a column is hard to count
)

func newSyntaxError(text string, e *gojq.ParseError) error {
	at, problem := locate(text, e)
	before, after := text[:at], text[at:]
	line := 1 + strings.Count(before, "\n")
	column := 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])

	all := []rune(onOneLine(text))
	split := min(utf8.RuneCountInString(onOneLine(before)), len(all))
	lead, rest := all[:split], all[split:]
	excerpt := keepEnd(lead, excerptBeforeMax) + keepStart(rest, excerptAfterMax)
	landmark := ""
	if isFarIn := line > 1 || column > landmarkMax; isFarIn && len(lead) > 0 && strings.TrimSpace(after) != "" {
		landmark = ", after `" + keepEnd(lead, landmarkMax) + "`"
	}
	return syntaxError{firn.Errorf(firn.ErrInvalid, "the jq expression `%s`: %s at line %d, column %d of the expression%s", excerpt, problem, line, column, landmark), line}
}

// locate returns the offset at which the faulty token starts, and what is wrong. gojq reports where
// it has stopped reading, and for the start or end of an interpolated string names an earlier token.
func locate(text string, e *gojq.ParseError) (at int, problem string) {
	read := text[:min(e.Offset, len(text))]
	problem = keepStart([]rune(e.Error()), excerptBeforeMax)
	switch {
	case e.Token == "" && read == text && !isUnterminated(e):
		return len(strings.TrimRight(text, " \t\r\n")), problem
	case e.Token == "" && read == text:
		return lastQuote(text), problem
	case e.Token != "" && strings.HasSuffix(read, e.Token):
		return len(read) - len(e.Token), problem
	}
	at = max(len(read)-1, 0)
	for at > 0 && !utf8.RuneStart(text[at]) {
		at--
	}
	character, _ := utf8.DecodeRuneInString(text[at:])
	return at, "unexpected token " + string(Encode(string(character)))
}

// isUnterminated reports whether the expression ends inside a string. gojq does not export the kind
// of its error, so this compares it with a known one.
func isUnterminated(e *gojq.ParseError) bool {
	_, open := gojq.Parse(`"`)
	return e.Error() == open.Error()
}

// lastQuote returns the offset of the last double quote that is not escaped.
func lastQuote(text string) (at int) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			at = i
		}
	}
	return at
}

func keepStart(text []rune, most int) string {
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}

func keepEnd(text []rune, most int) string {
	if len(text) > most {
		return "…" + string(text[len(text)-most:])
	}
	return string(text)
}
