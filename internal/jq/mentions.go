package jq

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// Mention is a field that an expression reads, and perhaps a text with which it compares that field.
type Mention struct {
	Variable string   // at which the path begins; "": the input
	Path     []string // an index, [] and a computed key are [AnyItem]
	Text     string   // as in $event.data.lines[].price

	Value     string // "": the field is only read
	IsPartial bool   // Value need only be a part of the field, as for startswith

	Type           string // $event.type is known to be this there; "": any
	HasAlternative bool   // // joins it with another field
}

// AnyItem is a step of a path that has no name.
const AnyItem = "[]"

// Mentions returns the names that an expression relies on, without running it. It follows fields and
// texts through pipes, variables and functions, and leaves out those of which it is not sure.
func (p *Program) Mentions() []Mention {
	all, _ := p.mentions()
	return all
}

// Result returns the field that an expression selects, or nil if its results may be anything else.
func (p *Program) Result() *Mention {
	_, result := p.mentions()
	var found mentions
	if found.read(result); found.all == nil || result.items != nil || len(result.fields) > 0 {
		return nil
	}
	return &found.all[0]
}

func (p *Program) mentions() (_ []Mention, result *origin) {
	query, _ := gojq.Parse(p.text) // it was compiled; p.query is rewritten
	s := operandSearch{originWork: workFor(p.text), found: map[place]*site{}, written: map[string]bool{}, mentions: &mentions{}}
	var bound *binding
	for _, name := range p.variables {
		bound = &binding{outer: bound, name: name, value: &origin{paths: []fieldPath{{variable: name, text: name}}}}
	}
	result = s.query(query, &origin{paths: []fieldPath{{}}}, bound)
	return s.mentions.all, result
}

// mentions collects for [Program.Mentions]. Its methods do nothing on nil.
type mentions struct {
	all []Mention
	typ string // see Mention.Type
}

const mentionsMax = 1000

func (m *mentions) add(field *origin, value string, isPartial bool) {
	if m == nil || field == nil || len(field.paths) != 1 || len(field.paths[0].steps) == 0 || len(m.all) == mentionsMax {
		return
	}
	p := field.paths[0]
	if slices.ContainsFunc(m.all, func(known Mention) bool { return known.Text == p.text && known.Value == value && known.Type == m.typ }) {
		return
	}
	mention := Mention{Variable: p.variable, Text: p.text, Value: value, IsPartial: isPartial, Type: m.typ}
	for _, step := range p.steps {
		if step.kind != fieldStep {
			step.name = AnyItem
		}
		mention.Path = append(mention.Path, step.name)
	}
	m.all = append(m.all, mention)
}

func (m *mentions) read(field *origin) { m.add(field, "", false) }

// alternatives takes the result of //.
func (m *mentions) alternatives(result *origin) {
	if m == nil || result == nil || len(result.paths) < 2 {
		return
	}
	for i := range m.all {
		if slices.ContainsFunc(result.paths, func(p fieldPath) bool { return p.text == m.all[i].Text }) {
			m.all[i].HasAlternative = true
		}
	}
}

// guarded is like query, for one that runs only if a condition has some outcome.
func (s *operandSearch) guarded(condition *gojq.Query, outcome bool, q *gojq.Query, in *origin, b *binding) *origin {
	if m := s.mentions; m != nil {
		defer func(outer string) { m.typ = outer }(m.typ)
		m.typ = cmp.Or(s.typeImplied(condition, outcome), m.typ)
	}
	return s.query(q, in, b)
}

// typeImplied returns what $event.type must be if a condition has some outcome.
func (w *originWork) typeImplied(q *gojq.Query, outcome bool) string {
	if q == nil || w.exhausted() {
		return ""
	}
	test, join := gojq.OpEq, gojq.OpAnd
	if !outcome {
		test, join = gojq.OpNe, gojq.OpOr
	}
	switch {
	case isBare(q, gojq.TermTypeQuery):
		return w.typeImplied(q.Term.Query, outcome)
	case q.Op == join:
		return cmp.Or(w.typeImplied(q.Left, outcome), w.typeImplied(q.Right, outcome))
	case q.Op == test && isBare(q.Right, gojq.TermTypeString) && q.Left.String() == "$event.type":
		return q.Right.Term.Str.Str
	}
	return ""
}

// selectCondition returns the argument of a query that is a call of select, or nil.
func selectCondition(q *gojq.Query) *gojq.Query {
	if isBare(q, gojq.TermTypeFunc) && signature(q.Term.Func.Name, len(q.Term.Func.Args)) == "select/1" {
		return q.Term.Func.Args[0]
	}
	return nil
}

// compare takes two values that are tested for equality.
func (m *mentions) compare(a, b *origin) {
	if a == nil || b == nil {
		return
	}
	for _, pair := range [][2]*origin{{a, b}, {b, a}} {
		field, other := pair[0], pair[1]
		for _, text := range other.texts {
			if isDefault := slices.Contains(field.texts, text); !isDefault {
				m.add(field, text, false)
			}
		}
	}
}

// lookUp takes a key that is looked up in an object, as in {"Debited": -1}[$event.type].
func (m *mentions) lookUp(object, key *origin) {
	if m == nil || object == nil || len(object.paths) > 0 {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(object.fields)) {
		m.add(key, name, false)
	}
}

// literal returns the origin of a string that is not computed.
func (m *mentions) literal(text *gojq.String) *origin {
	if m == nil || text == nil || text.Queries != nil {
		return nil
	}
	return &origin{texts: []string{text.Str}}
}

// alternatives matches a regular expression that only lists words, as in ^(Credited|Debited)$.
var alternatives = regexp.MustCompile(`^\^?\(?([\pL\pN_|-]+)\)?\$?$`)

// mentionArguments takes the call of a function that builtIn does not know better.
func (s *operandSearch) mentionArguments(f *gojq.Func, in *origin, b *binding) {
	name := signature(f.Name, len(f.Args))
	argumentInput := in
	if !passesInput[f.Name] {
		argumentInput = nil
	}
	if len(f.Args) == 0 {
		return
	}
	args := make([]*origin, len(f.Args))
	for i, arg := range f.Args {
		args[i] = s.query(arg, argumentInput, b)
	}
	first := args[0]
	var texts []string
	if first != nil {
		texts = first.texts
	}
	switch m := s.mentions; name {
	case "IN/1":
		m.compare(in, first)
	case "IN/2":
		m.compare(first, args[1])
	case "index/1", "rindex/1", "indices/1":
		m.compare(s.itemsOf(in), first)
	case "in/1":
		m.lookUp(first, in)
	case "has/1":
		m.lookUp(in, first)
		for _, text := range texts {
			m.read(s.part(in, pathStep{kind: fieldStep, name: text}))
		}
	case "inside/1":
		m.compare(s.itemsOf(in), s.itemsOf(first))
	case "contains/1", "startswith/1", "endswith/1":
		m.compare(s.itemsOf(in), s.itemsOf(first))
		for _, text := range texts {
			m.add(in, text, true)
		}
	case "test/1":
		for _, text := range texts {
			if match := alternatives.FindStringSubmatch(text); match != nil {
				for word := range strings.SplitSeq(match[1], "|") {
					m.add(in, word, true)
				}
			}
		}
	}
}

// passesInput lists functions whose arguments get the function's own input. Those of with_entries or
// walk get something else.
var passesInput = map[string]bool{
	"select": true, "del": true, "error": true, "isempty": true, "has": true, "in": true, "IN": true, "index": true, "rindex": true,
	"indices": true, "inside": true, "contains": true, "startswith": true, "endswith": true, "test": true, "round": true,
}
