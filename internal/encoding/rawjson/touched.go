package rawjson

import "slices"

// Touched returns the part of v that [Value.Merge] with a patch can change: of two
// objects the members that both have, else the whole. It does not share anything
// that a later change of v would change.
func (v *Value) Touched(patch *Value) Value {
	from, in := patch.object(), v.object()
	if from == nil || in == nil {
		return v.Closed()
	}
	type place struct {
		at    int
		patch *Value
	}
	var places []place
	for i := range from.members {
		m := &from.members[i]
		if m.value.Kind() == None {
			continue
		}
		if at := in.find(&m.name); at >= 0 {
			places = append(places, place{at, &m.value})
		}
	}
	slices.SortFunc(places, func(a, b place) int { return a.at - b.at })
	part := EmptyObject()
	for _, p := range places {
		m := &in.members[p.at]
		part.open.add(m.name, m.value.Touched(p.patch))
	}
	return part
}
