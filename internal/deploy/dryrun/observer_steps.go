package dryrun

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/upcaster"
)

// upcasterObserver watches stored events. The registry has u and all other upcasters.
func upcasterObserver(u *upcaster.Definition, registry *upcaster.Registry, o *Options) *observer {
	filter := Filter{Categories: []string{u.Category}, Types: u.Types()}
	for i := range u.Personal {
		filter.Types = append(filter.Types, u.Personal[i].Type)
	}
	w := newObserver(o, firn.UpcasterDefinition, filter, namecheck.PathsOf(u))
	for _, typ := range u.RenamesTo() {
		w.filter.met[typ] = true
	}
	w.steps = map[string]*stepEvents{}
	for _, step := range u.DescribeSteps() {
		if known := w.steps[step.Type]; known == nil || step.From < known.from {
			w.steps[step.Type] = &stepEvents{registry: registry, from: step.From}
		}
	}
	return w
}

// stepEvents says whether the steps for one type fit the versions of its events.
type stepEvents struct {
	registry *upcaster.Registry
	from     uint32 // the first version that has a step

	converted bool   // some event gets a step
	stranded  uint32 // the newest earlier version that events have and keep; 0: none
}

// add does nothing on nil.
func (s *stepEvents) add(e *firn.Event) {
	if s == nil || s.converted {
		return
	}
	s.converted = s.registry.For(firn.Category(e.Stream)).Applies(e.Type, e.Schema)
	if version := max(e.Schema, 1); version < s.from && !s.registry.LeadsTo(e) {
		s.stranded = max(s.stranded, version)
	}
}

func (w *observer) stepNotes() (notes []string) {
	for typ, s := range w.steps {
		if !s.converted && s.stranded > 0 {
			notes = append(notes, fmt.Sprintf("no step converts an event of the type %s, because they have version %d and the steps begin at %d; "+
				"correct from, or add a step from version %[2]d, which need not change anything", typ, s.stranded, s.from))
		}
	}
	slices.Sort(notes)
	return notes
}
