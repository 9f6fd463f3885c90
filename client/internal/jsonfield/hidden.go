// Package jsonfield finds what encoding/json leaves out without an error: fields, and the names of types.
package jsonfield

import (
	"bytes"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Hidden names a field in v that its JSON lacks although no tag says so, or returns "".
// json.Marshal must have accepted v, so that it has no cycle.
func Hidden(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return Hidden(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		if marshalsItself(v) {
			return ""
		}
		for _, item := range v.Seq2() {
			if name := Hidden(item); name != "" {
				return name
			}
		}
	case reflect.Struct:
		if marshalsItself(v) {
			return hiddenByEmbedding(v)
		}
		for _, field := range contentFields(v.Type()) {
			value := v.FieldByIndex(field.Index)
			isInlined := field.Anonymous && reflect.Indirect(value).Kind() == reflect.Struct
			isNilEmbedding := field.Anonymous && !reflect.Indirect(value).IsValid()
			if !field.IsExported() && !isInlined && !isNilEmbedding {
				return fmt.Sprintf("the field %s of %s", field.Name, v.Type())
			}
			if name := Hidden(value); name != "" {
				return name
			}
		}
	default:
	}
	return ""
}

// hiddenByEmbedding is for a struct that marshals itself. If it has that method from an embedded
// field, such as a time.Time, its JSON is that of this field alone.
func hiddenByEmbedding(v reflect.Value) string {
	fields := contentFields(v.Type())
	for i, field := range fields {
		value := v.FieldByIndex(field.Index)
		if !field.Anonymous || !marshalsItself(value) || differInJSON(v, value) {
			continue
		}
		if len(fields) == 1 {
			return Hidden(value)
		}
		other := fields[(i+1)%len(fields)]
		return fmt.Sprintf("the field %s of %s, which is written as its embedded %s", other.Name, v.Type(), field.Type)
	}
	return ""
}

// contentFields leaves out the fields of a struct that are no part of its value.
func contentFields(t reflect.Type) []reflect.StructField {
	isProtobuf := t.NumField() > 0 && strings.HasPrefix(t.Field(0).Type.PkgPath(), "google.golang.org/protobuf/internal/")
	return slices.DeleteFunc(slices.Collect(t.Fields()), func(f reflect.StructField) bool {
		if isProtobuf && slices.Contains([]string{"state", "sizeCache", "unknownFields"}, f.Name) {
			return true
		}
		return f.Tag.Get("json") == "-" || f.Name == "_" || f.Type.Size() == 0
	})
}

// differInJSON is false if that cannot be told, because a value is in an unexported field.
func differInJSON(a, b reflect.Value) bool {
	if !a.CanInterface() || !b.CanInterface() {
		return false
	}
	textA, errA := json.Marshal(receiver(a).Interface())
	textB, errB := json.Marshal(receiver(b).Interface())
	return errA != nil || errB != nil || !bytes.Equal(textA, textB)
}

func marshalsItself(v reflect.Value) bool {
	t := receiver(v).Type()
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// receiver returns the value whose methods package json would use.
func receiver(v reflect.Value) reflect.Value {
	if v.CanAddr() && v.Kind() != reflect.Pointer {
		return v.Addr()
	}
	return v
}
