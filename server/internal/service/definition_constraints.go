package service

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// checkConstraints returns an error unless all constraints can be enforced. It passes over definitions
// that cannot be read, because their categories take no appends under constraints anyway.
func (a *definitionsAfter) checkConstraints() error {
	if len(a.defined(command.ClassFold))+len(a.defined(command.ClassUpcaster)) == 0 {
		return nil
	}
	var folds []*snapshot.Declared
	for _, c := range a.model.folds {
		if fold := c.get().fold; fold != nil && fold.Constrained() {
			folds = append(folds, fold)
		}
	}
	for _, fold := range folds {
		if err := upcaster.CheckConstrained(fold, folds, a.model.joined().readable); err != nil {
			return err
		}
	}
	return nil
}
