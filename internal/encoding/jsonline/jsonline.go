// Package jsonline writes JSON objects on one line, with their members in the
// given order, and reads them in the same way.
//
// encoding/json is not enough: it escapes <, > and &, sorts the members of
// maps, and cannot insert bytes that are already JSON without checking their
// numbers.
package jsonline

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Object is one object under construction. The zero Object is empty.
type Object struct{ b []byte }

// In returns an empty object that is built in the memory of buf.
func In(buf []byte) Object { return Object{buf[:0]} }

// Bytes closes the object and returns it, without a line end.
func (o *Object) Bytes() []byte {
	if len(o.b) == 0 {
		return []byte("{}")
	}
	return append(o.b, '}')
}

func (o *Object) name(name string) {
	separator := byte(',')
	if len(o.b) == 0 {
		separator = '{'
	}
	o.b = append(AppendString(append(o.b, separator), name), ':')
}

// String adds a string.
func (o *Object) String(name, value string) {
	o.name(name)
	o.b = AppendString(o.b, value)
}

// Strings adds a list of strings.
func (o *Object) Strings(name string, values []string) {
	o.name(name)
	o.b = append(o.b, '[')
	for i, v := range values {
		if i > 0 {
			o.b = append(o.b, ',')
		}
		o.b = AppendString(o.b, v)
	}
	o.b = append(o.b, ']')
}

// Uint adds a number.
func (o *Object) Uint(name string, value uint64) {
	o.name(name)
	o.b = strconv.AppendUint(o.b, value, 10)
}

// Bool adds true or false.
func (o *Object) Bool(name string, value bool) {
	o.name(name)
	o.b = strconv.AppendBool(o.b, value)
}

// Time adds a time as [FormatTime] writes it, or null for the zero time.
func (o *Object) Time(name string, value time.Time) {
	if value.IsZero() {
		o.Null(name)
		return
	}
	o.name(name)
	o.b = append(appendTime(append(o.b, '"'), value), '"')
}

func appendTime(dst []byte, t time.Time) []byte {
	// Package time writes RFC 3339 much faster than other layouts.
	dst = t.UTC().AppendFormat(dst, time.RFC3339)
	zone := len(dst) - 1
	dst = append(strconv.AppendInt(dst[:zone], int64(1e6+t.Nanosecond()/1e3), 10), 'Z')
	dst[zone] = '.' // in place of the 1 that kept the leading zeros
	return dst
}

// UUID adds 16 bytes in the canonical form of a UUID, without making a string of them first.
func (o *Object) UUID(name string, id [16]byte) {
	o.name(name)
	b := append(o.b, '"')
	for _, part := range [...][]byte{id[:4], id[4:6], id[6:8], id[8:10], id[10:]} {
		b = append(hex.AppendEncode(b, part), '-')
	}
	o.b = append(b[:len(b)-1], '"')
}

// Null adds null.
func (o *Object) Null(name string) {
	o.name(name)
	o.b = append(o.b, "null"...)
}

// Base64 adds bytes in base64.
func (o *Object) Base64(name string, value []byte) {
	o.name(name)
	o.b = append(o.b, '"')
	o.b = base64.StdEncoding.AppendEncode(o.b, value)
	o.b = append(o.b, '"')
}

// JSON adds a value that is JSON already, see [Valid]. Space between its parts
// is left out; numbers and strings stay as they were written.
func (o *Object) JSON(name string, value []byte) {
	o.name(name)
	o.b = Compact(o.b, value)
}

// List returns the list of values that are JSON already.
func List(values [][]byte) []byte {
	return append(append([]byte{'['}, bytes.Join(values, []byte{','})...), ']')
}

// Valid reports whether b is one JSON value in UTF-8, as RFC 8259 wants it.
func Valid(b []byte) bool { return utf8.Valid(b) && (isCompact(b) || json.Valid(b)) }

// Compact appends a valid JSON value without the space between its parts.
func Compact(dst, value []byte) []byte {
	if isCompact(value) {
		return append(dst, value...)
	}
	buf := bytes.NewBuffer(dst)
	if err := json.Compact(buf, value); err != nil {
		panic("jsonline: a value that is not JSON: " + err.Error()) // callers ask Valid first
	}
	return buf.Bytes()
}

// TryJSON is like JSON if the value is [Valid]. Otherwise it adds nothing and returns false.
func (o *Object) TryJSON(name string, value []byte) bool {
	switch {
	case isCompact(value) && utf8.Valid(value):
		o.name(name)
		o.b = append(o.b, value...)
	case Valid(value):
		o.JSON(name, value)
	default:
		return false
	}
	return true
}

// FormatTime writes a time in UTC with its microseconds, so that times sort as
// text does.
func FormatTime(t time.Time) string { return string(appendTime(make([]byte, 0, 32), t)) }

// plain says which bytes need no closer look in a string.
var plain = func() (is [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		is[c] = c != '"' && c != '\\'
	}
	return is
}()

// AppendString appends s as a JSON string. Only what JSON demands is escaped.
func AppendString(dst []byte, s string) []byte {
	i := 0
	for i < len(s) && plain[s[i]] {
		i++
	}
	if i == len(s) {
		dst = append(dst, '"')
		dst = append(dst, s...)
		return append(dst, '"')
	}
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false)
	enc.Encode(strings.Clone(s)) // cannot fail; the copy keeps callers' strings off the heap
	return append(dst, bytes.TrimSuffix(buf.Bytes(), []byte("\n"))...)
}
