package jsonline

import (
	"bytes"
	"encoding/json"
	"slices"
)

// RepeatedName returns a name that occurs twice in one object of a JSON value, at any depth. It finds
// none in a text that is not JSON. A name ends at a NUL, as it does for SQLite.
func RepeatedName(b []byte) (name string, found bool) {
	// names has those of all open objects, and starts where each object's begin.
	names, starts := make([][]byte, 0, 16), make([]int, 0, 8)
	var last []byte // the last string, with its quotes
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			end := stringEndFrom(b, i+1)
			last, i = b[i:end], end-1
		case ':':
			names, last = append(names, unescaped(last)), nil
		case '{':
			starts = append(starts, len(names))
		case '}':
			if len(starts) == 0 {
				return "", false
			}
			start := starts[len(starts)-1]
			if twice, found := firstRepeated(names[start:]); found {
				return string(twice), json.Valid(b)
			}
			names, starts = names[:start], starts[:len(starts)-1]
		}
	}
	return "", false
}

// stringEndFrom returns the offset after the next quote that is not escaped, or the end of b.
func stringEndFrom(b []byte, i int) int {
	for ; i < len(b); i++ {
		switch b[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(b)
}

func unescaped(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return bytes.Trim(quoted, `"`)
	}
	var text string
	_ = json.Unmarshal(quoted, &text) // the caller checks the whole text before it reports a name
	name, _, _ := bytes.Cut([]byte(text), []byte{0})
	return name
}

// firstRepeated sorts the names.
func firstRepeated(names [][]byte) ([]byte, bool) {
	slices.SortFunc(names, bytes.Compare)
	for i := 1; i < len(names); i++ {
		if bytes.Equal(names[i-1], names[i]) {
			return names[i], true
		}
	}
	return nil, false
}
