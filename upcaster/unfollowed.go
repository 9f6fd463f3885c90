package upcaster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Unfollowed is a step because of which an erasure may miss values in a stored type and version.
type Unfollowed struct {
	Type   string
	Schema uint32

	Upcaster string // that has the step
	Step     string // such as "Placed 1 to 2"
	Why      string
}

func (u Unfollowed) String() string {
	return fmt.Sprintf("step %s of %s: %s", u.Step, u.Upcaster, u.Why)
}

func unfollowed(form typeVersion, s *step, why string) Unfollowed {
	return Unfollowed{Type: form.typ, Schema: form.version, Upcaster: s.upcaster, Step: s.String(), Why: why}
}

// gap is an Unfollowed with the events that it concerns.
type gap struct {
	Unfollowed
	andLater bool   // also versions after Schema
	unless   path   // not events that have this declared path; "": all
	onlyWith []path // only events that have all of these
}

// gaps returns the losses that the declared rules of a form do not make up for.
func (s *scope) gaps(f *family, form typeVersion, losses []loss) (gaps []gap) {
	for _, l := range losses {
		g := gap{Unfollowed: unfollowed(form, l.step, l.why), andLater: form == f.today}
		switch declared := s.declares(form, string(l.path)); {
		case s.declares(form, "data"):
			continue
		case declared && l.reach == samePath:
			continue
		case declared && l.forward && l.reach == anyPath:
			g.unless = l.path
		}
		gaps = append(gaps, g)
	}
	return gaps
}

func (g *gap) concerns(e *firn.Event) bool {
	later := g.andLater && version(e.Schema) > g.Schema
	if e.Type != g.Type || version(e.Schema) != g.Schema && !later {
		return false
	}
	lacks := func(p path) bool {
		doc, _ := rawjson.Parse(e.Data, dataBytesMax) // other data has no paths
		w := fieldWalk{field: newField(string(p), []byte("null"))}
		w.replace(&doc, nil, 0)
		return !w.matched
	}
	return (g.unless == "" || lacks(g.unless)) && !slices.ContainsFunc(g.onlyWith, lacks)
}

// doubles returns gaps for the events that have a path of a rule without a version although a
// step has moved it away, and that have the moved field too. One of the two is another field.
func doubles(f *family, typ string, declared place, t *trace) (gaps []gap) {
	for _, s := range f.steps {
		movesAway := func(o operation) bool {
			return (o.kind == renameOp || o.kind == moveOp) && declared.path.startsWith(path(o.path.String()))
		}
		if s.typ != typ || !slices.ContainsFunc(s.outline, movesAway) {
			continue
		}
		for form, places := range t.places {
			if form.typ != typ || form.version <= s.from {
				continue
			}
			for _, p := range places {
				if p.part == declared.part && p.path != declared.path {
					why := fmt.Sprintf("events have both %s and its new name %s, and a rule that names no version replaces both", declared.path, p.path)
					gaps = append(gaps, gap{Unfollowed: unfollowed(form, s, why), andLater: form == f.today, onlyWith: []path{declared.path, p.path}})
				}
			}
		}
	}
	return gaps
}

func (s *scope) hasPersonal(f *family) bool {
	return slices.ContainsFunc(s.rules, func(r *PersonalRule) bool { return len(r.Parts()) > 0 && slices.ContainsFunc(f.forms(), r.appliesTo) })
}

// doubts returns the steps with jq for which the rules for tags assume that the subject's id keeps its path.
func (s *scope) doubts(f *family) (all []Unfollowed) {
	for _, step := range f.steps {
		runsJQ := slices.ContainsFunc(step.outline, func(o operation) bool { return o.kind == jqOp })
		rules := slices.DeleteFunc(slices.Clone(s.tags), func(t TagRule) bool { return !t.appliesTo(step.source()) && !t.appliesTo(step.result()) })
		decided := slices.ContainsFunc(rules, func(t TagRule) bool {
			return t.from == fromStream || t.appliesTo(step.source()) != t.appliesTo(step.result())
		})
		if runsJQ && len(rules) > 0 && !decided {
			why := fmt.Sprintf("it runs jq, which may move %s, and no rule for the tag %s names one of these versions", rules[0].from, rules[0].Key)
			all = append(all, unfollowed(step.source(), step, why))
		}
	}
	return all
}

