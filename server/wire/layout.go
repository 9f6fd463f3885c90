package wire

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/firndb/firn"
)

// Layout says how a Go value is sent. A struct is an array of its fields, in the order of their
// declaration. A field can be a bool, a string, bytes, a whole number of 0 or more, a type in [byHand], or
// a struct, list or pointer of these. Its tag "wire" has these options, separated by commas:
//
//	since=2     the protocol version that has added it. It comes after all older fields, wherever it
//	            is declared. It is left out if it and all later ones are zero, and for an older peer
//	max=100     the longest list or the highest number; also a name in [limits]
//	required    zero is refused
//	nil         a nil list, or nil bytes, differ from empty ones
//	inline      the fields of this struct are fields of the enclosing array
//	rate        a float64 is events per second, and is sent in thousandths
//	-           it is not sent, unless an only names it
//
// Version 1 was laid out by hand. Its fields need three more options:
//
//	optional    the array ends before it, if it and all later fields are zero
//	7, or 7.2   its index in the array, or in a nested one. Other fields take the free places in order
//	only=A B.C  of this struct's fields of version 1, these are sent, in this order
//
// A field named _ keeps the place of one that is no longer used. It is written as zero, and ignored.
type Layout struct {
	Name   string       // of the struct's field
	Type   reflect.Type // nil: a nested array of fields of the enclosing struct
	Elem   *Layout      // of a list or a pointer, unless it is coded by hand
	Fields []Layout     // of a struct, unless it is coded by hand

	Since    Version
	Optional bool
	Required bool
	Nilable  bool
	Max      uint64 // 0: that of its type

	index  []int // of the field in the enclosing struct
	place  []int // in the array, and in a nested one
	byHand func(*codec, reflect.Value)
}

// limits are the constants that a tag can name.
var limits = map[string]uint64{
	"typesMax": typesMax, "writesMax": writesMax, "dueMax": dueMax, "typesBetweenMax": typesBetweenMax, "stateWarningsMax": stateWarningsMax,
	"IdleGroupsMax": IdleGroupsMax, "CheckTypesMax": CheckTypesMax, "SQLArgsMax": firn.SQLArgsMax, "RedeliveryMax": firn.RedeliveryMax,
	"DeploymentChangesMax": firn.DeploymentChangesMax, "ErasurePrefixesMax": firn.ErasurePrefixesMax,
}

var layouts sync.Map // from reflect.Type to *Layout

// LayoutOf returns the layout of a struct. It panics if a tag or the type of a field is invalid.
func LayoutOf(t reflect.Type) *Layout {
	l, ok := layouts.Load(t)
	if !ok {
		l, _ = layouts.LoadOrStore(t, &Layout{Type: t, Fields: arrange(t, fieldsOf(t, nil))})
	}
	return l.(*Layout)
}

// fieldsOf returns the fields of a struct that are sent, with those of inline structs.
func fieldsOf(t reflect.Type, only []string) (all []Layout) {
	for _, path := range only {
		var index []int
		f := reflect.StructField{Type: t}
		for name := range strings.SplitSeq(path, ".") {
			f, _ = f.Type.FieldByName(name)
			index = append(index, f.Index...)
		}
		f.Index = index
		l := field(f)[0]
		l.place = nil
		all = append(all, l)
	}
	for f := range t.Fields() {
		if place, _, _ := strings.Cut(f.Tag.Get("wire"), ","); place == "-" || f.Type == reflect.TypeFor[Kind]() {
			continue
		}
		all = append(all, slices.DeleteFunc(field(f), func(l Layout) bool { return only != nil && l.Since == 0 })...)
	}
	return all
}

// field returns the layout of a struct's field, or if it is inline, those of its own fields.
func field(f reflect.StructField) []Layout {
	l := Layout{Name: f.Name, Type: f.Type, index: f.Index}
	var only []string
	inline := false
	for option := range strings.SplitSeq(f.Tag.Get("wire"), ",") {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "", "-":
		case "since":
			l.Since, l.Optional = Version(number(f, value)), true
		case "max":
			if l.Max = limits[value]; l.Max == 0 {
				l.Max = uint64(number(f, value))
			}
		case "required":
			l.Required = true
		case "rate":
			l.byHand = func(c *codec, v reflect.Value) { c.rate(v.Addr().Interface().(*float64)) }
		case "nil":
			l.Nilable = true
		case "inline":
			inline = true
		case "optional":
			l.Optional = true
		case "only":
			only = strings.Fields(value)
		default:
			for digits := range strings.SplitSeq(option, ".") {
				l.place = append(l.place, number(f, digits))
			}
		}
	}
	if !inline {
		l.complete(only)
		return []Layout{l}
	}
	if f.Type.Kind() == reflect.Pointer {
		f.Type = f.Type.Elem()
	}
	inner := fieldsOf(f.Type, only)
	for i := range inner {
		inner[i].index = slices.Concat(f.Index, inner[i].index)
		inner[i].Since, inner[i].Optional = max(l.Since, inner[i].Since), l.Optional || inner[i].Optional
	}
	return inner
}

func number(f reflect.StructField, text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		panic(fmt.Sprintf("wire: %q is not valid in the tag of the field %s", text, f.Name))
	}
	return n
}

// complete sets what follows from the layout's type.
func (l *Layout) complete(only []string) {
	switch kind := l.Type.Kind(); {
	case l.byHand != nil:
	case byHand[l.Type] != nil:
		l.byHand = byHand[l.Type]
	case kind == reflect.Struct:
		l.Fields = arrange(l.Type, fieldsOf(l.Type, only))
	case (kind == reflect.Slice || kind == reflect.Array) && l.Type.Elem() == reflect.TypeFor[byte]():
	case kind == reflect.Slice:
		l.Elem = &Layout{Name: l.Name, Type: l.Type.Elem()}
		l.Elem.complete(only)
	case kind == reflect.Pointer:
		l.Elem = &Layout{Name: l.Name, Type: l.Type.Elem(), Max: l.Max}
		l.Elem.complete(only)
	case !slices.Contains([]reflect.Kind{reflect.Bool, reflect.String, reflect.Int, reflect.Uint8, reflect.Uint32, reflect.Uint64}, kind):
		panic(fmt.Sprintf("wire: the field %s has the type %v, which cannot be sent", l.Name, l.Type))
	}
}

// arrange puts the fields of a struct into the order of their array.
func arrange(t reflect.Type, fields []Layout) []Layout {
	slices.SortStableFunc(fields, func(a, b Layout) int { return cmp.Compare(a.Since, b.Since) })
	placed := map[int][]Layout{}
	for _, f := range fields {
		if len(f.place) > 0 {
			placed[f.place[0]] = append(placed[f.place[0]], f)
		}
	}
	free := slices.DeleteFunc(fields, func(f Layout) bool { return len(f.place) > 0 })
	var array []Layout
	for len(placed)+len(free) > 0 {
		here := placed[len(array)]
		delete(placed, len(array))
		switch {
		case len(here) == 0 && len(free) > 0:
			array, free = append(array, free[0]), free[1:]
		case len(here) == 1 && len(here[0].place) == 1:
			array = append(array, here[0])
		case len(here) > 0 && !slices.ContainsFunc(here, func(f Layout) bool { return len(f.place) == 1 }):
			for i := range here {
				here[i].place = here[i].place[1:]
			}
			array = append(array, Layout{Fields: arrange(t, here), Optional: true}) // each such array was added later
		default:
			panic(fmt.Sprintf("wire: %v has no field with the index %d, or several", t, len(array)))
		}
	}
	return array
}
