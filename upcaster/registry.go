package upcaster

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// Registry has all upcasters that are in force. It does not change.
type Registry struct {
	categories map[string]*Rules // categories that a definition names
	others     *Rules            // for every other category, and for streams without one
	tags       []TagRule         // only for Check: a store adds tags once their rules are in force

	definitions []*Definition
}

// noRules are the rules for system streams.
var noRules = newRules(nil)

// NewRegistry combines definitions. Those of a category apply together with
// those of every stream. The error is an ErrInvalid that names every step that
// does not fit the others, and its definition.
func NewRegistry(definitions ...*Definition) (*Registry, error) {
	r, misfits := combine(definitions)
	if len(misfits) == 0 {
		return r, nil
	}
	faults := make([]string, len(misfits))
	for i, m := range misfits {
		faults[i] = m.Upcaster + ": " + m.Why
	}
	slices.Sort(faults)
	faults = slices.Compact(faults)
	shown := faults[:min(len(faults), strictyaml.FaultsMax)]
	return nil, strictyaml.Refused(shown, len(faults)-len(shown))
}

// Misfit is a step that does not fit those of other definitions.
type Misfit struct {
	Upcaster string
	Line     int // in its text
	Why      string
}

// Misfits returns the steps because of which [NewRegistry] refuses some definitions.
func Misfits(definitions ...*Definition) []Misfit {
	_, misfits := combine(definitions)
	return misfits
}

func combine(definitions []*Definition) (r *Registry, misfits []Misfit) {
	r = &Registry{categories: map[string]*Rules{"": nil}, definitions: slices.Clone(definitions)}
	for _, d := range definitions {
		r.categories[d.Category] = nil
		r.tags = append(r.tags, d.Tags...)
	}
	seen := map[Misfit]bool{}
	for _, category := range slices.Sorted(maps.Keys(r.categories)) {
		var steps []*step
		for _, d := range definitions {
			if d.Category == category || d.Category == "" {
				steps = append(steps, d.steps...)
			}
		}
		chains, wrong := join(steps)
		for _, f := range wrong {
			if m := (Misfit{f.step.upcaster, f.step.line, f.why}); !seen[m] {
				seen[m], misfits = true, append(misfits, m)
			}
		}
		if len(wrong) == 0 {
			r.categories[category] = newRules(chains)
		}
	}
	r.others = r.categories[""]
	delete(r.categories, "")
	return r, misfits
}

// Types returns those that the steps for all streams, and for the wanted categories, read or produce.
func (r *Registry) Types(wanted func(category string) bool) []string {
	lists := [][]string{slices.Sorted(maps.Keys(r.others.Versions()))}
	for category, rules := range r.categories {
		if wanted(category) {
			lists = append(lists, slices.Sorted(maps.Keys(rules.Versions())))
		}
	}
	return union(lists...)
}

// Categories returns those that have upcasters of their own.
func (r *Registry) Categories() []string { return slices.Sorted(maps.Keys(r.categories)) }

// For returns the rules of a category; "" is for streams without one.
func (r *Registry) For(category string) *Rules {
	if rules := r.categories[category]; rules != nil {
		return rules
	}
	if strings.HasPrefix(category, "$") {
		return noRules
	}
	return r.others
}

// Upcast converts an event to today's shape, in place, and reports whether it
// has changed. It does not allocate if nothing applies. After an error the
// event is unchanged; the error is one of [Rules.Apply].
func (r *Registry) Upcast(ctx context.Context, e *firn.Event) (bool, error) {
	if len(r.categories) == 0 && r.others.Empty() || firn.IsSystem(e.Stream) {
		return false, nil
	}
	rules := r.For(firn.Category(e.Stream))
	if !rules.Applies(e.Type, e.Schema) {
		return false, nil
	}
	out, err := rules.apply(ctx, Shape{Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data}, e)
	if err != nil {
		return false, err
	}
	e.StoredType, e.TypesBetween = rules.storedName(e.Type, out.Type), rules.namesBetween(e.Type, e.Schema)
	e.Type, e.Schema, e.Data, e.LostDigits = out.Type, out.Schema, out.Data, e.LostDigits || out.Rounded
	return true, nil
}

// Rename gives an event the names that [Registry.Upcast] would, also if a step fails on its data, or
// the steps up to the first one are missing.
func (r *Registry) Rename(e *firn.Event) {
	rules, stored, from := r.For(firn.Category(e.Stream)), e.Type, version(e.Schema)
	if c := rules.chains[stored]; c != nil {
		from = max(from, c.first)
	}
	for l := rules.chains[stored].at(from); l != nil; l = l.target.at(l.to) {
		e.Type = l.becomes()
	}
	e.StoredType, e.TypesBetween = rules.storedName(stored, e.Type), rules.namesBetween(stored, from)
}

// LeadsTo reports whether a step gives events the type and version that this one has.
func (r *Registry) LeadsTo(e *firn.Event) bool {
	return r.For(firn.Category(e.Stream)).leadTo[typeVersion{e.Type, version(e.Schema)}]
}

// StoredTypes returns other stored types whose events may get one of the wanted
// types while they are upcast, in any category; sorted. A reader must select
// these as well, and drop the events that [firn.Query.WantsEvent] does not want
// after upcasting, because not every version of a type may be renamed.
func (r *Registry) StoredTypes(types, prefixes []string) []string {
	lists := [][]string{r.others.StoredTypes(types, prefixes)}
	for _, rules := range r.categories {
		lists = append(lists, rules.StoredTypes(types, prefixes))
	}
	return union(lists...)
}

// Names returns the [firn.Event.Types] that a stored event has after upcasting. It does not
// run the steps.
func (r *Registry) Names(stream, typ string, schema uint32) []string {
	rules := r.For(firn.Category(stream))
	first := rules.chains[typ].at(version(schema))
	if first == nil || firn.IsSystem(stream) {
		return []string{typ}
	}
	e := firn.Event{Type: first.today(), StoredType: rules.storedName(typ, first.today()), TypesBetween: rules.namesBetween(typ, schema)}
	return slices.Collect(e.Types())
}
