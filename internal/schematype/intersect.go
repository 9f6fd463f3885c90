package schematype

import (
	"cmp"
	"slices"
)

// Intersect returns the type of the values that both types have, or Unknown if that takes too many steps.
func Intersect(a, b *Type) *Type {
	r := &reducer{stepsLeft: stepsMax}
	return r.result(r.intersect(a, b))
}

func (r *reducer) intersect(a, b *Type) *Type {
	switch {
	case !r.spend(1):
		return Of(Unknown)
	case a == b:
		return a
	case a.Kind == Unknown:
		return r.mention(r.bounded(b, a.Bounds), a.mentions...)
	case b.Kind == Unknown:
		return r.intersect(b, a)
	case a.Kind == Union || b.Kind == Union:
		if !r.spend(len(a.Alternatives()) * len(b.Alternatives())) {
			return Of(Unknown)
		}
		var options []*Type
		for _, x := range a.Alternatives() {
			for _, y := range b.Alternatives() {
				options = append(options, r.intersect(x, y))
			}
		}
		return r.union(options...)
	case a.IsTypeless && b.Kind != Object:
		return b
	case b.IsTypeless && a.Kind != Object:
		return a
	case a.Kind != b.Kind && (!a.isNumeric() || !b.isNumeric()):
		return Of(Never)
	}
	t := &Type{Kind: min(a.Kind, b.Kind), Format: cmp.Or(a.Format, b.Format), Description: cmp.Or(a.Description, b.Description)}
	t.Bounds = a.Bounds.and(b.Bounds)
	switch t.Kind {
	case Array:
		t.Items = r.intersect(a.Items, b.Items)
	case Object:
		return r.intersectFields(t, a, b)
	case String:
		return r.intersectValues(t, a.Values, b.Values)
	default:
	}
	return t
}

func (r *reducer) intersectValues(t *Type, a, b []string) *Type {
	if a == nil {
		a, b = b, a
	}
	if t.Values = a; b == nil {
		return t
	}
	if !r.spendOn(a...) || !r.spendOn(b...) {
		return Of(Unknown)
	}
	inB := setOf(b)
	if t.Values = slices.DeleteFunc(slices.Clone(a), func(v string) bool { return !inB[v] }); len(t.Values) == 0 {
		return Of(Never)
	}
	return t
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}

func (r *reducer) intersectFields(t, a, b *Type) *Type {
	t.Others, t.HasOthers, t.IsTypeless = r.intersect(a.Others, b.Others), a.HasOthers || b.HasOthers, a.IsTypeless && b.IsTypeless
	var names []string
	pairs := map[string]*[2]Field{}
	for side, object := range []*Type{a, b} {
		for _, f := range object.Fields {
			if !r.spendOn(f.Name) {
				return Of(Unknown)
			}
			if pairs[f.Name] == nil {
				names, pairs[f.Name] = append(names, f.Name), &[2]Field{{Type: a.Others, IsMentioned: true}, {Type: b.Others, IsMentioned: true}}
			}
			pairs[f.Name][side] = f
		}
	}
	for _, name := range names {
		x, y := pairs[name][0], pairs[name][1]
		f := Field{
			Name: name, Description: cmp.Or(x.Description, y.Description), Type: r.intersect(x.Type, y.Type),
			Required: x.Required || y.Required, IsMentioned: x.IsMentioned && y.IsMentioned,
		}
		switch {
		case f.Type.Kind != Never:
			t.Fields = append(t.Fields, f)
		case f.Required && t.IsTypeless:
			return Of(Unknown)
		case f.Required:
			return Of(Never)
		}
	}
	return t
}
