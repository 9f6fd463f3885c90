package namecheck

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
)

// lookups has the results for one mention, over all types of events from which its field may come.
type lookups struct {
	now, before lookup // a field is listed if any of the types has it
	removed     lookup // in the types whose schemas had it before the change
	missing     lookup // in the types whose schemas lack it, even if others have it
	stored      storedField
}

// storedField is what the watched events say of a field that their schema lacks. The greatest counts.
type storedField uint8

const (
	notStored           storedField = iota
	isStored                        // some event has it
	storedAndRenamed                // also, the schema has a required or similar field that no event has
	storedWithoutSchema             // it may be in a version that has no schema
)

// checkSchemas adds a slip if the schemas lack a field or a value. It reports whether they have it.
// docs/reference/names.md has these cases as a table.
func (s *search) checkSchemas(m *jq.Mention) (isListed bool) {
	if s.Schemas.isEmpty() {
		return false
	}
	sources, ok := s.sources(source{*m, s.eventsAt(m), len(m.Path)})
	if !ok {
		return false
	}
	var all lookups
	for i := 0; i < len(sources) && !s.isDone(); i++ {
		for _, category := range s.Schemas.expand(s.Categories) {
			s.lookUpSource(&all, category, &sources[i])
		}
	}
	l := all.now
	if isWholeKey := s.IsKey && m.Value == "" && strings.TrimSpace(s.Program.String()) == m.Text; isWholeKey && all.missing.isMissing() {
		l = all.missing // each event needs a key
	}
	isNew := all.before.status > all.now.status
	switch {
	case all.stored != notStored && m.HasAlternative: // as in .total // .amount, for older events
	case all.removed.isMissing():
		s.addMissing(m, all.removed)
	case !l.isMissing(), s.OnlyNew && !isNew, all.stored == storedWithoutSchema:
	case s.onlyAdds && l.status == unlisted && spelling.Nearest(m.Path[len(m.Path)-max(l.stepsLeft, 1)], l.names) == "":
	case all.stored == notStored && !s.mayBeConstant(m, l),
		all.stored != notStored && l.status == refused && isNew,
		all.stored == storedAndRenamed && l.status == unlisted:
		s.addMissing(m, l)
	}
	return all.now.status == listed
}

// lookUpSource adds the results for the types of a category that a source selects.
func (s *search) lookUpSource(all *lookups, category string, from *source) {
	add := func(typ string, onlyIfListed bool) {
		now := s.lookUpType(s.Schemas, category, typ, from)
		if onlyIfListed && now.status != listed {
			return
		}
		before := s.lookUpType(s.Before, category, typ, from)
		all.now, all.before = all.now.or(now), all.before.or(before)
		if !now.isMissing() {
			return
		}
		all.missing, all.stored = all.missing.or(now), max(all.stored, s.inEvents(category, typ, from, now))
		if before.status == listed {
			all.removed = all.removed.or(now)
		}
	}
	if s.stored != nil {
		add(s.stored.Type, false)
		return
	}
	types := from.events.types
	if types == nil {
		types = s.typesIn(category)
	}
	for _, typ := range s.selected(category, types, from.events) {
		add(typ, false)
	}
	if from.events.types == nil && all.now.status != listed {
		// A type that only a schema or a step for all categories names may not occur in this one.
		for _, typ := range s.selected(category, union(s.Schemas.ownTypes(""), keysOf(s.Schemas.versionsInSteps(category))), from.events) {
			add(typ, true)
		}
	}
}

// typesIn returns the types that the schemas, rules and events of a category have.
func (s *search) typesIn(category string) []string {
	all := union(s.ruleTypes([]string{category}), keysOf(s.types))
	if category != "" {
		all = append(all, s.Schemas.ownTypes(category)...)
	}
	for _, fold := range []*snapshot.Declared{s.Fold, s.Memory} {
		if fold != nil {
			all = append(all, slices.DeleteFunc(fold.Types(), fold.Refuses)...)
		}
	}
	return union(all, nil)
}

// selected returns the types with which readers get the events that have one of some types and pass a filter.
func (s *search) selected(category string, types []string, filter eventFilter) (all []string) {
	for _, typ := range types {
		upcasts := s.Schemas.upcastsOf(category, typ)
		for i := range upcasts {
			if e := &upcasts[i].event; filter.accepts(e) {
				all = append(all, e.Type)
			}
		}
	}
	return union(all, nil)
}

func (s *search) lookUpType(schemas *Schemas, category, typ string, from *source) (l lookup) {
	switch {
	case schemas == nil:
		return l
	case s.stored == nil:
		l = schemas.inUpcast(category, typ, &from.Mention)
	default:
		l = schemas.inStored(category, *s.stored, &from.Mention)
	}
	if l.status == noSchema || l.stepsLeft > from.writtenSteps {
		return lookup{status: unknown}
	}
	return l
}

// inEvents looks for a missing field or value in the watched events of a type.
func (s *search) inEvents(category, typ string, from *source, missing lookup) storedField {
	t := s.types[typ]
	if t == nil {
		return notStored
	}
	step, name := len(from.Path)-missing.stepsLeft, from.Value
	if missing.stepsLeft > 0 {
		name = from.Path[step]
	}
	parents := shapesAt(from.Path[:step], t.shape.Fields["data"])
	has := func(name string) bool {
		return slices.ContainsFunc(parents, func(p *jq.Shape) bool { return p.Fields[name] != nil || slices.Contains(p.Texts, name) })
	}
	if !has(name) && (!t.skipped || !s.occurs[asJSON(name)]) {
		return notStored
	}
	for version := range t.versions {
		if s.stored == nil && !s.Schemas.hasVersion(category, typeVersion{typ, version}) {
			return storedWithoutSchema
		}
	}
	if spelling.Mistyped(name, slices.DeleteFunc(slices.Clone(missing.names), has)) != "" || len(slices.DeleteFunc(slices.Clone(missing.required), has)) > 0 {
		return storedAndRenamed
	}
	return isStored
}

// mayBeConstant reports whether a field of a state has a value under initial, and no similar one in a schema.
func (s *search) mayBeConstant(m *jq.Mention, missing lookup) bool {
	readsState := s.Fold != nil && (m.Variable == "" || m.Variable == "$before")
	if !readsState || missing.stepsLeft == 0 {
		return false
	}
	value, _ := jq.Decode(s.Fold.Initial()) // it was parsed
	step := len(m.Path) - missing.stepsLeft
	for _, name := range m.Path[:step+1] {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value != nil && spelling.Mistyped(m.Path[step], missing.names) == ""
}

func (s *search) addMissing(m *jq.Mention, missing lookup) {
	if isValue := missing.stepsLeft == 0; isValue != (m.Value != "") { // the field is a mention of its own
		return
	}
	name, written := m.Value, strconv.Quote
	sentence := fmt.Sprintf("compares %s with %q", m.Text, m.Value)
	if step := len(m.Path) - missing.stepsLeft; step < len(m.Path) {
		name, written = m.Path[step], func(name string) string { return s.written(m, step, name) }
		sentence = cmp.Or(s.verb, "reads") + " " + written(name)
	}
	whose := "the schema of " + missing.schemas[0] + " lacks"
	if len(missing.schemas) > 1 {
		whose = "the schemas of " + strings.Join(missing.schemas, ", ") + " lack"
	}
	known := len(s.slips)
	if s.add(written(name), sentence+", which "+whose, Verdict{Hint: hintAmong(name, missing.names, written)}); len(s.slips) > known {
		s.slips[known].OfSchema = true
	}
}
