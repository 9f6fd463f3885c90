package schemadraft

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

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
	idLikeMax = 4 // with more such keys in one place, they are ids
)

// values describes those that were seen at one place in the data. It keeps none of them.
type values struct {
	kinds        kinds
	count        uint64
	objects      uint64
	hasPlainText bool // some string is no time
	hasLong      bool // some integer is beyond those that a float64 tells apart
	isSkipped    bool // some value was beyond a limit

	items  *values
	fields map[string]*values
	others *values // under keys that are data
	isMap  bool    // all keys are
}

// The validator of appends decides what a schema can be about.
var (
	anyJSON, _  = upcaster.NewSchema([]byte(`{}`))
	dateTime, _ = upcaster.NewSchema([]byte(`{"format": "date-time"}`))
)

// isTime reports whether both the validator and the clients take a text for a time. Only the validator
// accepts a lowercase t or z, and a leap second.
func isTime(text string) bool {
	_, err := time.Parse(time.RFC3339Nano, text)
	return err == nil && dateTime.Validate(firn.JSON, jsonline.AppendString(nil, text)) == nil
}

func isLong(integer json.Number) bool {
	const limit = 1 << 53
	n, err := integer.Int64()
	return err != nil || n >= limit || n <= -limit
}

var (
	// neverName matches email addresses and long texts, which may be personal data.
	neverName = regexp.MustCompile(`(?s).@|^.{65}`)

	// idLike matches keys such as 17, order-7, a UUID or cus_9s6XKz, and also iso3166, but not line_1 or sha256.
	idLike = regexp.MustCompile(`^[+-]?\d|\d{4}|[-:/.]\d|_\d\d|\d\pL+\d`)
)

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
		} else if isLong(value) {
			v.hasLong = true
		}
	case string:
		v.kinds |= text
		v.hasPlainText = v.hasPlainText || !isTime(value)
	case []any:
		v.kinds |= array
		for _, item := range value {
			v.items = addTo(v.items, item)
		}
	case map[string]any:
		v.kinds, v.objects = v.kinds|object, v.objects+1
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if v.isData(key) {
				v.others = addTo(v.others, value[key])
			} else if field := addTo(v.fields[key], value[key]); field != nil {
				v.setField(key, field)
			}
		}
	}
}

// isData reports whether a key is already known not to be the name of a field.
func (v *values) isData(key string) bool {
	if v.fields[key] != nil {
		return false
	}
	return v.isMap || neverName.MatchString(key) || v.others != nil && idLike.MatchString(key)
}

func (v *values) setField(name string, field *values) {
	if v.fields == nil {
		v.fields = map[string]*values{}
	}
	isNew := v.fields[name] == nil
	if v.fields[name] = field; isNew && idLike.MatchString(name) && len(v.idLikeNames()) > idLikeMax {
		v.hide(v.idLikeNames())
	}
	if len(v.fields) > fieldsMax {
		v.becomeMap()
	}
}

func (v *values) idLikeNames() []string {
	return slices.DeleteFunc(v.names(), func(name string) bool { return !idLike.MatchString(name) })
}

func (v *values) isOptional(name string) bool { return v.fields[name].count < v.objects }

// hide takes some keys for data.
func (v *values) hide(names []string) {
	for _, name := range names {
		v.others = merged(v.others, v.fields[name])
		delete(v.fields, name)
	}
}

func (v *values) names() []string { return slices.Sorted(maps.Keys(v.fields)) }

func (v *values) becomeMap() {
	v.hide(v.names())
	v.isMap = true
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
	a.hasPlainText, a.hasLong, a.isSkipped = a.hasPlainText || b.hasPlainText, a.hasLong || b.hasLong, a.isSkipped || b.isSkipped
	a.items, a.others, a.isMap = merged(a.items, b.items), merged(a.others, b.others), a.isMap || b.isMap
	for _, name := range b.names() {
		a.setField(name, merged(a.fields[name], b.fields[name]))
	}
	if a.isMap {
		a.becomeMap()
	}
	return a
}

// hideIDs takes the keys that look like ids for data. They are names if they do not vary and are beside an
// ordinary field, as in {"city": …, "iso3166": …}. At the top of an event, a single one is always a name.
func (v *values) hideIDs(isTop bool) {
	ids := v.idLikeNames()
	hasOrdinary := slices.ContainsFunc(v.names(), func(name string) bool { return !v.isOptional(name) && !idLike.MatchString(name) })
	vary := len(ids) > 1 && slices.ContainsFunc(ids, v.isOptional)
	areNames := hasOrdinary && !vary || isTop && len(ids) == 1
	if v.others != nil || !areNames {
		v.hide(ids)
	}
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
	v.hide(slices.DeleteFunc(v.names(), func(name string) bool { return !v.isOptional(name) }))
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
