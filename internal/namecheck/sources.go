package namecheck

import (
	"cmp"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// source is a place in the data of events from which a mentioned field may come.
type source struct {
	jq.Mention // its Path begins at the data
	events     eventFilter

	// writtenSteps counts the last steps of Path that the checked expression writes itself. A rule that
	// copies the data has written the others, and gets the note on them.
	writtenSteps int
}

// eventFilter selects the events that reach a rule, or a place in an expression.
type eventFilter struct {
	types   []string // each selected event has one of them; nil: it may have any
	accepts func(*firn.Event) bool
}

// eventsAt returns the events that reach a mention.
func (x *expression) eventsAt(m *jq.Mention) eventFilter {
	f := eventFilter{types: x.Types, accepts: func(e *firn.Event) bool {
		isNamed := x.Types == nil || slices.ContainsFunc(slices.Collect(e.Types()), func(typ string) bool { return slices.Contains(x.Types, typ) })
		return isNamed && cmp.Or(m.Type, e.Type) == e.Type && (x.RunsOn == nil || x.RunsOn(e)) && (x.HasRule == nil || x.HasRule(e))
	}}
	if typ := cmp.Or(m.Type, x.ruleType); typ != "" {
		f.types = []string{typ}
	}
	return f
}

// sources traces a field back to events. It reports false if the field may come from anywhere else.
func (s *search) sources(from source) ([]source, bool) {
	switch {
	case from.Variable == "" && s.OnData:
	case from.Variable == "$event" && len(from.Path) > 0 && from.Path[0] == "data":
		from.Path = from.Path[1:]
	case from.Variable == "$item" && s.Item != nil && s.Item.Variable != "$item":
		from.Variable, from.Path = s.Item.Variable, slices.Concat(s.Item.Path, from.Path)
		return s.sources(from)
	case from.Variable == "" || from.Variable == "$before":
		return s.sourcesOfState(s.Fold, &from)
	case from.Variable == "$remembered":
		return s.sourcesOfState(s.Memory, &from)
	default:
		return nil, false
	}
	return []source{from}, true
}

// sourcesOfState is for a field that rules only merge or copy from events.
func (s *search) sourcesOfState(fold *snapshot.Declared, field *source) (all []source, _ bool) {
	m := &field.Mention
	hasValue := func(at *jq.Shape) bool { return matchesAny(m, at.Texts) }
	if fold == nil || m.Value != "" && slices.ContainsFunc(shapesAt(m.Path, initialOf(fold)), hasValue) {
		return nil, false
	}
	for _, rule := range s.rulesOf(fold) {
		shape := rule.result
		for i := 0; shape != nil; i++ {
			isLast := i == len(m.Path)
			isSet := isLast && (m.Value == "" || shape.AnyText || hasValue(shape))
			listsFields := !isLast && m.Path[i] == jq.AnyItem && shape.Fields != nil && shape.Fields[jq.AnyItem] == nil
			if shape.Open || isSet || listsFields {
				return nil, false
			}
			for _, copied := range shape.Copies {
				copied.Path, copied.Value, copied.IsPartial = slices.Concat(copied.Path, m.Path[i:]), m.Value, m.IsPartial
				found, ok := s.sources(source{copied, rule.events, min(field.writtenSteps, len(m.Path)-i)})
				if !ok || fold == s.Memory && copied.Variable == "$item" { // such a rule has bound that name itself
					return nil, false
				}
				all = append(all, found...)
			}
			if isLast {
				break
			}
			shape = shape.Fields[m.Path[i]]
		}
	}
	return all, true
}

// rule is a rule of a fold that changes the state.
type rule struct {
	events eventFilter
	result *jq.Shape // what it puts into the state
}

func (s *search) rulesOf(fold *snapshot.Declared) []rule {
	if all, isKnown := s.rules[fold]; isKnown {
		return all
	}
	var all []rule
	texts := fold.RuleTexts()
	for _, typ := range keysOf(texts) {
		r := rule{eventFilter{accepts: func(e *firn.Event) bool { return ruleName(texts, e) == typ }}, &jq.Shape{}}
		if typ != "*" {
			r.events.types = []string{typ}
		}
		switch program := fold.Program(&firn.Event{Type: typ}); {
		case program != nil:
			r.result.AddResults(program)
		case texts[typ] != "merge":
			continue
		case s.Item != nil && fold != s.Memory:
			r.result.Copies = []jq.Mention{{Variable: "$item"}}
		default:
			r.result.Copies = []jq.Mention{{Variable: "$event", Path: []string{"data"}}}
		}
		all = append(all, r)
	}
	s.rules[fold] = all
	return all
}

func ruleName(texts map[string]string, e *firn.Event) string {
	for typ := range e.Types() {
		if texts[typ] != "" {
			return typ
		}
	}
	return "*"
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
