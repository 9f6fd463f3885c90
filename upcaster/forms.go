package upcaster

import (
	"cmp"
	"slices"
)

// UntaggedForm is a stored type and version that gets no tag with a key, although steps
// make it the same kind of event as one that does. A condition on the tag misses its events.
type UntaggedForm struct {
	Key    string
	Type   string
	Schema uint32
	Like   string // the type that has a rule
}

// UntaggedForms returns the forms that lack a rule when the definitions are in force
// together, sorted. It looks at no events: some forms may never have been stored.
func UntaggedForms(definitions ...*Definition) (lacking []UntaggedForm) {
	categories := map[string]bool{}
	for _, d := range definitions {
		categories[d.Category] = true
	}
	for category := range categories {
		var steps []*step
		var rules []TagRule
		for _, d := range definitions {
			if d.Category == category || d.Category == "" {
				steps, rules = append(steps, d.steps...), append(rules, d.Tags...)
			}
		}
		for _, family := range familiesOf(steps) {
			lacking = append(lacking, untaggedIn(family.forms(), rules)...)
		}
	}
	order := func(a, b UntaggedForm) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Schema, b.Schema))
	}
	slices.SortFunc(lacking, func(a, b UntaggedForm) int { return cmp.Or(order(a, b), cmp.Compare(a.Like, b.Like)) })
	return slices.CompactFunc(lacking, func(a, b UntaggedForm) bool { return order(a, b) == 0 })
}

func untaggedIn(family []typeVersion, rules []TagRule) (lacking []UntaggedForm) {
	like := map[string]string{} // by key
	for i := range rules {
		if slices.ContainsFunc(family, rules[i].appliesTo) {
			like[rules[i].Key] = rules[i].Type
		}
	}
	for key, typ := range like {
		for _, form := range family {
			if !slices.ContainsFunc(rules, func(r TagRule) bool { return r.Key == key && r.appliesTo(form) }) {
				lacking = append(lacking, UntaggedForm{Key: key, Type: form.typ, Schema: form.version, Like: typ})
			}
		}
	}
	return lacking
}

func (t *TagRule) appliesTo(form typeVersion) bool {
	return t.Type == form.typ && (t.version == 0 || t.version == form.version)
}

// Rename is a step that gives events another type.
type Rename struct {
	Category string // "": all
	From, To string
	Schema   uint32 // of the events that it renames
}

// Renames returns the steps that rename.
func (d *Definition) Renames() (all []Rename) {
	for _, s := range d.steps {
		if s.becomes() != s.typ {
			all = append(all, Rename{Category: d.Category, From: s.typ, To: s.renameType, Schema: s.from})
		}
	}
	return all
}
