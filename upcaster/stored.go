package upcaster

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// ParseStored is [Parse] for an upcaster that a store has. It computes as it does there.
func ParseStored(stored *firn.Definition) (*Definition, error) {
	d, err := (&reader{numbers: stored.Numbers, lenient: stored.Lenient}).definition(stored.Source)
	if err != nil || stored.SnapshotsOf == "" {
		return d, err
	}
	earlier, err := (&reader{numbers: d.Numbers, lenient: true}).definition([]byte(stored.SnapshotsOf))
	if err != nil {
		return nil, err
	}
	was, is := earlier.jqOperations(), d.jqOperations()
	for i := range min(len(was), len(is)) {
		is[i].inSnapshots = was[i].inSnapshots
	}
	return d, nil
}

func (d *Definition) jqOperations() (all []*operation) {
	for _, s := range d.steps {
		for i := range s.operations {
			if o := &s.operations[i]; o.kind == jqOp {
				all = append(all, o)
			}
		}
	}
	return all
}

// AddsDefaults reports whether the upcaster gives the data of an earlier one, wherever that has succeeded.
// See [jq.AddsDefaults].
func (d *Definition) AddsDefaults(earlier *Definition) bool {
	keepsResults := func(was, is operation) bool {
		if was.kind == jqOp && is.kind == jqOp {
			return jq.AddsDefaults(was.program.String(), is.program.String())
		}
		return was.String() == is.String()
	}
	return d.Numbers == earlier.Numbers && slices.EqualFunc(earlier.steps, d.steps, func(was, is *step) bool {
		return was.typ == is.typ && was.from == is.from && was.result() == is.result() && slices.EqualFunc(was.operations, is.operations, keepsResults)
	})
}

// MayRefuse reports whether a step may fail where it would not if its upcaster were lenient.
func (r *Rules) MayRefuse() bool { return r.mayRefuse }
