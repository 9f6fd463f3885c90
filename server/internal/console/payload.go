package console

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"strings"
	"unicode/utf8"
)

// How much of a payload a page shows.
const (
	textBytesMax    = 20 << 10
	excerptBytesMax = 2 << 10
	binaryBytesMax  = 512
	indentMax       = 16 // levels; deeper ones would make the page grow with the square of the data
)

// payload is data or metadata, prepared for reading.
type payload struct {
	Tokens      []token
	Size, Shown uint64 // in bytes
	Text        string // to copy; "" if it is binary or shown in part
}

// token is a piece of text, and the CSS class that colours it.
type token struct{ Class, Text string }

func newPayload(data []byte) payload { return payloadUpTo(data, textBytesMax) }

// newExcerpt is for a row in a list of events.
func newExcerpt(data []byte) payload { return payloadUpTo(data, excerptBytesMax) }

func payloadUpTo(data []byte, textBytes int) payload {
	if isBinary(data) {
		shown := data[:min(len(data), binaryBytesMax)]
		return payload{Tokens: []token{{Text: hex.Dump(shown)}}, Size: uint64(len(data)), Shown: uint64(len(shown))}
	}
	shown := string(prefix(data, textBytes))
	p := payload{Tokens: textTokens(data, shown), Size: uint64(len(data)), Shown: uint64(len(shown))}
	if p.Shown == p.Size {
		p.Text = shown
	}
	return p
}

// textTokens lays out shown, which is the beginning of whole.
func textTokens(whole []byte, shown string) []token {
	if json.Valid(whole) {
		return indentJSON(shown)
	}
	return []token{{Text: shown}}
}

func isBinary(data []byte) bool {
	return !utf8.Valid(data) || bytes.ContainsFunc(data, func(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' })
}

var jsonToken = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?|\{\}|\[\]|[][{},:]|[^][{},:"\s]+`)

// indentJSON lays out the beginning of a JSON text. It decodes nothing, so
// numbers, escapes and the order of members stay as they are stored.
func indentJSON(text string) (tokens []token) {
	depth := 0
	newline := func() string { return "\n" + strings.Repeat("  ", min(depth, indentMax)) }
	for _, piece := range jsonToken.FindAllString(text, -1) {
		t := token{Text: piece}
		switch piece {
		case "{", "[":
			depth++
			t.Text += newline()
		case "}", "]":
			depth--
			t.Text = newline() + piece
		case ",":
			t.Text += newline()
		case ":":
			tokens[len(tokens)-1].Class = "key"
			t.Text += " "
		default:
			t.Class = "literal"
			if piece[0] == '"' {
				t.Class = "string"
			}
		}
		tokens = append(tokens, t)
	}
	return tokens
}
