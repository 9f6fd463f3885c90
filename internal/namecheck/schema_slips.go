package namecheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
)

// source is a place in the data of events from which a mentioned field may come.
type source struct {
	jq.Mention // its Path begins at the data
	gets       func(*firn.Event) bool
	own        int // how many of the last steps the mention has itself
}

// sources traces a field back to events. It reports false if the field may come from anywhere else.
func (s *search) sources(m jq.Mention, own int, gets func(*firn.Event) bool) ([]source, bool) {
	switch {
	case m.Variable == "" && s.OnData:
	case m.Variable == "$event" && len(m.Path) > 0 && m.Path[0] == "data":
		m.Path = m.Path[1:]
	case m.Variable == "$item" && s.Item != nil && s.Item.Variable != "$item":
		m.Variable, m.Path = s.Item.Variable, slices.Concat(s.Item.Path, m.Path)
		return s.sources(m, own, gets)
	case m.Variable == "" || m.Variable == "$before":
		return s.sourcesOfState(s.Fold, m, own)
	case m.Variable == "$remembered":
		return s.sourcesOfState(s.Memory, m, own)
	default:
		return nil, false
	}
	return []source{{m, gets, min(own, len(m.Path))}}, true
}

// sourcesOfState is for a field that rules only merge or copy from events.
func (s *search) sourcesOfState(fold *snapshot.Declared, m jq.Mention, own int) (all []source, _ bool) {
	if fold == nil || m.Value != "" && slices.ContainsFunc(shapesAt(m.Path, initialOf(fold)), func(at *jq.Shape) bool { return matchesAny(&m, at.Texts) }) {
		return nil, false
	}
	texts := fold.RuleTexts()
	for _, typ := range slices.Sorted(maps.Keys(texts)) {
		gets := func(e *firn.Event) bool { return ruleName(texts, e) == typ }
		shape := s.resultOf(fold, typ, texts[typ])
		for i := 0; shape != nil; i++ {
			isLast := i == len(m.Path)
			isSet := isLast && (m.Value == "" || shape.AnyText || matchesAny(&m, shape.Texts))
			if shape.Open || isSet || !isLast && m.Path[i] == jq.AnyItem && shape.Fields != nil && shape.Fields[jq.AnyItem] == nil {
				return nil, false
			}
			for _, copied := range shape.Copies {
				copied.Path, copied.Value, copied.IsPartial = slices.Concat(copied.Path, m.Path[i:]), m.Value, m.IsPartial
				found, ok := s.sourcesOfCopy(fold, copied, min(own, len(m.Path)-i), gets)
				if all = append(all, found...); !ok {
					return nil, false
				}
			}
			if isLast {
				break
			}
			shape = shape.Fields[m.Path[i]]
		}
	}
	return all, true
}

func (s *search) sourcesOfCopy(fold *snapshot.Declared, m jq.Mention, own int, gets func(*firn.Event) bool) ([]source, bool) {
	if fold == s.Memory && m.Variable == "$item" { // the rule has bound that name itself
		return nil, false
	}
	return s.sources(m, own, gets)
}

func ruleName(texts map[string]string, e *firn.Event) string {
	for typ := range e.Types() {
		if texts[typ] != "" {
			return typ
		}
	}
	return "*"
}

// resultOf returns what one rule puts into a state, or nil for nothing.
func (s *search) resultOf(fold *snapshot.Declared, typ, text string) *jq.Shape {
	program := fold.Program(&firn.Event{Type: typ})
	switch {
	case text == "merge" && s.Item != nil && fold != s.Memory:
		return &jq.Shape{Copies: []jq.Mention{{Variable: "$item"}}}
	case text == "merge":
		return &jq.Shape{Copies: []jq.Mention{{Variable: "$event", Path: []string{"data"}}}}
	case program != nil && s.results[program] == nil:
		s.results[program] = &jq.Shape{}
		s.results[program].AddResults(program)
	}
	return s.results[program]
}

// shapesAt returns the shapes of what a path selects.
func shapesAt(path []string, shapes ...*jq.Shape) []*jq.Shape {
	for _, name := range path {
		var next []*jq.Shape
		for _, shape := range shapes {
			if name == jq.AnyItem {
				next = slices.AppendSeq(next, maps.Values(shape.Fields))
			} else if part := cmp.Or(shape.Fields[name], shape.Fields[jq.AnyItem]); part != nil {
				next = append(next, part)
			}
		}
		shapes = next
	}
	return shapes
}

