package typed

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// checkComplete fails if the decoded struct has a value that the data lacks. It encodes the struct
// again, which leaves the rules for tags and embedded structs to encoding/json.
func checkComplete(data []byte, decoded any) error {
	encoded, err := json.Marshal(decoded)
	if err != nil || slices.Equal(encoded, data) {
		return err
	}
	var stored, read any
	if err := newDecoder(data).Decode(&stored); err != nil {
		return err
	}
	if err := newDecoder(encoded).Decode(&read); err != nil {
		return err
	}
	return checkStored(stored, read, "")
}

// checkStored accepts values of different kinds, since a type's own unmarshaler may take several forms.
func checkStored(stored, read any, path string) error {
	if stored == nil && read != nil {
		return fmt.Errorf("%s is missing or null; check the field's json tag, or make it a pointer if it is optional", path)
	}
	switch stored := stored.(type) {
	case map[string]any:
		fields, _ := read.(map[string]any)
		if err := checkCase(stored, fields, path); err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			if err := checkStored(stored[name], fields[name], path+"/"+name); err != nil {
				return err
			}
		}
	case []any:
		items, isArray := read.([]any)
		if isArray && len(items) != len(stored) {
			return fmt.Errorf("%s has length %d, not %d; use a slice", path, len(stored), len(items))
		}
		for i, item := range items {
			if err := checkStored(stored[i], item, path+"/"+strconv.Itoa(i)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkCase fails if one stored field may have overwritten another, since encoding/json ignores case.
func checkCase(stored, read map[string]any, path string) error {
	seen := make(map[string]string, len(stored))
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		folded := strings.ToLower(strings.ToUpper(name))
		if other, ok := seen[folded]; ok {
			_, hasName := read[name]
			_, hasOther := read[other]
			if keepsBoth := hasName && hasOther; !keepsBoth && !reflect.DeepEqual(stored[name], stored[other]) {
				return fmt.Errorf("%s/%s and %s/%s differ only in case; declare a field for each, or drop one with an upcaster", path, other, path, name)
			}
		}
		seen[folded] = name
	}
	return nil
}
