package dryrun

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Succession decides how the next version of a fold, a view or an upcaster computes. Nodes store
// the result, and plans foresee it.
type Succession struct {
	BeforeVersion8 bool // of the cluster, whose nodes may not know other rules than lenient ones
	Moves          bool // the change is a deployment, which moves a lenient definition even if its source stays
}

// Complete sets Lenient and SnapshotsOf. earlier has versions of the name, and ends with the latest.
func (s Succession) Complete(next *firn.Definition, earlier ...firn.Definition) {
	if len(next.Source) == 0 || next.Class == firn.SchemaDefinition {
		return
	}
	var latest firn.Definition
	if len(earlier) > 0 {
		latest = earlier[len(earlier)-1]
	}
	next.Lenient = s.BeforeVersion8 || latest.Lenient && !s.Moves && bytes.Equal(latest.Source, next.Source)
	if next.Lenient || next.Class == firn.ViewDefinition {
		return
	}
	for i, d := range slices.Backward(earlier) {
		if d.SnapshotsOf == "" && i < len(earlier)-1 {
			continue
		}
		base := d
		base.Source = []byte(cmp.Or(d.SnapshotsOf, string(d.Source)))
		switch {
		case addsDefaults(d, *next):
			next.SnapshotsOf = string(base.Source)
		case d.SnapshotsOf != "" && addsDefaults(base, *next): // the shared snapshots may rest on a default that next lacks
			next.SnapshotsOf = string(d.Source)
		default:
			continue
		}
		if next.SnapshotsOf == string(next.Source) {
			next.SnapshotsOf = ""
		}
		return
	}
}

func addsDefaults(earlier, later firn.Definition) bool {
	earlier.SnapshotsOf, later.SnapshotsOf = "", ""
	if later.Class == firn.FoldDefinition {
		return parseAndCompare(snapshot.ParseStored, (*snapshot.Declared).AddsDefaults, &later, &earlier)
	}
	return parseAndCompare(upcaster.ParseStored, (*upcaster.Definition).AddsDefaults, &later, &earlier)
}

// parseAndCompare reports false if either cannot be read.
func parseAndCompare[T any](parse func(*firn.Definition) (T, error), holds func(a, b T) bool, a, b *firn.Definition) bool {
	first, errFirst := parse(a)
	second, errSecond := parse(b)
	return errFirst == nil && errSecond == nil && holds(first, second)
}
