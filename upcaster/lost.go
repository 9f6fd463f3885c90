package upcaster

import (
	"cmp"
	"fmt"
	"slices"
)

// LostPart is a part of events that one set of upcasters erases, and another does not.
type LostPart struct {
	Subject  string // the key of the subject's tag
	Category string // "": all
	Type     string
	Version  uint32 // 0: all
	Part     string // as in [PersonalRule.Parts]

	OnlyLater bool // the versions that steps know are still covered
}

func (l LostPart) String() string {
	text := fmt.Sprintf("%s of %s", l.Part, l.Type)
	if l.OnlyLater {
		text = fmt.Sprintf("%s of later versions of %s", l.Part, l.Type)
	}
	if l.Version > 0 {
		text += fmt.Sprintf(" version %d", l.Version)
	}
	if l.Category != "" {
		text += " in the category " + l.Category
	}
	return text
}

// LostParts returns what the rules for personal fields declare before a change, and no rule covers
// afterwards. It looks at no events.
func LostParts(before, after []*Definition) (lost []LostPart) {
	kept := map[string][]*PersonalRule{} // by subject, with the rules that follow from steps
	for _, d := range before {
		for i := range d.Personal {
			rule := &d.Personal[i]
			if _, known := kept[rule.Subject]; !known {
				kept[rule.Subject] = nil
				if p := PersonalRules(rule.Subject, after); p != nil {
					kept[rule.Subject] = slices.Collect(p.rules)
				}
			}
			for _, part := range rule.split() {
				if l, isLost := lostAmong(part, kept[rule.Subject], before); isLost && !slices.Contains(lost, l) {
					lost = append(lost, l)
				}
			}
		}
	}
	return lost
}

// lostAmong reports whether the kept rules fail to cover a rule with one part.
func lostAmong(p PersonalRule, kept []*PersonalRule, before []*Definition) (_ LostPart, isLost bool) {
	l := LostPart{Subject: p.Subject, Category: p.category, Type: p.Type, Version: p.version, Part: p.Parts()[0]}
	if slices.ContainsFunc(kept, p.isCoveredBy) {
		return l, false
	}
	p.version = cmp.Or(p.version, latestVersion(&p, before))
	l.OnlyLater = slices.ContainsFunc(kept, p.isCoveredBy)
	isRenamed := l.OnlyLater && slices.ContainsFunc(kept, func(r *PersonalRule) bool { return r.Type == p.Type && r.version == 0 })
	return l, !isRenamed
}

// latestVersion returns the highest version that steps give a rule's type. A rule for that version can
// replace one for all, because it is followed to the others.
func latestVersion(rule *PersonalRule, upcasters []*Definition) uint32 {
	latest := uint32(1)
	for _, d := range upcasters {
		if d.Category != "" && rule.category != "" && d.Category != rule.category {
			continue
		}
		for _, s := range d.steps {
			for _, form := range []typeVersion{s.source(), s.result()} {
				if form.typ == rule.Type {
					latest = max(latest, form.version)
				}
			}
		}
	}
	return latest
}

// isCoveredBy reports whether another rule erases all that a rule with one part does.
func (p *PersonalRule) isCoveredBy(other *PersonalRule) bool {
	fitsAll := other.Type == p.Type && (other.version == 0 || other.version == p.version) && (other.category == "" || other.category == p.category)
	covers := func(fields []field, wanted field) bool {
		return slices.ContainsFunc(fields, func(f field) bool { return path(f.text).covers(path(wanted.text)) })
	}
	switch {
	case !fitsAll:
		return false
	case p.allData:
		return other.allData
	case len(p.data) > 0:
		return other.allData || covers(other.data, p.data[0]) && (other.item == "" || other.item == p.item)
	case len(p.metadata) > 0:
		return covers(other.metadata, p.metadata[0])
	}
	return slices.Contains(other.tagKeys, p.tagKeys[0])
}
