package dryrun

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/encoding/rawjson"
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
			all = append(all, difference{kind: fieldAdded, path: path + name, is: is[name]})
		}
	}
	return all
}

// rowDifferences compares two states of a fold, or two rows of a view, in which a column is one value.
func rowDifferences(was, is any, isView bool) []difference {
	if isView {
		return differences(was, is, "", 1)
	}
	return differences(was, is, "", depthMax)
}

// textDifferences is like rowDifferences, for JSON.
func textDifferences(wasText, isText []byte, isView bool) ([]difference, error) {
	was, err := jsonvalue.Decode(wasText)
	if err != nil {
		return nil, err
	}
	is, err := jsonvalue.Decode(isText)
	return rowDifferences(was, is, isView), err
}

// changedValues describes the differences that change an answer; "" if there are none. Queries fail on a
// removed column, but programs take a removed field for empty.
func changedValues(all []difference, isView bool) string {
	var changed []string
	for _, d := range all {
		if d.kind == valueChanged || d.kind == fieldRemoved && !isView && d.was != nil {
			changed = append(changed, d.String())
		}
	}
	return clip(strings.Join(changed, ", "))
}

// differingFields leaves out the fields that have the same text in two objects, so that they need not be
// decoded. It returns nil for equal texts.
func differingFields(was, is []byte) (wasPart, isPart []byte) {
	if bytes.Equal(was, is) {
		return nil, nil
	}
	wasValue, wasSpans, errWas := rawjson.ParseFields(was, len(was), nil)
	isValue, isSpans, errIs := rawjson.ParseFields(is, len(is), nil)
	if errWas != nil || errIs != nil || wasValue.Kind() != rawjson.Object || isValue.Kind() != rawjson.Object {
		return was, is
	}
	was, is = wasValue.Bytes(), isValue.Bytes()
	return fieldsNotIn(was, wasSpans, is, isSpans), fieldsNotIn(is, isSpans, was, wasSpans)
}

func fieldsNotIn(object []byte, fields []rawjson.Span, other []byte, otherFields []rawjson.Span) []byte {
	values := make(map[string][]byte, len(otherFields))
	for _, f := range otherFields {
		values[string(f.Name(other))] = f.Value(other)
	}
	part := []byte("{")
	for _, f := range fields {
		if !bytes.Equal(values[string(f.Name(object))], f.Value(object)) {
			part = fmt.Appendf(part, "%s:%s,", f.Name(object), f.Value(object))
		}
	}
	return append(bytes.TrimSuffix(part, []byte(",")), '}')
}

func jsonOf(value any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(value) // it was decoded from JSON
	return clip(strings.TrimSpace(b.String()))
}
