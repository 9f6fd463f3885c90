package upcaster

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// CheckConstrained returns an ErrInvalid unless the constraints of a fold, if it has any, can be enforced
// beside some other definitions. folds may include the fold itself, or an earlier version of it.
func CheckConstrained(fold *snapshot.Declared, folds []*snapshot.Declared, upcasters []*Definition) error {
	if !fold.Constrained() {
		return nil
	}
	if err := fold.CheckNumbers(); err != nil {
		return err
	}
	for _, other := range folds {
		if err := fold.CheckBeside(other); err != nil {
			return err
		}
	}
	for _, u := range upcasters {
		if err := u.checkBeforeConstraints(fold); err != nil {
			return err
		}
	}
	return nil
}

// checkBeforeConstraints looks at the steps that a new event may pass before its constraints are
// checked. Tag rules need no check, because they see only an event's stream and data.
func (d *Definition) checkBeforeConstraints(fold *snapshot.Declared) error {
	if d.Category != "" && d.Category != fold.Category() {
		return nil
	}
	const misfit = "the upcaster %s applies to the category %s, whose fold %s has constraints, so "
	for _, p := range d.Programs() {
		if err := snapshot.CheckUnderConstraints(p); err != nil {
			return firn.Errorf(firn.ErrInvalid, misfit+"its step `%.80s` is not allowed: %v", d.Name, fold.Category(), fold.Name(), p, err)
		}
		if d.Numbers != firn.DecimalNumbers && p.Computes() {
			return firn.Errorf(firn.ErrInvalid, misfit+"its step `%.80s` must not compute with binary numbers; write \"numbers: decimal\" in the upcaster", d.Name, fold.Category(), fold.Name(), p)
		}
	}
	return nil
}
