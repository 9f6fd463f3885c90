package dependents

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// OfUpcaster is what depends on a change of an upcaster.
type OfUpcaster struct {
	TagKeys   []string // whose rules change
	Types     []string // that match other events, because renames change
	Untagged  []upcaster.UntaggedForm
	Schedules Schedules // with a condition on these keys or types
	Groups    []string  // that select by them
	NodesDown []string  // that keep the new rules from coming into force

	ended, begun []string // the TagKeys that have no rule afterwards, and those that had none before
	losesRenames bool
}

// UpcasterChange is a new text for some upcasters.
type UpcasterChange struct {
	InForce   []firn.Definition // the upcasters before the change
	Next      []firn.Definition // an empty source deletes
	NodesDown []string          // of the cluster
}

// Dependents finds what depends on the change, before or after it is made.
func (c *UpcasterChange) Dependents(ctx context.Context, store Store) (*OfUpcaster, error) {
	before, after, ownTypes := c.outlines()
	d := &OfUpcaster{Types: renamedDifferently(before, after)}
	rulesBefore, rulesAfter := rulesByKey(before), rulesByKey(after)
	d.TagKeys = differing(rulesBefore, rulesAfter)
	d.ended = slices.DeleteFunc(slices.Clone(d.TagKeys), func(key string) bool { return rulesAfter[key] != nil })
	d.begun = slices.DeleteFunc(slices.Clone(d.TagKeys), func(key string) bool { return rulesBefore[key] != nil })
	kept := renamesOf(after)
	d.losesRenames = slices.ContainsFunc(renamesOf(before), func(r upcaster.Rename) bool { return !slices.Contains(kept, r) })
	if len(d.ended) < len(d.TagKeys) {
		d.NodesDown = c.NodesDown
	}
	known := upcaster.UntaggedForms(before...)
	for _, form := range upcaster.UntaggedForms(after...) {
		if !slices.Contains(known, form) || slices.Contains(ownTypes, form.Type) || slices.Contains(ownTypes, form.Like) {
			d.Untagged = append(d.Untagged, form)
		}
	}
	if len(d.TagKeys)+len(d.Types)+len(d.Untagged) == 0 {
		return d, nil
	}
	return d, errors.Join(d.findGroups(ctx, store), d.findSchedules(ctx, store))
}

// outlines returns the upcasters before and after the change, and the types of the changed ones. Like
// the store's queries, it leaves out those that cannot be read.
func (c *UpcasterChange) outlines() (before, after []*upcaster.Definition, ownTypes []string) {
	for _, d := range c.InForce {
		if u, err := upcaster.ParseOutline(d.Source); err == nil {
			changes := slices.ContainsFunc(c.Next, func(next firn.Definition) bool { return next.Name == d.Name })
			if before = append(before, u); !changes {
				after = append(after, u)
			}
		}
	}
	for _, d := range c.Next {
		if u, err := upcaster.ParseOutline(d.Source); err == nil {
			after, ownTypes = append(after, u), append(ownTypes, u.Types()...)
		}
	}
	return before, after, ownTypes
}

// sets has a set of values for each name.
type sets[T comparable] map[string]map[T]bool

func (s sets[T]) add(name string, value T) {
	if s[name] == nil {
		s[name] = map[T]bool{}
	}
	s[name][value] = true
}

