package jq

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// Check holds a value against the limits of what a program may look at. The
// error is an ErrTooLarge.
func Check(v any) error {
	var e extent
	if err := e.measure(v, 0); err != nil {
		return firn.Errorf(firn.ErrTooLarge, "%v", err)
	}
	return nil
}

// Encode writes a value as JSON: the members of an object in the order of their
// names, numbers that were read as they were written, NaN as null and infinite
// numbers as the largest float64.
func Encode(v any) []byte {
	text, _ := gojq.Marshal(v) // it has no errors
	return text
}

// AsText returns a string as it is, and any other value as JSON.
func AsText(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case json.Number:
		return string(v)
	case float64:
		if size := math.Abs(v); size >= 1e-6 && size < 1e21 { // gojq writes others with an exponent
			return strconv.FormatFloat(v, 'f', -1, 64)
		}
	}
	return string(Encode(v))
}

// appendValue appends what Encode returns. It allocates nothing for most scalars.
func appendValue(text []byte, v any) []byte {
	switch v := v.(type) {
	case string:
		return appendString(text, v)
	case json.Number:
		return append(text, v...)
	case bool:
		return strconv.AppendBool(text, v)
	case nil:
		return append(text, "null"...)
	}
	return append(text, Encode(v)...)
}

// appendString takes valid UTF-8.
func appendString(text []byte, s string) []byte {
	for _, c := range []byte(s) {
		if needsEscape[c] {
			return append(text, Encode(s)...)
		}
	}
	return append(append(append(text, '"'), s...), '"')
}

var needsEscape = func() (needs [256]bool) {
	for c := range needs {
		needs[c] = c < ' ' || c == '"' || c == '\\' || c == 0x7f
	}
	return needs
}()

// settle returns v as it would be read after it was written: computed numbers
// become text, and what is not UTF-8 is replaced. Otherwise a result would
// compute on in another way than the same result that was kept: 1e18 is a
// float64 while it is computed, and an integer once it was written. It changes
// nothing in v; where nothing is to be changed it returns v itself.
func settle(v any, depth int) (any, error) {
	if depth > DepthMax {
		return nil, fmt.Errorf("a result nested deeper than %d", DepthMax)
	}
	given := v
	switch v := v.(type) {
	case int:
		return json.Number(strconv.Itoa(v)), nil
	case *big.Int:
		return json.Number(Encode(v)), nil
	case float64:
		if v != v {
			return nil, nil
		}
		return json.Number(AsText(given)), nil
	case string:
		if !utf8.ValidString(v) {
			return settledText(v), nil
		}
	case []any:
		copied := false
		for i, child := range v {
			w, err := settle(child, depth+1)
			if err != nil {
				return nil, err
			}
			if !Same(child, w) {
				if !copied {
					v, copied = slices.Clone(v), true
				}
				v[i] = w
			}
		}
		return v, nil
	case map[string]any:
		return settledObject(v, depth)
	}
	return given, nil
}

func settledObject(v map[string]any, depth int) (any, error) {
	copied, odd := v, false
	for key, child := range v {
		odd = odd || !utf8.ValidString(key)
		w, err := settle(child, depth+1)
		if err != nil {
			return nil, err
		}
		if !Same(child, w) {
			if len(copied) == len(v) && Same(copied, v) {
				copied = maps.Clone(v)
			}
			copied[key] = w
		}
	}
	if !odd {
		return copied, nil
	}
	w := make(map[string]any, len(v))
	for _, key := range slices.Sorted(maps.Keys(copied)) { // as they are written; the last of equal names counts
		w[settledText(key)] = copied[key]
	}
	return w, nil
}

// settledText puts the replacement character for every byte that is not UTF-8.
func settledText(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return string([]rune(s))
}

// Same reports whether two values are one, or equal scalars. It does not look into them.
func Same(before, after any) bool {
	switch before := before.(type) {
	case []any:
		after, ok := after.([]any)
		return ok && len(before) == len(after) && (len(before) == 0 || address(before) == address(after))
	case map[string]any:
		after, ok := after.(map[string]any)
		return ok && address(before) == address(after)
	}
	return before == after // scalars, of which *big.Int is always another
}
