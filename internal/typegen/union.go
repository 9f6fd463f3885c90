package typegen

import (
	"slices"

	"github.com/firndb/firn/internal/schematype"
)

// unionObjectsMax bounds orderObjects, which compares all pairs.
const unionObjectsMax = 1000

// mergedFieldsMax bounds the merging of options for one schema. Shared parts can make it exponential.
const mergedFieldsMax = 20_000

// unionOf puts a string first, because a decimal would also take one with digits.
func (s *shaper) unionOf(name string, options []*schematype.Type) shape {
	of := func(kinds ...schematype.Kind) []*schematype.Type {
		return slices.DeleteFunc(slices.Clone(options), func(t *schematype.Type) bool { return !slices.Contains(kinds, t.Kind) })
	}
	arrays, objects := of(schematype.Array), of(schematype.Object)
	if len(arrays) > 1 {
		var items []*schematype.Type
		for _, array := range arrays {
			items = append(items, array.Items)
		}
		arrays = []*schematype.Type{{Kind: schematype.Array, Items: s.unionWithin(items)}}
	}
	if !orderObjects(objects) {
		objects = []*schematype.Type{s.merged(objects)}
	}
	var parts []shape
	for _, t := range slices.Concat(of(schematype.String), of(schematype.Boolean, schematype.Integer, schematype.Number), arrays, objects) {
		if len(objects) > 1 {
			parts = append(parts, s.of(name+tagOf(t), t))
		} else {
			parts = append(parts, s.of(name, t))
		}
	}
	if slices.ContainsFunc(parts, func(part shape) bool { return part.kind == unknownKind }) {
		return shape{}
	}
	union := parts[0]
	if len(parts) > 1 {
		union = containing(unionKind, parts...)
	}
	union.nullable = len(of(schematype.Null)) > 0
	return union
}

// unionWithin returns the union of the parts that some options have in one place.
func (s *shaper) unionWithin(parts []*schematype.Type) *schematype.Type {
	if s.mergesLeft -= len(parts); s.mergesLeft < 0 {
		return schematype.Of(schematype.Unknown)
	}
	return schematype.UnionOf(parts...)
}

// merged returns one object for the options that a client cannot tell apart.
func (s *shaper) merged(objects []*schematype.Type) *schematype.Type {
	t := &schematype.Type{Kind: schematype.Object, HasOthers: true, IsTypeless: slices.ContainsFunc(objects, isTypeless)}
	var others []*schematype.Type
	fields := make([]map[string]schematype.Field, len(objects))
	seen := map[string]bool{}
	for i, object := range objects {
		others, fields[i] = append(others, object.Others), map[string]schematype.Field{}
		for _, f := range object.Fields {
			fields[i][f.Name] = f
			if !seen[f.Name] {
				seen[f.Name], t.Fields = true, append(t.Fields, f)
			}
		}
	}
	t.Others = s.unionWithin(others)
	if len(t.Fields)*len(objects) > s.mergesLeft {
		return &schematype.Type{Kind: schematype.Object, Others: schematype.Of(schematype.Unknown), IsTypeless: t.IsTypeless}
	}
	for i := range t.Fields {
		f, types := &t.Fields[i], slices.Clone(others)
		for j := range objects {
			own, has := fields[j][f.Name]
			f.Required = f.Required && own.Required
			if has {
				types[j] = own.Type
			}
		}
		f.Type = s.unionWithin(types)
	}
	return t
}

// tagOf returns a word for one option of a union: its constant, or else its first required field.
func tagOf(option *schematype.Type) string {
	if i := slices.IndexFunc(option.Fields, func(f schematype.Field) bool { return len(f.Type.Values) == 1 }); i >= 0 {
		return pascalCase(option.Fields[i].Type.Values[0])
	}
	if i := slices.IndexFunc(option.Fields, func(f schematype.Field) bool { return f.Required }); i >= 0 {
		return pascalCase(option.Fields[i].Name)
	}
	return ""
}

// orderObjects sorts the options of a union, and reports whether no value then fits one before its own.
// That one would drop some of its fields.
func orderObjects(objects []*schematype.Type) bool {
	if len(objects) > unionObjectsMax {
		return false
	}
	slices.SortStableFunc(objects, func(a, b *schematype.Type) int { return len(neededFields(b)) - len(neededFields(a)) })
	for i, first := range objects {
		for _, later := range objects[i+1:] {
			if !isRecord(first) || !slices.ContainsFunc(neededFields(first), func(f schematype.Field) bool { return excludes(f, later) }) {
				return false
			}
		}
	}
	return true
}

// neededFields returns those without which a client refuses an object. It takes a missing field for null.
func neededFields(object *schematype.Type) []schematype.Field {
	return slices.DeleteFunc(slices.Clone(object.Fields), func(f schematype.Field) bool {
		return !f.Required || slices.ContainsFunc(f.Type.Alternatives(), func(t *schematype.Type) bool { return t.Kind == schematype.Null || t.Kind == schematype.Unknown })
	})
}

// excludes reports whether no value of an object has a field that fits f.
func excludes(f schematype.Field, object *schematype.Type) bool {
	other := object.Field(f.Name)
	if other == nil {
		return object.Others.Kind == schematype.Never
	}
	areChoices := f.Type.Values != nil && other.Type.Values != nil
	return areChoices && !slices.ContainsFunc(f.Type.Values, func(value string) bool { return slices.Contains(other.Type.Values, value) })
}
