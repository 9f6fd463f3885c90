package jsonfield

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"
)

// Gaps compares a type with decoded JSON. It returns an error for each field of a struct that an object
// lacks, while the object has a field that the struct lacks. An optional field has a gap only beside a
// similar name.
func Gaps(t reflect.Type, decoded any) (gaps []error) {
	t = withoutPointers(t)
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return nil
	}
	object, _ := decoded.(map[string]any)
	switch t.Kind() {
	case reflect.Slice, reflect.Array:
		items, _ := decoded.([]any)
		for _, item := range items {
			gaps = append(gaps, Gaps(t.Elem(), item)...)
		}
	case reflect.Map:
		for _, item := range object {
			gaps = append(gaps, Gaps(t.Elem(), item)...)
		}
	case reflect.Struct:
		return structGaps(t, object)
	default:
	}
	return gaps
}

func structGaps(t reflect.Type, object map[string]any) (gaps []error) {
	unknown := slices.Sorted(maps.Keys(object))
	var missing []field
	for _, f := range fieldsOf(t) {
		i := slices.IndexFunc(unknown, func(key string) bool { return strings.EqualFold(key, f.key) })
		if i < 0 {
			missing = append(missing, f)
			continue
		}
		gaps = append(gaps, Gaps(f.Type, object[unknown[i]])...)
		unknown = slices.Delete(unknown, i, i+1)
	}
	for _, f := range missing {
		name := "the field " + f.Name + " of " + t.String()
		if i := slices.IndexFunc(unknown, func(key string) bool { return areAlike(key, f.key) }); i >= 0 {
			gaps = append(gaps, fmt.Errorf("it has the unknown field %q, and lacks %s; give both the same name", unknown[i], name))
		} else if len(unknown) > 0 && !f.isOptional {
			gaps = append(gaps, fmt.Errorf("it has the unknown field %q, and lacks %s; if the fold has renamed that field, give both the same name, and otherwise make it a pointer or tag it omitzero", unknown[0], name))
		}
	}
	return gaps
}

// areAlike reports whether names differ only in case, in punctuation, and by one typing error.
func areAlike(x, y string) bool {
	const shortest = 4 // of the longer name, so that x and y differ
	a, b := lettersOf(x), lettersOf(y)
	isLong := max(len(a), len(b)) >= shortest
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	differing := slices.Concat(a, b)
	if len(differing) == 0 {
		return true
	}
	isSwap := len(a) == 2 && slices.Equal(b, []rune{a[1], a[0]})
	isOneError := isSwap || max(len(a), len(b)) == 1
	return isLong && isOneError && !slices.ContainsFunc(differing, unicode.IsDigit)
}

func lettersOf(name string) []rune {
	return slices.DeleteFunc([]rune(strings.ToLower(name)), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
