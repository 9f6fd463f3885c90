package snapshot

import (
	"slices"

	"github.com/firndb/firn/internal/jq"
)

// Reads returns the parts of a state that a constraint of any type can see, or that a rule computes with.
func (d *Declared) Reads() jq.Reads {
	return d.readsOf(slices.Concat(d.constraints, d.conserved, d.unique))
}

// ReadsWithoutUnique is [Declared.Reads] for erasures, which may change unique values.
func (d *Declared) ReadsWithoutUnique() jq.Reads {
	return d.readsOf(slices.Concat(d.constraints, d.conserved))
}

func (d *Declared) readsOf(constraints []constraint) jq.Reads {
	var conditions []*jq.Program
	for _, c := range constraints {
		conditions = append(conditions, c.program)
	}
	return jq.FieldsRead(d.Programs(), conditions)
}

// FieldsRead returns the names of the fields in [Declared.Reads], at any depth. It leaves out those
// that are read without their names, as by .[].
func (d *Declared) FieldsRead() []string { return d.Reads().Names() }