// untagged returns the forms in which the field that gives the subject's tag has another path or
// type, and no rule for tags reads it. Rules for tags do not follow steps: see [TagRule].
func (s *scope) untagged(f *family) (all []Unfollowed) {
	for _, step := range f.steps {
		for i := range s.tags {
			rule := &s.tags[i]
			for _, forward := range []bool{true, false} {
				near, far := step.result(), step.source()
				if forward {
					near, far = far, near
				}
				if rule.appliesTo(near) && !s.tagsAcross(step, forward, rule, far) {
					why := fmt.Sprintf("no rule for tags gives version %d of %s the tag %s, so only events that were appended with it are found", far.version, far.typ, rule.Key)
					all = append(all, unfollowed(far, step, why))
				}
			}
		}
	}
	return all
}

// tagsAcross reports whether the form on the other side of a step gets the tag that a rule gives.
func (s *scope) tagsAcross(step *step, forward bool, rule *TagRule, far typeVersion) bool {
	var sources []string
	for i := range s.tags {
		if s.tags[i].appliesTo(far) {
			sources = append(sources, s.tags[i].from)
		}
	}
	if rule.from == fromStream || slices.Contains(sources, fromStream) || len(sources) == 0 {
		return len(sources) > 0
	}
	places, _ := cross(step, forward, []place{{path: path(rule.from), value: "null"}})
	return !slices.ContainsFunc(places, func(p place) bool {
		return p.path != path(rule.from) && !slices.Contains(sources, string(p.path))
	})
}

// Unfollowed returns the steps through which personal paths could not be followed to a stored
// event. Only the result of [PersonalRules] knows steps. It may be nil.
func (p *Personal) Unfollowed(e *firn.Event) (all []Unfollowed) {
	if p == nil || firn.IsSystem(e.Stream) {
		return nil
	}
	gaps, named := p.gaps[firn.Category(e.Stream)]
	if !named {
		gaps = p.gaps[""]
	}
	for i := range gaps {
		if gaps[i].concerns(e) {
			all = append(all, gaps[i].Unfollowed)
		}
	}
	return sortedSet(all)
}

// AllUnfollowed returns the steps that cannot be followed, as far as the definitions alone show them.
func (p *Personal) AllUnfollowed() (all []Unfollowed) {
	for _, gaps := range p.gaps {
		for _, g := range gaps {
			if g.onlyWith == nil {
				all = append(all, g.Unfollowed)
			}
		}
	}
	return sortedSet(all)
}

// Untagged returns the steps on whose other side no rule derives the subject's tag, for the streams
// with a prefix. An erasure finds such events only by a stored tag. p may be nil.
func (p *Personal) Untagged(prefix string) []Unfollowed {
	if p == nil {
		return nil
	}
	return p.within(prefix, p.untagged)
}

// mayBeUntagged is like Untagged, for the steps whose definition does not tell.
func (p *Personal) mayBeUntagged(prefix string) []Unfollowed {
	if p == nil {
		return nil
	}
	return p.within(prefix, p.doubts)
}

func (p *Personal) within(prefix string, byCategory map[string][]Unfollowed) (all []Unfollowed) {
	only := firn.Category(prefix)
	if _, named := p.gaps[only]; named && only != "" {
		return sortedSet(slices.Clone(byCategory[only]))
	}
	for category, steps := range byCategory {
		if category == "" || strings.HasPrefix(category, prefix) {
			all = append(all, steps...)
		}
	}
	return sortedSet(all)
}

func sortedSet(all []Unfollowed) []Unfollowed {
	slices.SortFunc(all, func(a, b Unfollowed) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Schema, b.Schema), cmp.Compare(a.String(), b.String()))
	})
	return slices.Compact(all)
}
