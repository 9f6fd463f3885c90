package jq

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Decode reads one JSON value for a program. Numbers stay as they are written.
// The error is an ErrInvalid where it is not JSON in UTF-8, and an ErrTooLarge
// where it is larger or deeper than a program may look at.
func Decode(text []byte) (any, error) {
	parsed, err := rawjson.Parse(text, len(text))
	if err != nil { // not JSON, or deeper than rawjson reads
		return decodeSlowly(text)
	}
	v := build(parsed.Bytes(), whole)
	if surelyFits(text) {
		return v, nil
	}
	return v, Check(v)
}

// SmallBytes is a size of JSON text that has too few parts and too little text to meet a limit.
const SmallBytes = ValueParts / 2

// surelyFits reports whether Check would pass a text that rawjson accepts. Its depth passes,
// because rawjson.DepthMax < walkDepth.
func surelyFits(text []byte) bool {
	switch {
	case len(text) <= NumberBytes:
		return true
	case len(text) > SmallBytes:
		return false
	}
	run := 0 // of bytes that could be one number
	for _, c := range text {
		if run++; !inNumber[c] {
			run = 0
		} else if run > NumberBytes {
			return false
		}
	}
	return true
}

var inNumber = func() (is [256]bool) {
	for _, c := range "0123456789+-.eE" {
		is[c] = true
	}
	return is
}()

func decodeSlowly(text []byte) (any, error) {
	if !utf8.Valid(text) {
		return nil, firn.Errorf(firn.ErrInvalid, "the text is not UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var v any
	err := d.Decode(&v)
	if err == nil {
		if _, more := d.Token(); !errors.Is(more, io.EOF) {
			err = errors.New("there is more behind the value")
		}
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the text is not JSON: %v", err)
	}
	return v, Check(v)
}

// builder makes values of JSON that is valid and compact, several times as fast as
// encoding/json. It copies all strings, so that a state does not keep a whole event alive.
type builder struct {
	text []byte
	at   int
}

func build(text []byte, reach *Reach) any {
	b := builder{text: text}
	return b.value(reach)
}

func (b *builder) value(reach *Reach) any {
	start := b.at
	switch b.text[start] {
	case '{':
		return b.object(reach)
	case '[':
		list := []any{}
		for b.at++; b.more(']'); {
			list = append(list, b.value(whole))
		}
		return list
	}
	b.at = rawjson.ValueEnd(b.text, start)
	switch b.text[start] {
	case '"':
		return string(unquoted(b.text[start:b.at]))
	case 't':
		return true
	case 'f':
		return false
	case 'n':
		return nil
	}
	return json.Number(b.text[start:b.at])
}

func (b *builder) object(reach *Reach) map[string]any {
	object := map[string]any{}
	for b.at++; b.more('}'); {
		end := rawjson.ValueEnd(b.text, b.at)
		name := unquoted(b.text[b.at:end])
		b.at = end + len(":")
		if within := reach.Member(string(name)); within != nil {
			object[string(name)] = b.value(within)
		} else {
			b.at = rawjson.ValueEnd(b.text, b.at)
		}
	}
	return object
}

// more passes over a comma or the closing bracket, and reports whether a part follows.
func (b *builder) more(closing byte) bool {
	c := b.text[b.at]
	if c == ',' || c == closing {
		b.at++
	}
	return c != closing
}

func unquoted(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return quoted[1 : len(quoted)-1]
	}
	var s string
	_ = json.Unmarshal(quoted, &s) // it is valid
	return []byte(s)
}
