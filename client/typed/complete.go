package typed

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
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
