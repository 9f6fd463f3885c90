package service

import (
	"slices"

	"github.com/firndb/firn/engine"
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
	constrained := slices.DeleteFunc(a.of(command.ClassFold), func(d engine.Definition) bool { return !bodyOf(&d).Constrained })
	if len(constrained) == 0 {
		return nil
	}
	var folds []*snapshot.Declared
	for _, d := range constrained {
		if fold, err := snapshot.Parse([]byte(bodyOf(&d).Source), storedNumbers(&d)); err == nil {
			folds = append(folds, fold)
		}
	}
	var upcasters []*upcaster.Definition
	for _, d := range a.of(command.ClassUpcaster) {
		if u, err := upcaster.Parse([]byte(bodyOf(&d).Source), storedNumbers(&d)); err == nil {
			upcasters = append(upcasters, u)
		}
	}
	for _, fold := range folds {
		if err := upcaster.CheckConstrained(fold, folds, upcasters); err != nil {
			return err
		}
	}
	return nil
}
