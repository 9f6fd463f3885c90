package dryrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// personalRule is a declared rule with what it has met. Events that are erased already have
// nothing left to change, so tagged and untagged leave them out.
type personalRule struct {
	*upcaster.PersonalRule
	followed       *upcaster.Personal // the rule in all versions and names of its type
	upcaster, name string
	category       string // of the upcaster; "": all

	fitted, tagged, untagged uint64
	shared                   uint64                     // events that it changes, and that have several subjects
	matched                  map[string]map[string]bool // by part and form: whether any event has the part
}

// formOf names an event's stored type and version.
func formOf(typ string, schema uint32) string {
	return fmt.Sprintf("version %d of %q", max(schema, 1), typ)
}

func (p *personalRule) count(e *firn.Event, subjects int, o *upcaster.Outcome) {
	p.fitted++
	form := formOf(e.Type, e.Schema)
	for _, m := range o.Paths {
		if p.matched[m.Path] == nil {
			p.matched[m.Path] = map[string]bool{}
		}
		p.matched[m.Path][form] = p.matched[m.Path][form] || m.Matched
	}
	if subjects > 1 && len(o.Changed) > 0 {
		p.shared++
	}
	switch {
	case e.Erased:
	case subjects > 0:
		p.tagged++
	default:
		p.untagged++
	}
}

// countMisses notes what the rules for a key miss in an event that has such a subject.
func (r *erasureRun) countMisses(e *firn.Event, key string) {
	if !r.personal[key].Fits(e) {
		r.unruled[keyedForm{key, e.Type, max(e.Schema, 1)}]++
	}
	for _, step := range r.personal[key].Unfollowed(e) {
		if !slices.Contains(r.unfollowed[key], step) {
			r.unfollowed[key] = append(r.unfollowed[key], step)
		}
	}
}

// notes says what looks like a mistake in an upcaster's rules for personal fields, and in those
// of other upcasters for the types that it is about. The remarks are on types and fields that may be yet to come.
func (r *erasureRun) notes(u *upcaster.Definition) (notes, remarks []string) {
	own := u.Types()
	for _, key := range r.subjects {
		var types []string
		for _, rule := range r.rules {
			if rule.Subject != key {
				continue
			}
			shareStreams := u.Category == "" || rule.category == "" || u.Category == rule.category
			shareType := slices.ContainsFunc(rule.followed.Types(), func(typ string) bool { return slices.Contains(own, typ) })
			if rule.upcaster == u.Name || shareStreams && shareType && rule.fitted > 0 {
				mistakes, others := r.notesOn(rule)
				notes, remarks = append(notes, mistakes...), append(remarks, others...)
				types = append(types, rule.followed.Types()...)
			}
		}
		notes = append(notes, r.notesOnForms(u, key, types)...)
	}
	return notes, remarks
}

// stepWarnings describes the wanted ones of the steps through which an erasure cannot follow paths or tags.
func stepWarnings(key string, unfollowed, untagged []upcaster.Unfollowed, wanted func(upcaster.Unfollowed) bool) (warnings []string) {
	warn := func(steps []upcaster.Unfollowed, advice string) {
		for _, step := range steps {
			if wanted(step) {
				warnings = append(warnings, fmt.Sprintf("erasing %s:… may go wrong in %s, because of %v; %s", key, formOf(step.Type, step.Schema), step, advice))
			}
		}
	}
	warn(unfollowed, "write a personal rule for each version")
	warn(untagged, "add a rule under tags")
	return warnings
}

// notesOnForms names the forms that the rules for a key may miss.
func (r *erasureRun) notesOnForms(u *upcaster.Definition, key string, types []string) (notes []string) {
	hasRule := slices.ContainsFunc(u.Personal, func(p upcaster.PersonalRule) bool { return p.Subject == key })
	notes = stepWarnings(key, r.unfollowed[key], r.personal[key].Untagged(""), func(step upcaster.Unfollowed) bool {
		return hasRule || step.Upcaster == u.Name || slices.Contains(u.Types(), step.Type)
	})
	for form, events := range r.unruled {
		if form.key == key && slices.Contains(types, form.typ) {
			notes = append(notes, fmt.Sprintf("events with a tag %s:… in %s that match no personal rule: %d; add a rule for that version", key, formOf(form.typ, form.schema), events))
		}
	}
	slices.Sort(notes)
	return notes
}

func (r *erasureRun) notesOn(p *personalRule) (notes, remarks []string) {
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	remark := func(format string, args ...any) { remarks = append(remarks, fmt.Sprintf(format, args...)) }
	derives := slices.ContainsFunc(r.tags, func(t upcaster.TagRule) bool { return t.Key == p.Subject })
	switch {
	case p.fitted == 0:
		remark("it matches no stored event; check that the events are stored with the type %q and this version", p.Type)
	case p.untagged > 0 && p.tagged == 0 && !derives:
		note("none of its events has a tag %s:…, and no tag rule derives one, so erasures will miss them; check that the subject matches the tag's key", p.Subject)
	case p.untagged > 0 && len(p.Parts()) > 0:
		note("events that erasures will miss, because they have no tag %s:…: %d of %d; check that a tag rule covers this type and version", p.Subject, p.untagged, p.fitted)
	}
	var unmet []string
	for _, part := range p.Parts() {
		forms := p.matched[part]
		lacking := slices.DeleteFunc(slices.Sorted(maps.Keys(forms)), func(form string) bool { return forms[form] })
		if len(lacking) == len(forms) {
			unmet = append(unmet, part)
		} else if len(lacking) > 0 {
			remark("%q matches nothing in %s; if it has another name there, add a step that renames it, or a rule for that version", part, strings.Join(lacking, " and "))
		}
	}
	if p.tagged > 0 && len(unmet) > 0 {
		remark("no stored event has anything to erase at %s; check that the path matches the stored events, before upcasting", strings.Trim(fmt.Sprintf("%q", unmet), "[]"))
	}
	if p.shared > 0 && !p.ChoosesItem() {
		note("events with several subjects %s:…, where erasing one erases the fields of all: %d of %d; in a list, choose the subject's own item, as in item: /guests/*/id", p.Subject, p.shared, p.fitted)
	}
	return About("personal "+p.name, notes), About("personal "+p.name, remarks)
}
