package schematype

import (
	"cmp"
	"slices"
)

// intersectionsMax bounds the work for one schema, which allOf within anyOf can make exponential.
const intersectionsMax = 100_000

// Intersect returns the type of the values that both types have.
func Intersect(a, b *Type) *Type { return new(reducer).intersect(a, b) }

func (r *reducer) intersect(a, b *Type) *Type {
	switch r.intersections++; {
	case a.Kind == Unknown:
		return b
	case b.Kind == Unknown || a == b:
		return a
	case r.intersections > intersectionsMax:
		return Of(Unknown)
	case a.Kind == Union || b.Kind == Union:
		var options []*Type
		for _, x := range a.Alternatives() {
			for _, y := range b.Alternatives() {
				options = append(options, r.intersect(x, y))
			}
		}
		return UnionOf(options...)
	case a.Kind != b.Kind && (!a.isNumeric() || !b.isNumeric()):
		return Of(Never)
	}
	t := &Type{Kind: min(a.Kind, b.Kind), Format: cmp.Or(a.Format, b.Format), Description: cmp.Or(a.Description, b.Description)}
	switch t.Kind {
	case Array:
		t.Items = r.intersect(a.Items, b.Items)
	case Object:
		return r.intersectFields(t, a, b)
	case String:
		return intersectValues(t, a.Values, b.Values)
	default:
	}
	return t
}

func intersectValues(t *Type, a, b []string) *Type {
	if a == nil || b == nil {
		t.Values = slices.Concat(a, b)
		return t
	}
	if t.Values = slices.DeleteFunc(slices.Clone(a), func(v string) bool { return !slices.Contains(b, v) }); len(t.Values) == 0 {
		return Of(Never)
	}
	return t
}

func (r *reducer) intersectFields(t, a, b *Type) *Type {
	t.Others = r.intersect(a.Others, b.Others)
	for _, declared := range slices.Concat(a.Fields, b.Fields) {
		if t.Field(declared.Name) != nil {
			continue
		}
		x, y := a.fieldOrOther(declared.Name), b.fieldOrOther(declared.Name)
		f := Field{Name: declared.Name, Description: cmp.Or(x.Description, y.Description), Type: r.intersect(x.Type, y.Type), Required: x.Required || y.Required}
		if f.Type.Kind == Never && f.Required {
			return Of(Never)
		}
		if f.Type.Kind != Never {
			t.Fields = append(t.Fields, f)
		}
	}
	return t
}

func (t *Type) fieldOrOther(name string) Field {
	if f := t.Field(name); f != nil {
		return *f
	}
	return Field{Name: name, Type: t.Others}
}
