package snapshot

import "github.com/firndb/firn"

// TypedConstraint is a constraint with the key under which it is declared.
type TypedConstraint struct {
	Constraint
	Type firn.ConstraintType // "": the key is constraints
}

// Describe names it, as in "the unique constraint email".
func (c TypedConstraint) Describe() string { return c.Type.Describe(c.Name) }

// AllConstraints returns those under constraints, conserved and unique. A nil fold has none.
func (d *Declared) AllConstraints() (all []TypedConstraint) {
	if d == nil {
		return nil
	}
	add := func(key firn.ConstraintType, constraints []constraint) {
		for _, c := range constraints {
			all = append(all, TypedConstraint{c.Constraint, key})
		}
	}
	add("", d.constraints)
	add(firn.ConservedConstraint, d.conserved)
	add(firn.UniqueConstraint, d.unique)
	return all
}
