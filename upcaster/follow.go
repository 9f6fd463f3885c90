package upcaster

import (
	"fmt"
	"slices"
)

// followedName names the parts of a [Personal] that were derived from steps. The first rule of
// such a part repeats one declared part, and the others say where that is in other forms. They
// are plain rules, so a release that follows no steps erases the same by them.
const followedName = "firn.followed"

// scope has what is in force for one category and one key of subjects.
type scope struct {
	category string // "": the categories that no upcaster names
	families []family
	rules    []*PersonalRule // as declared
	tags     []TagRule
	local    map[string]bool // the types that have steps in some categories only
}

// follow adds the rules for the other forms of the declared ones, and notes what it cannot follow.
func (p *Personal) follow(upcasters []*Definition) {
	categories, local := []string{""}, map[string]bool{}
	for _, d := range upcasters {
		categories = append(categories, d.Category)
		for _, s := range d.steps {
			local[s.typ] = local[s.typ] || d.Category != ""
		}
	}
	slices.Sort(categories)
	declared := p.parts
	p.gaps, p.untagged, p.doubts = map[string][]gap{}, map[string][]Unfollowed{}, map[string][]Unfollowed{}
	for _, category := range slices.Compact(categories) {
		s := newScope(category, upcasters, declared)
		s.local = local
		var gaps []gap
		for i := range s.families {
			f := &s.families[i]
			for _, rule := range s.rules {
				if slices.ContainsFunc(f.forms(), rule.appliesTo) {
					gaps = append(gaps, p.followRule(s, f, rule)...)
				}
			}
			if s.hasPersonal(f) {
				p.untagged[category] = append(p.untagged[category], s.untagged(f)...)
				p.doubts[category] = append(p.doubts[category], s.doubts(f)...)
			}
		}
		p.gaps[category] = gaps
	}
}

func newScope(category string, upcasters, declared []*Definition) *scope {
	s := &scope{category: category}
	var steps []*step
	for _, d := range upcasters {
		if d.Category == "" || d.Category == category {
			steps = append(steps, d.steps...)
		}
	}
	s.families = familiesOf(steps)
	for _, d := range declared {
		if d.Category == "" || d.Category == category {
			s.tags = append(s.tags, d.Tags...)
			for i := range d.Personal {
				s.rules = append(s.rules, &d.Personal[i])
			}
		}
	}
	return s
}

func (p *Personal) followRule(s *scope, f *family, rule *PersonalRule) (gaps []gap) {
	parts := rule.split()
	var places []place
	for i := range parts {
		at, inData := parts[i].place(i)
		if !inData {
			continue
		}
		reuse := f.reuse(rule.Type, at.path)
		if rule.version != 0 || reuse == nil {
			places = append(places, at)
			continue
		}
		why := fmt.Sprintf("%s is not the same field in all versions, and the rule names no version", at.path)
		for _, form := range f.forms() {
			gaps = append(gaps, gap{Unfollowed: unfollowed(form, reuse, why)})
		}
	}
	t := f.trace(places, rule.appliesTo, func(form typeVersion) bool {
		return slices.ContainsFunc(s.rules, func(r *PersonalRule) bool { return r.version != 0 && r.appliesTo(form) })
	})
	for i := range parts {
		var derived []PersonalRule
		for _, form := range f.forms() {
			derived = append(derived, s.derive(&parts[i], i, form, t.places[form])...)
		}
		// Versions after today's need no step, and have today's fields.
		if rule.version == 0 && (s.category != "" || !s.local[f.today.typ]) {
			derived = mergeVersions(derived, f.today)
		}
		p.addFollowed(s.category, parts[i], derived)
	}
	for _, form := range f.forms() {
		gaps = append(gaps, s.gaps(f, form, t.losses[form])...)
	}
	if rule.version == 0 {
		for _, at := range places {
			gaps = append(gaps, doubles(f, rule.Type, at, &t)...)
		}
	}
	return gaps
}

// derive returns the rules for the n-th part of a declared rule in one form.
func (s *scope) derive(part *PersonalRule, n int, form typeVersion, places []place) (derived []PersonalRule) {
	rule := *part
	rule.Type, rule.version = form.typ, form.version
	own, inData := part.place(n)
	if !inData {
		if s.declares(form, part.Parts()[0]) {
			return nil
		}
		return []PersonalRule{rule}
	}
	for _, at := range places {
		if at.part != n || at.path == own.path && part.appliesTo(form) {
			continue
		}
		at, ok := s.yield(form, at)
		if !ok {
			continue
		}
		if !rule.allData {
			rule.data, rule.item = []field{newField(string(at.path), []byte(at.value))}, string(at.item)
		}
		derived = append(derived, rule)
	}
	return derived
}