// evidence is what schemas and events say of one mention.
type evidence struct {
	now, before finding // of all events together
	lost        finding // of the types whose schemas had it before the change
	needed      finding // of the types that each need it

	isSeen     bool // some event has it
	isExcused  bool // and may be of a version without a schema
	isReplaced bool // its schema has another field, required or similar, which no event has
}

// gather asks about each type of event from which a field may come. Steps count from the end of the mention's path.
func (s *search) gather(m *jq.Mention, sources []source) (v evidence) {
	isWholeKey := s.IsKey && m.Value == "" && strings.TrimSpace(s.Program.String()) == m.Text
	for _, from := range sources {
		for _, category := range s.categoriesOf(s.Categories) {
			for _, e := range s.examples(category) {
				if !from.gets(&e.Event) {
					continue
				}
				now, before := s.find(&s.Declared, category, e.Type, &from), s.find(s.Before, category, e.Type, &from)
				if e.isForeign && now.presence != listed {
					continue
				}
				v.now, v.before = v.now.or(now), v.before.or(before)
				if now.isLack() && before.presence == listed {
					v.lost = v.lost.or(now)
				}
				if now.isLack() && isWholeKey {
					v.needed = v.needed.or(now)
				}
				if t := s.types[e.Type]; t != nil && now.isLack() {
					s.addEvents(&v, category, t, &from, &now)
				}
			}
		}
	}
	return v
}

func (s *search) find(d *Declared, category, typ string, from *source) (f finding) {
	switch {
	case d == nil:
	case s.stored == nil:
		f = d.inUpcast(category, typ, &from.Mention)
	case s.stored.Version != 0:
		f = d.inStored(category, *s.stored, &from.Mention)
	default:
		for _, stored := range d.forms(category) {
			if stored.Type == typ {
				f = f.or(d.inStored(category, stored, &from.Mention))
			}
		}
	}
	// What lacks before the mention's own steps has a note where it is named.
	if f.step -= len(from.Path); f.presence == noSchema || f.isLack() && -f.step > from.own {
		return finding{presence: unknown}
	}
	return f
}

func (s *search) addEvents(v *evidence, category string, t *typeEvents, from *source, lack *finding) {
	path := append([]string{"data"}, from.Path...)
	step, name := len(path)+lack.step, from.Value
	parents := shapesAt(path[:step], &t.shape)
	has := func(name string) bool {
		return slices.ContainsFunc(parents, func(p *jq.Shape) bool { return p.Fields[name] != nil || slices.Contains(p.Texts, name) })
	}
	if step < len(path) {
		name = path[step]
	}
	if !has(name) && (t.decoded < decodedPerType || !s.occurs[asJSON(name)]) {
		return
	}
	v.isSeen = true
	for version := range t.versions {
		v.isExcused = v.isExcused || s.stored == nil && len(s.schemasOf(category, form{t.example.Type, version})) == 0
	}
	missing := slices.DeleteFunc(slices.Clone(lack.names), has)
	v.isReplaced = v.isReplaced || spelling.Mistyped(name, missing) != "" || slices.ContainsFunc(missing, func(other string) bool { return slices.Contains(lack.required, other) })
}

// checkSchemas adds a slip if the schemas lack a field or a value. It reports whether they have it.
func (s *search) checkSchemas(m *jq.Mention) (isListed bool) {
	if len(s.Schemas) == 0 {
		return false
	}
	sources, ok := s.sources(*m, len(m.Path), func(e *firn.Event) bool { return s.gets(m, e) })
	if !ok {
		return false
	}
	v := s.gather(m, sources)
	lack := v.now
	if v.needed.isLack() {
		lack = v.needed
	}
	isNew := s.Before != nil && v.before.presence > v.now.presence
	switch {
	case v.isSeen && m.HasAlternative: // as in .total // .amount, for older events
	case v.lost.isLack():
		s.addLack(m, &v.lost)
	case !lack.isLack(), s.OnlyNew && !isNew, v.isExcused:
	case v.isSeen && (lack.presence == refused && isNew || lack.presence == unlisted && v.isReplaced):
		s.addLack(m, &lack)
	case !v.isSeen && !s.mayBeConstant(m, &lack):
		s.addLack(m, &lack)
	}
	return v.now.presence == listed
}

