package jsonfield

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strconv"
)

// plainPackages have types that stand for plain values, such as times and numbers.
var plainPackages = []string{"", "time", "encoding/json", "encoding/json/jsontext", "math/big", "net/netip", "github.com/firndb/firn"}

type namer interface{ InputName() string }

// Named puts each value of a program's own type under that type's name, as
// docs/internals/decisions/command-ids.md defines it. decoded is the JSON of v, and is changed.
func Named(v reflect.Value, decoded any) any { return named(v, decoded, false) }

// isDeclared says that an enclosing named type determines the type of v.
func named(v reflect.Value, decoded any, isDeclared bool) any {
	if !v.IsValid() {
		return decoded
	}
	if kind := v.Kind(); kind == reflect.Pointer || kind == reflect.Interface {
		return named(v.Elem(), decoded, isDeclared && kind == reflect.Pointer)
	}
	isOwn := !slices.Contains(plainPackages, v.Type().PkgPath())
	if !marshalsItself(v) {
		nameParts(v, decoded, isDeclared || isOwn)
	}
	if isDeclared || !isOwn {
		return decoded
	}
	return map[string]any{nameOf(v): decoded}
}

func nameParts(v reflect.Value, decoded any, areDeclared bool) {
	object, _ := decoded.(map[string]any)
	nameField := func(key string, part reflect.Value) {
		if value, ok := object[key]; ok {
			object[key] = named(part, value, areDeclared)
		}
	}
	switch v.Kind() {
	case reflect.Slice, reflect.Array:
		items, _ := decoded.([]any)
		for i := range items {
			items[i] = named(v.Index(i), items[i], areDeclared)
		}
	case reflect.Map:
		for key, item := range v.Seq2() {
			nameField(keyText(key), item)
		}
	case reflect.Struct:
		for _, f := range fieldsOf(v.Type()) {
			if part, err := v.FieldByIndexErr(f.Index); err == nil { // else it is in a nil embedded struct
				nameField(f.key, part)
			}
		}
	default:
	}
}

func keyText(key reflect.Value) string {
	if key.Kind() == reflect.String {
		return key.String()
	}
	if m, ok := reflect.TypeAssert[encoding.TextMarshaler](key); ok {
		text, _ := m.MarshalText() // json.Marshal has accepted it
		return string(text)
	}
	if key.CanInt() {
		return strconv.FormatInt(key.Int(), 10)
	}
	return strconv.FormatUint(key.Uint(), 10)
}

// nameOf ignores a name that a struct has from an embedded one, which is another command.
func nameOf(v reflect.Value) string {
	t, name := v.Type(), declaredName(v.Type())
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if f.Anonymous && declaredName(withoutPointers(f.Type)) == name {
				name = ""
			}
		}
	}
	if name == "" {
		return fmt.Sprintf("%s.%s", t.PkgPath(), t.Name())
	}
	return name
}

// declaredName asks a zero value, because the name belongs to the type.
func declaredName(t reflect.Type) (name string) {
	defer func() { _ = recover() }() // the method may be that of an embedded pointer, which is nil
	if n, ok := reflect.TypeAssert[namer](reflect.New(t)); ok {
		return n.InputName()
	}
	return ""
}
