package jq

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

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
	IsOptional     bool   // the expression allows for its absence, with //, ?, has, if or a test for null
}

// AnyItem is a step of a path that has no name.
const AnyItem = "[]"

var plainName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// FieldSuffix returns how an expression selects a field: .name, or ."unit price".
func FieldSuffix(name string) string {
	if plainName.MatchString(name) {
		return "." + name
	}
	return "." + strconv.Quote(name)
}

// WrittenUpTo returns the path through one of its steps, as an expression has it.
func (m *Mention) WrittenUpTo(step int) string {
	text := m.Variable
	for _, name := range m.Path[:step+1] {
		if name == AnyItem {
			text = cmp.Or(text, ".") + name
		} else {
			text += FieldSuffix(name)
		}
	}
	return text
}

// Mentions returns the names that an expression relies on, without running it. It follows fields and
// texts through pipes, variables and functions, and leaves out those of which it is not sure.
func (p *Program) Mentions() []Mention {
	found, _ := p.mentions()
	return found.all
}

// Result returns the field that an expression selects, or nil if its results may be anything else.
func (p *Program) Result() *Mention {
	_, result := p.mentions()
	for r := range result {
		if r.in.depth > 0 {
			return nil
		}
	}
	return onlyField(result)
}

func (p *Program) mentions() (_ *mentions, result parts) {
	const workMax = 200_000 // a short expression gets less, so that the work for a definition follows its size
	f := &flow{reads: Reads{}, lost: map[int]bool{}, mentions: &mentions{}, work: flowWorkMax - min(workMax, 4000+64*len(p.text))}
	s := mentionModels()
	for _, name := range p.variables {
		s = &scope{outer: s, name: name, value: parts{{root: name}: true}}
	}
	query, _ := gojq.Parse(p.text) // it was compiled; p.query is rewritten
	return f.mentions, f.query(query, parts{{}: true}, s)
}

// mentionModels adds what only matters for mentions: which functions compare their input, or keep its names.
var mentionModels = sync.OnceValue(func() *scope {
	return models().withModels(`
def IN(s): . == s;
def index(s): .[] == s; def rindex(s): index(s); def indices(s): index(s);
def inside(s): .[] == s[];
def in(object): . as $key | object | .[$key];
def sort: .; def unique: .; def numbers: values;
def add: null; def from_entries: null;
.`)
})

// mentions collects for [Program.Mentions] while a [flow] runs. Its methods do nothing on nil.
type mentions struct {
	all []Mention
	typ string // see Mention.Type
}

const mentionsMax = 1000

// The roots of the parts that come neither from the input nor from a variable.
const (
	textRoot     = `"` // a string of the expression follows it
	computedRoot = "?" // something that the expression has set
)

// onlyField returns the field that a value is, apart from a default. It returns nil if there is no such
// field, if there are several, or if the value is the target of an assignment.
func onlyField(v parts) *Mention {
	var field *part
	for p := range v {
		if p.in.depth > 0 || strings.HasPrefix(p.root, textRoot) {
			continue
		}
		if field != nil || p.probe != 0 || p.root == computedRoot {
			return nil
		}
		field = &p
	}
	if field == nil || field.from.depth == 0 {
		return nil
	}
	return field.mention()
}

func (p *part) mention() *Mention {
	m := &Mention{Variable: p.root}
	for _, step := range p.from.path() {
		m.Path = append(m.Path, strings.ReplaceAll(step, anyKey, AnyItem))
	}
	m.Text = m.WrittenUpTo(len(m.Path) - 1)
	return m
}

// textsOf returns the strings of the expression that a value may be, sorted.
func textsOf(v parts) (texts []string) {
	for p := range v {
		if text, isText := strings.CutPrefix(p.root, textRoot); isText && p.in.depth+p.from.depth == 0 {
			texts = append(texts, text)
		}
	}
	slices.Sort(texts)
	return texts
}

// literal returns the parts of a string that is not computed.
func (m *mentions) literal(text *gojq.String) parts {
	if m == nil || text.Queries != nil {
		return nil
	}
	return parts{{root: textRoot + text.Str}: true}
}

// computed returns a part that hides the fields which a value has in the same place.
func (m *mentions) computed() parts {
	if m == nil {
		return nil
	}
	return parts{{root: computedRoot}: true}
}