// differing returns the names whose sets differ, sorted.
func differing[T comparable](a, b sets[T]) (names []string) {
	for _, name := range slices.Concat(slices.Collect(maps.Keys(a)), slices.Collect(maps.Keys(b))) {
		if !maps.Equal(a[name], b[name]) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func rulesByKey(all []*upcaster.Definition) sets[string] {
	rules := sets[string]{}
	for _, u := range all {
		for _, rule := range u.Tags {
			rules.add(rule.Key, rule.String())
		}
	}
	return rules
}

func renamesOf(all []*upcaster.Definition) (renames []upcaster.Rename) {
	for _, u := range all {
		renames = append(renames, u.Renames()...)
	}
	return renames
}

// renamedDifferently returns the types to which other events are renamed afterwards, in one
// step or in several.
func renamedDifferently(before, after []*upcaster.Definition) []string {
	next := map[string][]string{}
	byTarget := func(all []*upcaster.Definition) sets[upcaster.Rename] {
		renames := sets[upcaster.Rename]{}
		for _, u := range all {
			for _, r := range u.Renames() {
				renames.add(r.To, r)
				next[r.From] = append(next[r.From], r.To)
			}
		}
		return renames
	}
	types := differing(byTarget(before), byTarget(after))
	for i := 0; i < len(types); i++ {
		for _, later := range next[types[i]] {
			if !slices.Contains(types, later) {
				types = append(types, later)
			}
		}
	}
	slices.Sort(types)
	return types
}

// uses reports whether a query names an affected type, or a tag with an affected key.
func (d *OfUpcaster) uses(m firn.Match) bool {
	affectedTag := func(tag string) bool {
		key, _, hasKey := strings.Cut(tag, ":")
		untagged := slices.ContainsFunc(d.Untagged, func(form upcaster.UntaggedForm) bool { return form.Key == key })
		return hasKey && (untagged || slices.Contains(d.TagKeys, key))
	}
	affectedType := func(typ string) bool { return slices.Contains(d.Types, typ) }
	return slices.ContainsFunc(m, func(item firn.MatchItem) bool {
		return slices.ContainsFunc(item.Tags, affectedTag) || slices.ContainsFunc(item.Types, affectedType)
	})
}

func (d *OfUpcaster) findGroups(ctx context.Context, store Store) error {
	groups, err := store.Groups(ctx)
	for _, g := range groups {
		filter := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes}
		byType := len(g.Types)+len(g.TypePrefixes) > 0 && slices.ContainsFunc(d.Types, filter.WantsType)
		if byType || d.uses(g.Match) {
			d.Groups = append(d.Groups, g.Name)
		}
	}
	return err
}

func (d *OfUpcaster) findSchedules(ctx context.Context, store Store) error {
	guards := func(w *firn.Write) bool { return w.Condition != nil && d.uses(w.Condition.FailIfEventsMatch) }
	for info, err := range store.Schedules(ctx, firn.ScheduleQuery{}) {
		if errors.Is(err, firn.ErrForbidden) {
			return nil // the caller may see no schedules
		}
		if err == nil {
			err = d.Schedules.addIf(ctx, store, &info, guards)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Notes says it in sentences. A new tag or a new name gets none, unless something depends on it already.
func (d *OfUpcaster) Notes() (notes []string) {
	hasDependents := len(d.Groups)+len(d.NodesDown) > 0 || d.Schedules.Count+d.Schedules.Unchecked > 0
	for _, key := range d.TagKeys {
		if slices.Contains(d.ended, key) {
			notes = append(notes, fmt.Sprintf("no rule derives the tags %s:… after this change; conditions, queries and groups on them find only stored tags", key))
		} else if hasDependents || !slices.Contains(d.begun, key) {
			notes = append(notes, fmt.Sprintf("the rules for the tags %s:… change; conditions and queries on them are refused until every node has indexed the history", key))
		}
	}
	if len(d.NodesDown) > 0 {
		notes = append(notes, fmt.Sprintf("indexing waits until these nodes are back up or removed: %s", strings.Join(d.NodesDown, ", ")))
	}
	for _, form := range d.Untagged {
		notes = append(notes, fmt.Sprintf("events stored as %q, version %d, get no tag %s:…, unlike the events of type %q that upcaster steps link them to; conditions on the tag miss them, so add a rule for this type and version",
			form.Type, form.Schema, form.Key, form.Like))
	}
	if len(d.Types) > 0 && (hasDependents || d.losesRenames) {
		notes = append(notes, fmt.Sprintf("renames change which events match conditions and filters on the types %s", some(d.Types)))
	}
	notes = append(notes, d.Schedules.notes("with a condition on these tags or types")...)
	if len(d.Groups) > 0 {
		notes = append(notes, fmt.Sprintf("groups that select by these tags or types, and will not revisit events that they have passed: %d (%s)", len(d.Groups), some(d.Groups)))
	}
	return notes
}
