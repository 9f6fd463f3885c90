package upcaster

import "slices"

// Exact reports whether a step keeps all digits or compares timestamps as instants, and so may give
// other data than in [Registry.Version5].
func (r *Rules) Exact() bool { return r.hash != r.hash5 }

// ComputesInBinary reports whether a step has arithmetic with binary numbers, where 0.1 * 3 is not 0.3.
func (r *Rules) ComputesInBinary() bool { return r.binary }

// Version5 returns the upcasters as a cluster runs them below cluster version 6: with 15 digits, and
// with timestamps compared as text.
func (r *Registry) Version5() *Registry {
	definitions := make([]*Definition, len(r.definitions))
	for i, d := range r.definitions {
		definitions[i] = d.inVersion5()
	}
	former, _ := combine(definitions) // the steps fit together as before
	return former
}

func (d *Definition) inVersion5() *Definition {
	former := *d
	former.steps = make([]*step, len(d.steps))
	for i, s := range d.steps {
		copied := *s
		copied.operations = slices.Clone(s.operations)
		for j, o := range s.operations {
			copied.operations[j] = o.inVersion5()
		}
		former.steps[i] = &copied
	}
	return &former
}

func (o operation) inVersion5() operation {
	o.program = o.version5
	return o
}
