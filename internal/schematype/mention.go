package schematype

import (
	"maps"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// A schema that applies only under a condition cannot narrow a type. But it names fields, which a reader
// must not drop. So it is a mention: its fields are added to the type, as optional ones.

// anyField is the mention of a schema that cannot be looked into. It may name any field at any depth.
var anyField = &Type{}

// mentioning returns an Unknown that passes mentions on to whatever it is intersected with.
func mentioning(mentions ...*Type) *Type { return &Type{mentions: mentions} }

func (t *Type) saysNothing() bool { return t.Kind == Unknown && t.mentions == nil && t != anyField }

// conditions returns the mentions of the keywords that apply to only some values.
func (r *reducer) conditions(s *jsonschema.Schema) []*Type {
	var parts []*jsonschema.Schema
	var names []string
	for _, name := range slices.Sorted(maps.Keys(s.DependentSchemas)) {
		names, parts = append(names, name), append(parts, s.DependentSchemas[name])
	}
	for _, name := range slices.Sorted(maps.Keys(s.DependentRequired)) {
		names = append(append(names, name), s.DependentRequired[name]...)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Dependencies)) {
		required, _ := s.Dependencies[name].([]string)
		part, _ := s.Dependencies[name].(*jsonschema.Schema)
		names, parts = append(append(names, name), required...), append(parts, part)
	}
	parts = slices.DeleteFunc(append(parts, s.If, s.Then, s.Else, s.Not), func(part *jsonschema.Schema) bool { return part == nil })
	for _, part := range parts { // a part's type lacks the fields that it forbids
		names = append(names, r.propertiesOf(part)...)
	}
	if names == nil {
		return r.reduceAll(parts)
	}
	named := Of(Object)
	for _, name := range names {
		named.Fields = append(named.Fields, Field{Name: name, Type: Of(Unknown), IsMentioned: true})
	}
	return append(r.reduceAll(parts), named)
}

// mention returns a type with the same values, and with all fields that the mentions name. If it has them
// already, that is the type itself, which so keeps its name.
func (r *reducer) mention(t *Type, mentions ...*Type) *Type {
	for _, m := range mentions {
		switch {
		case m == t || !r.spend(1):
		case t.Kind == Unknown:
			r.spend(len(t.mentions) / 16)
			t = &Type{Bounds: t.Bounds, mentions: append(slices.Clip(t.mentions), m)}
		case m.Kind == Union || m.Kind == Unknown && m != anyField:
			t = r.mention(r.mention(t, m.Options...), m.mentions...)
		case t.Kind == Union:
			t = r.eachOption(t, func(option *Type) *Type { return r.mention(option, m) })
		case t.Kind == Array && (m.Kind == Array || m == anyField):
			if items := r.mentionIn(t.Items, m.Items); items != t.Items {
				t = &Type{Kind: Array, Description: t.Description, Bounds: t.Bounds, Items: items}
			}
		case t.Kind == Object && (m.Kind == Object || m == anyField):
			t = r.mentionFields(t, m)
		}
	}
	return t
}

// mentionIn takes a part of a type, and the same part of a mention, which is nil for anyField.
func (r *reducer) mentionIn(t, m *Type) *Type {
	switch {
	case m == nil:
		return r.mention(t, anyField)
	case m.saysNothing():
		return t
	}
	return r.mention(t, m)
}

func (r *reducer) mentionFields(t, m *Type) *Type {
	if !r.spend(len(m.Fields) + (len(m.Fields)+1)*len(t.Fields)/64) {
		return t
	}
	result := *t
	result.Name, result.Fields = "", slices.Clone(t.Fields)
	if m.HasOthers || m == anyField {
		result.Others, result.HasOthers = r.mentionIn(t.Others, m.Others), true
		for i, f := range t.Fields {
			if m.Field(f.Name) == nil {
				result.Fields[i].Type = r.mentionIn(f.Type, m.Others)
			}
		}
	}
	for _, named := range m.Fields {
		f := result.Field(named.Name)
		if f == nil && t.Others.Kind != Never {
			result.Fields = append(result.Fields, Field{Name: named.Name, Description: named.Description, Type: t.Others, IsMentioned: true})
			f = &result.Fields[len(result.Fields)-1]
		}
		switch {
		case f == nil:
		case named.IsMentioned && named.Type.Kind == Unknown:
			f.Type = r.mention(f.Type, named.Type.mentions...)
		default:
			f.Type = r.mention(f.Type, named.Type)
		}
	}
	keepsSameOthers := result.Others == t.Others && (result.HasOthers == t.HasOthers || t.Others.Kind == Never)
	if keepsSameOthers && slices.Equal(t.Fields, result.Fields) {
		return t
	}
	return &result
}

// eachOption changes the options of a union. If none changes, it returns the union itself.
func (r *reducer) eachOption(t *Type, change func(*Type) *Type) *Type {
	var options []*Type
	for _, option := range t.Options {
		options = append(options, change(option))
	}
	if slices.Equal(options, t.Options) {
		return t
	}
	return r.union(options...)
}

// closed applies unevaluatedProperties: false. A field can then only have a type that some mention gives it.
func (r *reducer) closed(t *Type) *Type {
	if t.Kind == Union && !r.hasAnyOf {
		return r.eachOption(t, r.closed)
	}
	if t.Kind != Object || t.HasOthers || !r.spend(len(t.Fields)) {
		return t
	}
	result := *t
	result.Name, result.Fields, result.Others = "", slices.Clone(t.Fields), Of(Never)
	for i, f := range t.Fields {
		if f.IsMentioned && f.Type.mentions != nil {
			result.Fields[i].Type = r.union(f.Type.mentions...)
		}
	}
	return &result
}
