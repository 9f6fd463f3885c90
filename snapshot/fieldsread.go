package snapshot

import (
	"slices"

	"github.com/firndb/firn/internal/jq"
)

// Reads returns the parts of a state that a constraint of any type can see, or that a rule computes with.
func (d *Declared) Reads() jq.Reads {
	return jq.FieldsRead(d.Programs(), programsOf(d.constraints), programsOf(slices.Concat(d.conserved, d.unique))...)
}

// ReadsWithoutUnique is [Declared.Reads] for erasures, which may change unique values.
func (d *Declared) ReadsWithoutUnique() jq.Reads {
	return jq.FieldsRead(d.Programs(), programsOf(d.constraints), programsOf(d.conserved)...)
}

func programsOf(constraints []constraint) (all []*jq.Program) {
	for _, c := range constraints {
		all = append(all, c.program)
	}
	return all
}
