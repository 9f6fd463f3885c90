package history

import (
	"bytes"
	"encoding/json"

	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// equal reports whether two values are equal in JSON. Nil means that there is
// no value.
func equal(a, b *rawjson.Value) bool {
	if a == nil || b == nil {
		return a == b
	}
	kind := a.Kind()
	if kind != b.Kind() {
		return false
	}
	switch kind {
	case rawjson.Null:
		return true
	case rawjson.String:
		return bytes.Equal(a.Bytes(), b.Bytes()) || a.Text() == b.Text()
	case rawjson.Number:
		return bytes.Equal(a.Bytes(), b.Bytes()) || jsonvalue.Equal(json.Number(a.Bytes()), json.Number(b.Bytes()))
	case rawjson.Array:
		if a.SameText(b) {
			return true
		}
		if a.Len() != b.Len() {
			return false
		}
		for i := range a.Len() {
			if !equal(a.Item(i), b.Item(i)) {
				return false
			}
		}
		return true
	case rawjson.Object:
		if a.SameText(b) {
			return true
		}
		if a.Len() != b.Len() {
			return false
		}
		for name, v := range a.Members() {
			if !equal(v, b.Member(name)) {
				return false
			}
		}
		return true
	}
	return bytes.Equal(a.Bytes(), b.Bytes())
}
