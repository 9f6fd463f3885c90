// Package schematype reduces a JSON Schema to a type, as a programming language has it.
//
// A type has every value that its schema accepts, and may have more: it keeps no conditions. Its objects
// have every field that the schema names for them, also under a condition.
package schematype

import (
	"math"
	"slices"
)

// Kind is the JSON type of the values.
type Kind int

// The kinds.
const (
	Unknown Kind = iota // any value
	Never               // no value
	Null
	Boolean
	Integer
	Number
	String
	Array
	Object
	Union
)

// Type describes some JSON values. It is not changed once it is made, and has no cycle: where a schema
// refers to itself, the type is Unknown. Several types may share a part, which then has a Name.
type Type struct {
	Kind        Kind
	Name        string // of the target of a $ref
	Description string
	Format      string
	Bounds      Bounds

	Values  []string // of a String, if only these are allowed
	Items   *Type    // of an Array
	Fields  []Field  // of an Object, in the order of the schema
	Others  *Type    // of an Object's other fields: Never if it is closed, Unknown if it is open
	Options []*Type  // of a Union: two or more, and none is Unknown, Never or a Union

	// An Object's schema says something about its other fields, so a reader must keep them.
	HasOthers bool
	// An Object's schema has properties and no type. It is meant as an object, but accepts all other values too.
	IsTypeless bool

	mentions []*Type // of an Unknown: they name fields for the objects that it is intersected with
}

// Field is a declared field of an object.
type Field struct {
	Name        string
	Description string
	Type        *Type
	Required    bool

	IsMentioned bool // only under a condition or as required, and not under the object's own properties
}

// Of returns the type of all values of a kind, which is not Union.
func Of(kind Kind) *Type {
	t := &Type{Kind: kind}
	switch kind {
	case Array:
		t.Items = &Type{}
	case Object:
		t.Others = &Type{}
	default:
	}
	return t
}

// Field returns a declared field, or nil.
func (t *Type) Field(name string) *Field {
	if i := slices.IndexFunc(t.Fields, func(f Field) bool { return f.Name == name }); i >= 0 {
		return &t.Fields[i]
	}
	return nil
}

// Alternatives returns the options of a union, none for Never, and otherwise the type itself.
func (t *Type) Alternatives() []*Type {
	switch t.Kind {
	case Union:
		return t.Options
	case Never:
		return nil
	default:
		return []*Type{t}
	}
}

// UnionOf returns the type of the values that any of some types has.
func UnionOf(types ...*Type) *Type { return (&reducer{stepsLeft: math.MaxInt}).union(types...) }

// union keeps one option for all numbers, and one for all strings.
func (r *reducer) union(types ...*Type) *Type {
	var groups [][]*Type // each becomes an option
	groupOf, seen := map[Kind]int{}, map[*Type]bool{}
	for _, t := range types {
		for _, option := range t.Alternatives() {
			kind := option.Kind
			if kind == Integer {
				kind = Number
			}
			switch i, exists := groupOf[kind]; {
			case kind == Unknown || !r.spend(1):
				return mentioning(types...)
			case seen[option]:
			case exists && kind != Array && kind != Object:
				groups[i] = append(groups[i], option)
			default:
				groupOf[kind], groups = len(groups), append(groups, []*Type{option})
			}
			seen[option] = true
		}
	}
	var options []*Type
	for _, group := range groups {
		options = append(options, r.merge(group))
	}
	switch len(options) {
	case 0:
		return Of(Never)
	case 1:
		return options[0]
	}
	return &Type{Kind: Union, Options: options}
}

// merge takes types of one scalar kind, or numeric ones.
func (r *reducer) merge(group []*Type) *Type {
	if len(group) == 1 {
		return group[0]
	}
	merged, seen := Of(slices.MaxFunc(group, func(a, b *Type) int { return int(a.Kind - b.Kind) }).Kind), map[string]bool{}
	if !slices.ContainsFunc(group, func(t *Type) bool { return t.Format != group[0].Format }) {
		merged.Format = group[0].Format
	}
	for _, t := range group {
		if t.Values == nil {
			return &Type{Kind: merged.Kind, Format: merged.Format}
		}
		for _, value := range t.Values {
			if !r.spendOn(value) {
				return Of(Unknown)
			}
			if !seen[value] {
				seen[value], merged.Values = true, append(merged.Values, value)
			}
		}
	}
	return merged
}

func (t *Type) isNumeric() bool { return t.Kind == Integer || t.Kind == Number }
