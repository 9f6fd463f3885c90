package planned

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// OfErasure returns the plan of an erasure's dry run. It has only what every caller gets to see.
func OfErasure(e *firn.Erasure) string {
	var effects []string
	for _, t := range e.Types {
		effects = append(effects, Of(t.Type, strings.Join(t.Fields, "\x00")))
	}
	for _, f := range e.Findings {
		if f.Kind != firn.FindingDelivered {
			effects = append(effects, Of(f.Kind, f.Type, f.Path))
		}
	}
	slices.Sort(effects)
	return Of(e.Target(), e.Repeated, e.Schedules > 0, e.SharedEvents > 0, len(e.NeedsForce) > 0, slices.Compact(effects))
}
