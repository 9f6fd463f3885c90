package upcaster

import (
	"slices"
)

// ChangedTypes returns the types whose events other rules upcast differently, under all the names that
// renames give them; sorted.
func (r *Rules) ChangedTypes(other *Rules) []string {
	return union(r.typesNotAsIn(other), other.typesNotAsIn(r))
}

func (r *Rules) typesNotAsIn(other *Rules) (types []string) {
	for _, f := range familiesOf(r.allSteps()) {
		if slices.ContainsFunc(f.steps, other.lacks) {
			for _, form := range f.forms() {
				types = append(types, form.typ)
			}
		}
	}
	return types
}

// lacks reports whether no step of the rules does the same as s.
func (r *Rules) lacks(s *step) bool {
	own := r.chains[s.typ].at(s.from)
	if own == nil || own.result() != s.result() {
		return true
	}
	return !slices.EqualFunc(own.operations, s.operations, func(a, b operation) bool { return a.String() == b.String() })
}
