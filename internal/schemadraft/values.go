package schemadraft

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/upcaster"
)

// kinds is a set of JSON types, in the order of kindNames.
type kinds uint8

const (
	object kinds = 1 << iota
	array
	text
	number
	integer
	boolean
	null
)

var kindNames = []string{"object", "array", "string", "number", "integer", "boolean", "null"}

// Limits of what is kept.
const (
	placesMax = 200_000 // in all drafts
	fieldsMax = 200     // an object with more is a map
	depthMax  = 16
)

// values describes those that were seen at one place in the data. It keeps none of them.
type values struct {
	kinds        kinds
	count        uint64
	objects      uint64
	hasPlainText bool // some string is no time
	isSkipped    bool // some value was beyond a limit

	items  *values
	fields map[string]*values
	others *values // under keys that are data
	isMap  bool    // all keys are
}

// The validator of appends decides what a schema can be about, and what a time is.
var (
	anyJSON, _  = upcaster.NewSchema([]byte(`{}`))
	dateTime, _ = upcaster.NewSchema([]byte(`{"format": "date-time"}`))
)

// idLike matches keys such as 17, order-7, ann@example.org, a UUID or cus_9s6XKz, but not line_1 or sha256.
var idLike = regexp.MustCompile(`(?s)^[+-]?\d|.@|\d{4}|[-:/.]\d|_\d\d|\d\pL+\d|^.{65}`)

// add takes a decoded value. placesLeft is how many more places may be described.
func (v *values) add(value any, depth int, placesLeft *int) {
	v.count++
	addTo := func(part *values, value any) *values {
		if part == nil {
			if *placesLeft == 0 || depth == depthMax {
				v.isSkipped = true
				return nil
			}
			*placesLeft, part = *placesLeft-1, &values{}
		}
		part.add(value, depth+1, placesLeft)
		return part
	}
	switch value := value.(type) {
	case nil:
		v.kinds |= null
	case bool:
		v.kinds |= boolean
	case json.Number:
		if v.kinds |= integer; strings.ContainsAny(string(value), ".eE") {
			v.kinds |= number
		}
	case string:
		v.kinds |= text
		v.hasPlainText = v.hasPlainText || dateTime.Validate(firn.JSON, jsonline.AppendString(nil, value)) != nil
	case []any:
		v.kinds |= array
		for _, item := range value {
			v.items = addTo(v.items, item)
		}
	case map[string]any:
		v.kinds, v.objects = v.kinds|object, v.objects+1
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if v.isMap || v.fields[key] == nil && idLike.MatchString(key) {
				v.others = addTo(v.others, value[key])
			} else if field := addTo(v.fields[key], value[key]); field != nil {
				v.setField(key, field)
			}
		}
	}
}

func (v *values) setField(name string, field *values) {
	if v.fields == nil {
		v.fields = map[string]*values{}
	}
	if v.fields[name] = field; len(v.fields) > fieldsMax {
		v.becomeMap()
	}
}

func (v *values) names() []string { return slices.Sorted(maps.Keys(v.fields)) }

func (v *values) becomeMap() {
	for _, name := range v.names() {
		v.others = merged(v.others, v.fields[name])
	}
	v.fields, v.isMap = nil, true
}

// merged returns the description of the values of both, and uses them up. Each may be nil.
func merged(a, b *values) *values {
	if a == nil {
		return b
	}
	if b == nil {
		return a
	}
	a.kinds, a.count, a.objects = a.kinds|b.kinds, a.count+b.count, a.objects+b.objects
	a.hasPlainText, a.isSkipped = a.hasPlainText || b.hasPlainText, a.isSkipped || b.isSkipped
	a.items, a.others, a.isMap = merged(a.items, b.items), merged(a.others, b.others), a.isMap || b.isMap
	for _, name := range b.names() {
		a.setField(name, merged(a.fields[name], b.fields[name]))
	}
	if a.isMap {
		a.becomeMap()
	}
	return a
}

// hideKeys finds the keys that are data although they look like names, as in {"ann": 1} and {"bob": 2}.
func (v *values) hideKeys() {
	const keysMin = 5
	rare := slices.DeleteFunc(v.names(), func(name string) bool { return v.fields[name].count*2 > v.objects })
	var all kinds
	for _, field := range v.fields {
		all |= field.kinds
	}
	if v.others == nil && (len(rare) < max(keysMin, len(v.fields)) || len(all.names(null)) > 1) {
		return
	}
	for _, name := range v.names() {
		if field := v.fields[name]; field.count < v.objects {
			v.others = merged(v.others, field)
			delete(v.fields, name)
		}
	}
}

// names returns the types as a schema has them, without some.
func (k kinds) names(without kinds) (all []string) {
	if k&number != 0 {
		without |= integer
	}
	for i, name := range kindNames {
		if k&^without&(1<<i) != 0 {
			all = append(all, name)
		}
	}
	return all
}
