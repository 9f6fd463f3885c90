package dryrun

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

type changeKind uint8

const (
	valueChanged changeKind = iota
	fieldAdded
	fieldRemoved
)

// difference is a place where two values differ.
type difference struct {
	kind    changeKind
	path    string // such as lines[].price; "": the whole value
	was, is any
}

func (d difference) String() string {
	if d.kind == fieldRemoved {
		return fmt.Sprintf("%s %s → no such field", d.path, jsonOf(d.was))
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s → %s", d.path, jsonOf(d.was), jsonOf(d.is)))
}

const depthMax = 32

// differences looks into objects and lists down to a depth.
func differences(was, is any, path string, depth int) (all []difference) {
	wasObject, wasAnObject := was.(map[string]any)
	isObject, isAnObject := is.(map[string]any)
	wasList, _ := was.([]any)
	isList, _ := is.([]any)
	switch {
	case jsonvalue.Equal(was, is):
	case depth > 0 && wasAnObject && isAnObject:
		return fieldDifferences(wasObject, isObject, path, depth)
	case depth > 0 && len(wasList) > 0 && len(wasList) == len(isList):
		for i := range wasList {
			all = append(all, differences(wasList[i], isList[i], path+"[]", depth-1)...)
		}
	default:
		all = append(all, difference{valueChanged, path, was, is})
	}
	return all
}

func fieldDifferences(was, is map[string]any, path string, depth int) (all []difference) {
	if path != "" {
		path += "."
	}
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if next, kept := is[name]; kept {
			all = append(all, differences(was[name], next, path+name, depth-1)...)
		} else {
			all = append(all, difference{kind: fieldRemoved, path: path + name, was: was[name]})
		}
	}
	for name := range is {
		if _, known := was[name]; !known {
			all = append(all, difference{kind: fieldAdded, path: path + name})
		}
	}
	return all
}

func jsonOf(value any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(value) // it was decoded from JSON
	return clip(strings.TrimSpace(b.String()))
}
