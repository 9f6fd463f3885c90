package output

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// Fields returns the members of a struct of package jsonapi, so that a command prints what HTTP
// answers. Given names, it returns those members in that order. Unlike HTTP, it writes times
// with six decimals, and null for a member that HTTP leaves out: all rows of a table need the
// same columns.
func Fields(object any, names ...string) []Field {
	v := reflect.ValueOf(object)
	all := make([]Field, v.NumField())
	for i := range all {
		name, option, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		all[i] = member(name, v.Field(i), option == "omitzero")
	}
	if len(names) == 0 {
		return all
	}
	chosen := make([]Field, len(names))
	for i, name := range names {
		chosen[i] = all[slices.IndexFunc(all, func(f Field) bool { return f.name == name })]
	}
	return chosen
}

func member(name string, v reflect.Value, optional bool) Field {
	if optional && v.IsZero() {
		return TextOrNull(name, "")
	}
	switch value := v.Interface().(type) {
	case string:
		return Text(name, value)
	case time.Time:
		return Time(name, value)
	case firn.ID:
		return Text(name, value.String())
	case jsonapi.Duration:
		return Text(name, value.String())
	case []string:
		return List(name, value)
	case []firn.ID:
		return List(name, value)
	default: // numbers, booleans and objects look the same to people
		text, _ := json.Marshal(value) // the structs have only what HTTP can send
		return JSON(name, text)
	}
}
