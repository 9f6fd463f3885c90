package upcaster

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Rollback is the removal of the steps that lead from an old shape of a type to today's. Afterwards,
// events that are stored in the old shape and events that are stored in a newer one are read differently.
type Rollback struct {
	Type     string // of the old shape
	Version  uint32
	Upcaster string // that has the last of the steps

	before, after *Registry
	categories    []string // sorted; "" stands for all that neither registry names
	steps         []*step  // from the old shape to today's
}

// Rollbacks returns those that replacing the registry with another would make.
func (r *Registry) Rollbacks(after *Registry) (all []*Rollback) {
	for _, category := range categoriesOf(r, after) {
		for _, steps := range r.For(category).removedIn(after.For(category)) {
			i := slices.IndexFunc(all, func(b *Rollback) bool { return slices.Equal(b.steps, steps) })
			if i < 0 {
				i = len(all)
				all = append(all, &Rollback{
					Type: steps[0].typ, Version: steps[0].from, Upcaster: steps[len(steps)-1].upcaster,
					before: r, after: after, steps: steps,
				})
			}
			all[i].categories = append(all[i].categories, category)
		}
	}
	return all
}

func categoriesOf(a, b *Registry) []string {
	return union([]string{""}, slices.Collect(maps.Keys(a.categories)), slices.Collect(maps.Keys(b.categories)))
}

// allSteps returns them by type and version.
func (r *Rules) allSteps() (steps []*step) {
	for _, typ := range slices.Sorted(maps.Keys(r.chains)) {
		for _, l := range r.chains[typ].steps {
			steps = append(steps, l.step)
		}
	}
	return steps
}

// stepsFrom returns the steps that an event passes through, and the form in which it is read.
func (r *Rules) stepsFrom(form typeVersion) (steps []*step, read typeVersion) {
	for l := r.chains[form.typ].at(form.version); l != nil; l = l.target.at(l.to) {
		steps, form = append(steps, l.step), l.result()
	}
	return steps, form
}

// removedIn returns, for each oldest form that other rules no longer upcast, the steps from it to today's.
func (r *Rules) removedIn(after *Rules) (all [][]*step) {
	removed := slices.DeleteFunc(r.allSteps(), func(s *step) bool { return after.Applies(s.typ, s.from) })
	for _, s := range removed {
		if slices.ContainsFunc(removed, func(earlier *step) bool { return earlier.result() == s.source() }) {
			continue
		}
		steps, today := r.stepsFrom(s.source())
		if _, read := after.stepsFrom(today); read != s.source() { // otherwise a rename is turned around
			all = append(all, steps)
		}
	}
	return all
}

// Category returns the category of the affected events, or "" if there are several.
func (b *Rollback) Category() string {
	if len(b.categories) > 1 {
		return ""
	}
	return b.categories[0]
}

// Covers reports whether a stream loses the steps.
func (b *Rollback) Covers(stream string) bool {
	category := firn.Category(stream)
	if b.before.categories[category] == nil && b.after.categories[category] == nil {
		category = ""
	}
	return !firn.IsSystem(stream) && slices.Contains(b.categories, category)
}

// Types returns the types under which the affected events may be stored; sorted.
func (b *Rollback) Types() []string {
	today := []string{b.today().typ}
	return union(today, b.before.StoredTypes(today, nil))
}

// IsNew reports whether an event that is stored with a type and schema version has a newer shape than the old one.
func (b *Rollback) IsNew(stream, typ string, schema uint32) bool {
	form := typeVersion{typ, version(schema)}
	return b.Covers(stream) && slices.ContainsFunc(b.steps, func(s *step) bool { return s.result() == form })
}

// IsOld reports whether such an event is read in the old shape after the rollback.
func (b *Rollback) IsOld(stream, typ string, schema uint32) bool {
	_, read := b.after.For(firn.Category(stream)).stepsFrom(typeVersion{typ, version(schema)})
	return b.Covers(stream) && read == b.steps[0].source()
}

// OnlyVersion reports whether the steps change neither the data nor the type.
func (b *Rollback) OnlyVersion() bool {
	return !slices.ContainsFunc(b.steps, func(s *step) bool { return len(s.outline) > 0 || s.becomes() != s.typ })
}

// SharesUpcaster reports whether an upcaster has steps of both rollbacks.
func (b *Rollback) SharesUpcaster(other *Rollback) bool {
	return slices.ContainsFunc(b.steps, func(s *step) bool {
		return slices.ContainsFunc(other.steps, func(o *step) bool { return o.upcaster == s.upcaster })
	})
}

// RenamedNames returns the types and the fields, such as money.cents, that the steps rename or move.
// The value is true for a name that readers get, and false for a former one.
func (d *Definition) RenamedNames() map[string]bool {
	isCurrent := map[string]bool{}
	dotted := func(path string) string { return strings.ReplaceAll(strings.TrimPrefix(path, "/"), "/", ".") }
	for _, s := range d.steps {
		if s.renameType != "" {
			isCurrent[s.typ], isCurrent[s.renameType] = false, true
		}
		for _, o := range s.outline {
			if o.kind == renameOp || o.kind == moveOp {
				isCurrent[dotted(o.path.String())], isCurrent[dotted(o.to.String())] = false, true
			}
		}
	}
	return isCurrent
}

func (b *Rollback) today() typeVersion { return b.steps[len(b.steps)-1].result() }

// String names both shapes for messages.
func (b *Rollback) String() string {
	return fmt.Sprintf("from %s version %d to %s version %d", clip(b.today().typ), b.today().version, clip(b.Type), b.Version)
}
