package output

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// Fields returns the members of a struct with json tags, so that a command prints what HTTP
// answers. Given names, it returns those members in that order. Unlike HTTP, it writes times
// with six decimals, and null for a member that is tagged omitzero: all rows of a table need the
// same columns.
func Fields(object any, names ...string) []Field {
	all := members(object, true)
	if len(names) == 0 {
		return all
	}
	chosen := make([]Field, len(names))
	for i, name := range names {
		chosen[i] = all[slices.IndexFunc(all, func(f Field) bool { return f.name == name })]
	}
	return chosen
}

// WithOthers appends, in JSON, the members of an object that the fields lack, except for the named
// ones. So a command with a layout of its own still prints a field that is added to the struct.
func (p *Printer) WithOthers(fields []Field, object any, except ...string) []Field {
	if p.Format != "json" {
		return fields
	}
	for _, other := range members(object, false) {
		if !slices.Contains(except, other.name) && !slices.ContainsFunc(fields, func(f Field) bool { return f.name == other.name }) {
			fields = append(fields, other)
		}
	}
	return fields
}

func members(object any, withEmpty bool) (all []Field) {
	v := reflect.Indirect(reflect.ValueOf(object))
	for _, field := range reflect.VisibleFields(v.Type()) {
		name, option, _ := strings.Cut(field.Tag.Get("json"), ",")
		value := v.FieldByIndex(field.Index)
		isOmitted := option != "" && value.IsZero()
		switch {
		case name == "", name == "-", field.Tag.Get("openapi") == "-", isOmitted && !withEmpty:
		case isOmitted && option == "omitzero":
			all = append(all, TextOrNull(name, ""))
		default:
			all = append(all, member(name, value.Interface()))
		}
	}
	return all
}

func member(name string, v any) Field {
	switch value := v.(type) {
	case string:
		return Text(name, value)
	case time.Time:
		return Time(name, value)
	case time.Duration:
		return member(name, jsonapi.DurationIn(name, value))
	case firn.ID, firn.ScheduleState, jsonapi.Duration:
		return Text(name, fmt.Sprint(value))
	case []string:
		return List(name, value)
	case []firn.ID:
		return List(name, value)
	default: // numbers, booleans and objects look the same to people
		text, _ := jsonapi.Marshal(value) // the structs have only what HTTP can send
		return JSON(name, text)
	}
}