func (s *scope) declares(form typeVersion, part string) bool {
	return slices.ContainsFunc(s.rules, func(r *PersonalRule) bool { return r.appliesTo(form) && slices.Contains(r.Parts(), part) })
}

// yield lets the rules that are declared for a form go before a place that was followed there.
// The place gets their replacement and item, and ok is false if they leave no room for it.
func (s *scope) yield(form typeVersion, at place) (_ place, ok bool) {
	for _, r := range s.rules {
		if !r.appliesTo(form) {
			continue
		}
		if r.allData || at.path == "" {
			return at, false
		}
		for _, f := range r.data {
			switch declared := path(f.text); {
			case declared == at.path:
				at.value, at.item = string(f.value), path(r.item)
			case declared.covers(at.path), r.item != "" && at.path.covers(declared):
				return at, false
			}
		}
	}
	return at, true
}

// mergeVersions makes one rule without a version of those that are equal in all versions up to today's.
func mergeVersions(rules []PersonalRule, today typeVersion) (merged []PersonalRule) {
	versions := map[string]uint32{}
	for i := range rules {
		versions[rules[i].effect()]++
	}
	for _, r := range rules {
		switch {
		case r.Type != today.typ || versions[r.effect()] != today.version:
			merged = append(merged, r)
		case r.version == today.version:
			r.version = 0
			merged = append(merged, r)
		}
	}
	return merged
}

// addFollowed adds the rules that were derived from a declared part, unless all categories have them.
func (p *Personal) addFollowed(category string, part PersonalRule, derived []PersonalRule) {
	for _, d := range p.parts {
		if d.Name != followedName || d.Category != "" || len(d.Personal) == 0 || !d.Personal[0].equal(part) {
			continue
		}
		derived = slices.DeleteFunc(derived, func(r PersonalRule) bool { return slices.ContainsFunc(d.Personal, r.equal) })
	}
	for chunk := range slices.Chunk(derived, followedRulesMax) {
		d := &Definition{Name: followedName, Category: category, Personal: append([]PersonalRule{part}, chunk...)}
		for i := range d.Personal {
			d.Personal[i].category = category
		}
		d.linkFollowed()
		p.parts = append(p.parts, d)
	}
}

// followedRulesMax keeps a derived part well within the limits of a definition.
const followedRulesMax = 32

// linkFollowed tells the rules of a derived part which declared part they stand for.
func (d *Definition) linkFollowed() {
	if d.Name != followedName || len(d.Personal) == 0 || len(d.Personal[0].Parts()) != 1 {
		return
	}
	for i := range d.Personal[1:] {
		d.Personal[i+1].origin = &d.Personal[0]
	}
}

// split returns a rule for each of the rule's parts.
func (p *PersonalRule) split() (parts []PersonalRule) {
	add := func(part PersonalRule) {
		part.Type, part.Subject, part.category, part.version, part.id = p.Type, p.Subject, p.category, p.version, p.id
		parts = append(parts, part)
	}
	if p.allData {
		add(PersonalRule{allData: true})
	}
	for _, f := range p.data {
		add(PersonalRule{data: []field{f}, item: p.item})
	}
	for _, f := range p.metadata {
		add(PersonalRule{metadata: []field{f}})
	}
	for _, key := range p.tagKeys {
		add(PersonalRule{tagKeys: []string{key}, item: p.item})
	}
	return parts
}

// place returns where the only part of a rule is. Steps change neither metadata nor tags.
func (p *PersonalRule) place(n int) (_ place, inData bool) {
	if len(p.data) == 0 {
		return place{part: n, value: "{}"}, p.allData
	}
	return place{n, path(p.data[0].text), string(p.data[0].value), path(p.item)}, true
}

// effect identifies what a rule does, apart from its version and category.
func (p *PersonalRule) effect() string {
	return fmt.Sprintf("%q %q %q %q %q", p.Type, p.Parts(), p.item, byPath(p.data), byPath(p.metadata))
}

func (p *PersonalRule) equal(o PersonalRule) bool {
	return p.id == o.id && p.version == o.version && p.effect() == o.effect()
}
