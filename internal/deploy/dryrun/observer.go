package dryrun

import (
	"context"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/upcaster"
)

// observer sees the events of a fold, a view or an upcaster, and has the notes on it. The checks, the plan
// and the tests differ only in the events that they show it. Its memory does not grow with their number.
//
// A note stops a deployment, so each must have evidence of a mistake, and say how to avoid it.
type observer struct {
	options  *Options
	class    firn.DefinitionClass
	filter   Filter
	fixed    []string                 // notes that need no events
	locate   func(at []string) string // see [Locator]; may be nil
	deployed *observer                // of the version in force, which sees the events as they are before the change; may be nil

	mu          sync.Mutex
	events      uint64
	names       *namecheck.Checker
	overwritten map[string]*overwrites // by type
	empty       map[string]bool        // see [namecheck.Scope]

	// Set by notes.
	slips      []namecheck.Slip
	notedTypes []string
}

func newObserver(o *Options, class firn.DefinitionClass, filter Filter, expressions []*namecheck.Expression) *observer {
	filter.met = map[string]bool{}
	return &observer{options: o, class: class, filter: filter, names: namecheck.NewChecker(expressions...), overwritten: map[string]*overwrites{}}
}

func (f *Follower) observer(o *Options) *observer {
	filter := Filter{Categories: f.categories(), Types: slices.Concat(f.Types, f.RememberedTypes), fold: f.Fold}
	for _, prefix := range f.Prefixes {
		if prefix != prefixOf(firn.Category(prefix)) {
			filter.Prefixes = append(filter.Prefixes, prefix)
		}
	}
	w := newObserver(o, f.Class, filter, f.expressions())
	w.fixed = namecheck.MissedFields(f.Fold)
	return w
}

// upcasterObserver watches stored events.
func upcasterObserver(u *upcaster.Definition, o *Options) *observer {
	filter := Filter{Categories: []string{u.Category}, Types: u.Types()}
	for i := range u.Personal {
		filter.Types = append(filter.Types, u.Personal[i].Type)
	}
	w := newObserver(o, firn.UpcasterDefinition, filter, namecheck.PathsOf(u))
	for _, typ := range u.RenamesTo() {
		w.filter.met[typ] = true
	}
	return w
}

// metTypesMax limits the types that are kept only as near names.
const metTypesMax = 1000

// watch takes an event as the definition gets it. A nil observer watches nothing.
func (w *observer) watch(e *firn.Event) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events++
	w.names.Watch(e)
	for typ := range e.Types() {
		if !w.filter.met[typ] && (len(w.filter.met) < metTypesMax || slices.Contains(w.filter.Types, typ)) {
			w.filter.met[typ] = true
		}
	}
}

// watchRow takes the values of a view's row after an event; nil if there is no such row.
func (w *observer) watchRow(columns []string, values []any) {
	if w == nil || values == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.empty == nil {
		w.empty = map[string]bool{}
		for _, column := range columns {
			w.empty[column] = true
		}
	}
	for i := 0; i < len(values) && len(w.empty) > 0; i++ {
		if values[i] != nil {
			delete(w.empty, columns[i])
		}
	}
}

// notes returns what looks like a mistake, once all events have been watched.
func (w *observer) notes(ctx context.Context, names *Names) ([]string, error) {
	u, err := names.unmatched(ctx, &w.filter)
	if err == nil {
		w.slips, err = w.findSlips(ctx, names)
	}
	w.notedTypes = u.types
	return slices.Concat(u.notes, w.slipNotes(), w.overwriteNotes(), w.fixed), err
}

// About begins notes with what they are about, such as "view pay".
func About(subject string, notes []string) (all []string) {
	for _, note := range notes {
		all = append(all, subject+": "+note)
	}
	return all
}

// AddNotes adds the notes on a definition that changes. Those that its deployed version has too are no
// reason to stop the change, so they are only remarks.
func (e *Effects) AddNotes(subject string, notes, ofDeployed []string) {
	fresh, old := splitKnown(About(subject, notes), About(subject, ofDeployed))
	e.Warnings, e.Notes = append(e.Warnings, fresh...), append(e.Notes, old...)
}

// splitKnown takes notes that begin with their subjects.
func splitKnown(notes, known []string) (fresh, old []string) {
	names := map[string]bool{}
	for _, note := range known {
		names[NoteName(note)] = true
	}
	for _, note := range notes {
		if names[NoteName(note)] {
			old = append(old, note)
		} else {
			fresh = append(fresh, note)
		}
	}
	return fresh, old
}