func (m *mentions) add(v parts, isPartial bool, values ...string) {
	if m == nil {
		return
	}
	field := onlyField(v)
	for i := 0; field != nil && i < len(values) && len(m.all) < mentionsMax; i++ {
		field.Value, field.IsPartial, field.Type = values[i], isPartial, m.typ
		isSame := func(known Mention) bool {
			return known.Text == field.Text && known.Value == field.Value && known.Type == m.typ
		}
		if !slices.ContainsFunc(m.all, isSame) {
			m.all = append(m.all, *field)
		}
	}
}

func (m *mentions) read(v parts) { m.add(v, false, "") }

// optional takes a value for whose absence the expression allows.
func (m *mentions) optional(v parts) {
	m.each(v, func(known *Mention) { known.IsOptional = true })
}

// alternatives takes the operands of //.
func (m *mentions) alternatives(left, right parts) {
	if m != nil && len(left) > 0 && onlyField(right) != nil {
		m.each(left, func(known *Mention) { known.HasAlternative = true })
		m.each(right, func(known *Mention) { known.HasAlternative = true })
	}
	m.optional(left)
}

// each visits the mentions of the fields that a value may be.
func (m *mentions) each(v parts, visit func(*Mention)) {
	if m == nil {
		return
	}
	texts := map[string]bool{}
	for p := range v {
		texts[p.mention().Text] = true
	}
	for i := range m.all {
		if texts[m.all[i].Text] {
			visit(&m.all[i])
		}
	}
}

// compare takes two values that are tested for equality. A field's own default is no value that it should have.
func (m *mentions) compare(a, b parts) {
	if m == nil {
		return
	}
	for _, pair := range [][2]parts{{a, b}, {b, a}} {
		isDefault := func(text string) bool { return pair[0][part{root: textRoot + text}] }
		m.add(pair[0], false, slices.DeleteFunc(textsOf(pair[1]), isDefault)...)
	}
}

// lookUp takes a key that is looked up in an object of the expression, as in {"Debited": -1}[$event.type].
func (m *mentions) lookUp(object, key parts) {
	if m == nil {
		return
	}
	var names []string
	for p := range object {
		if p.in.depth == 0 || p.in.steps[0] == anyKey {
			return
		}
		names = append(names, p.in.steps[0])
	}
	slices.Sort(names)
	m.add(key, false, names...)
}

// guarded is like query, for one that runs only if a condition has some outcome.
func (f *flow) guarded(condition *gojq.Query, outcome bool, q *gojq.Query, in parts, s *scope) parts {
	if m := f.mentions; m != nil {
		defer func(outer string) { m.typ = outer }(m.typ)
		m.typ = cmp.Or(f.typeImplied(condition, outcome), m.typ)
	}
	return f.query(q, in, s)
}

// typeImplied returns what $event.type must be if a condition has some outcome.
func (f *flow) typeImplied(q *gojq.Query, outcome bool) string {
	if f.work++; q == nil || f.exhausted() {
		return ""
	}
	test, join := gojq.OpEq, gojq.OpAnd
	if !outcome {
		test, join = gojq.OpNe, gojq.OpOr
	}
	switch {
	case isBare(q, gojq.TermTypeQuery):
		return f.typeImplied(q.Term.Query, outcome)
	case q.Op == join:
		return cmp.Or(f.typeImplied(q.Left, outcome), f.typeImplied(q.Right, outcome))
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

// alternatives matches a regular expression that only lists words, as in ^(Credited|Debited)$.
var alternatives = regexp.MustCompile(`^\^?\(?([\pL\pN_|-]+)\)?\$?$`)

// mentionArguments takes the call of a function without a model.
func (f *flow) mentionArguments(call *gojq.Func, in parts, s *scope) {
	if !slices.Contains([]string{"has", "contains", "startswith", "endswith", "test", "round"}, call.Name) {
		in = nil // the arguments of others, such as walk, may get another input
	}
	for _, query := range call.Args {
		argument := f.query(query, in, s)
		switch m, texts := f.mentions, textsOf(argument); signature(call.Name, len(call.Args)) {
		case "has/1":
			m.lookUp(in, argument)
			for _, text := range texts {
				m.read(f.at(in, text))
				m.optional(f.at(in, text))
			}
		case "contains/1", "startswith/1", "endswith/1":
			m.compare(f.at(in, anyKey), f.at(argument, anyKey))
			m.add(in, true, texts...)
		case "test/1":
			for _, text := range texts {
				if match := alternatives.FindStringSubmatch(text); match != nil {
					m.add(in, true, strings.Split(match[1], "|")...)
				}
			}
		}
	}
}
