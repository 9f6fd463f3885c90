package rawjson

import (
	"bytes"
	"encoding/json"
	"testing"
	"unicode/utf8"
)

// Strings are read eight bytes at a time.
func TestEachByteAtEachPlaceOfAString(t *testing.T) {
	for at := 1; at <= 20; at++ {
		for c := range 256 {
			text := []byte(`"nnnnnnnnnnnnnnnnnnnn"`)
			text[at] = byte(c)
			_, err := Parse(text, len(text))
			if valid := json.Valid(text) && utf8.Valid(text); valid != (err == nil) {
				t.Fatalf("%q: %v", text, err)
			}
			if err == nil && ValueEnd(bytes.Repeat(text, 2), 0) != len(text) {
				t.Fatalf("%q ends in the wrong place", text)
			}
		}
	}
}
