package aggregate

import (
	"bytes"
	"encoding/json"
	"reflect"

	"github.com/firndb/firn/client/internal/jsonfield"
)

// decodeFolded reads the state of a declared fold, which may have added a field, or renamed one.
func decodeFolded[S any](text []byte) (S, error) {
	var exact, state S
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if d.Decode(&exact) == nil {
		return exact, nil
	}
	if err := json.Unmarshal(text, &state); err != nil {
		return state, err
	}
	if gaps := jsonfield.Gaps(reflect.TypeFor[S](), dataValue(text)); len(gaps) > 0 {
		return state, gaps[0]
	}
	return state, nil
}
