package aggregate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"sync"

	"github.com/firndb/firn/client/internal/jsonfield"
)

// warnedFields has the fields of the program's types that were logged as missing.
var warnedFields sync.Map

// decodeFolded reads the state of a declared fold, which may have added a field, or renamed one.
func decodeFolded[S any](fold string, text []byte) (S, error) {
	var exact, state S
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if d.Decode(&exact) == nil {
		return exact, nil
	}
	if err := json.Unmarshal(text, &state); err != nil {
		return state, err
	}
	gaps := jsonfield.Gaps(reflect.TypeFor[S](), dataValue(text))
	for _, gap := range gaps {
		if gap.IsMistake {
			return state, fmt.Errorf("it has the unknown field %q, and lacks %s; give both the same name", gap.Unknown, gap.Missing)
		}
	}
	for _, gap := range gaps {
		if _, warned := warnedFields.LoadOrStore(gap.Missing, true); !warned {
			slog.Warn(fmt.Sprintf("firn: a state from the fold %s has the unknown field %q, and lacks %s, which is read as zero; if the fold has not renamed it, make it a pointer or tag it omitzero", fold, gap.Unknown, gap.Missing))
		}
	}
	return state, nil
}
