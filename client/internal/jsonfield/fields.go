package jsonfield

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// field is a field of a struct as its JSON has it.
type field struct {
	reflect.StructField
	key        string
	isOptional bool
}

// fieldsOf includes the fields of embedded structs, unless an outer one has the same key.
func fieldsOf(t reflect.Type, outer ...reflect.Type) (all []field) {
	var embedded []field
	for f := range t.Fields() {
		tag := f.Tag.Get("json")
		key, options, _ := strings.Cut(tag, ",")
		inner := withoutPointers(f.Type)
		switch isInlined := f.Anonymous && key == "" && inner.Kind() == reflect.Struct; {
		case tag == "-", isInlined && slices.Contains(outer, inner):
		case isInlined:
			for _, promoted := range fieldsOf(inner, append(outer, t)...) {
				promoted.Index = slices.Concat(f.Index, promoted.Index)
				promoted.isOptional = promoted.isOptional || f.Type != inner
				embedded = append(embedded, promoted)
			}
		case f.IsExported():
			mayBeNil := slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Interface}, f.Type.Kind())
			all = append(all, field{f, cmp.Or(key, f.Name), mayBeNil || strings.Contains(options, "omit")})
		}
	}
	for _, promoted := range embedded {
		if !slices.ContainsFunc(all, func(f field) bool { return f.key == promoted.key }) {
			all = append(all, promoted)
		}
	}
	return all
}

func withoutPointers(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}