// gets reports whether an event gets to the place of a mention.
func (s *search) gets(m *jq.Mention, e *firn.Event) bool {
	if s.stored != nil {
		return e.Type == s.stored.Type
	}
	isNamed := s.Types == nil || slices.ContainsFunc(slices.Collect(e.Types()), func(typ string) bool { return slices.Contains(s.Types, typ) })
	return isNamed && cmp.Or(m.Type, e.Type) == e.Type && (s.RunsOn == nil || s.RunsOn(e)) && (s.HasRule == nil || s.HasRule(e))
}

// mayBeConstant reports whether a field of a state has a value under initial, and no similar one in a schema.
func (s *search) mayBeConstant(m *jq.Mention, lack *finding) bool {
	if s.Fold == nil || s.OnData || m.Variable != "" && m.Variable != "$before" || lack.step == 0 {
		return false
	}
	value, _ := jq.Decode(s.Fold.Initial()) // it was parsed
	step := len(m.Path) + lack.step
	for _, name := range m.Path[:step+1] {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value != nil && spelling.Mistyped(m.Path[step], lack.names) == ""
}

func (s *search) addLack(m *jq.Mention, lack *finding) {
	step := len(m.Path) + lack.step
	if isValue := lack.step == 0; isValue != (m.Value != "") { // the field is a mention of its own
		return
	}
	name, written := m.Value, strconv.Quote
	sentence := fmt.Sprintf("compares %s with %q", m.Text, m.Value)
	if step < len(m.Path) {
		name, written = m.Path[step], func(name string) string { return writtenUpTo(m, step-1) + jq.FieldSuffix(name) }
		verb := "reads "
		if s.stored != nil && s.Program == nil {
			verb, written = "names ", func(name string) string { return pointerTo(append(m.Path[:step:step], name)) }
		}
		sentence = verb + written(name)
	}
	forms := slices.Compact(slices.Sorted(slices.Values(lack.forms)))
	whose := "the schema of " + forms[0] + " lacks"
	if len(forms) > 1 {
		whose = "the schemas of " + strings.Join(forms, ", ") + " lack"
	}
	known := len(s.slips)
	if s.add(written(name), sentence+", which "+whose, Verdict{Hint: hintAmong(name, lack.names, written)}); len(s.slips) > known {
		s.slips[known].OfSchema = true
	}
}

// categoriesOf replaces "" by all categories that have a schema, and "" itself for the others.
func (d *Declared) categoriesOf(categories []string) (all []string) {
	if !slices.Contains(categories, "") {
		return categories
	}
	for _, s := range d.Schemas {
		all = append(all, s.category)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// example has the types of an event as the expression gets it.
type example struct {
	firn.Event
	isForeign bool // only a schema for all categories names it, so it may not occur in this one
}

// examples returns one for each type that schemas, steps, rules or events have in a category.
func (s *search) examples(category string) (all []example) {
	if s.stored != nil {
		return []example{{Event: firn.Event{Type: s.stored.Type}}}
	}
	named := slices.Concat(s.Types, s.ruleTypes([]string{category}), slices.Sorted(maps.Keys(s.types)))
	for _, fold := range []*snapshot.Declared{s.Fold, s.Memory} {
		if fold != nil {
			named = append(named, slices.DeleteFunc(fold.Types(), fold.Refuses)...)
		}
	}
	forms := s.forms(category)
	for _, stored := range forms {
		today, steps := s.upcast(category, stored)
		e := example{Event: firn.Event{Type: today.Type}}
		for _, step := range slices.Backward(steps) {
			e.TypesBetween = append(e.TypesBetween, step.Type)
		}
		isOwn := slices.ContainsFunc(s.schemasOf(category, stored), func(s Schema) bool { return s.category != "" })
		e.isForeign = !isOwn && !slices.Contains(named, stored.Type) && !slices.Contains(named, today.Type)
		all = append(all, e)
	}
	for _, typ := range named {
		if !slices.ContainsFunc(forms, func(f form) bool { return f.Type == typ }) {
			all = append(all, example{Event: firn.Event{Type: typ}})
		}
	}
	return all
}
