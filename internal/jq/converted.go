package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// A rule may store "10" + "25" in a field, and another convert that "1025" many events later. A
// snapshot between them does not say where its strings came from. So the first rule fails if any rule
// of its definition converts a field of that name.

// Among returns the program as one of several that replace the same state. It returns p itself
// unless p is exact.
func (p *Program) Among(programs []*Program) *Program {
	if !p.exact {
		return p
	}
	among := p.ForColumns(p.columns, p.inherited)
	among.others = programs
	return among
}

// convertedFields returns the fields whose strings become numbers: by a conversion, or because they
// are copied to such a field or to a numeric column.
func (m *machine) convertedFields() map[string]bool {
	var pending []string
	sources := map[string][]string{}
	add := func(c *conversions) {
		pending = append(pending, c.fields...)
		for _, copied := range c.copies {
			if isNumeric(m.columns[copied.to]) {
				pending = append(pending, copied.from...)
			}
			sources[copied.to] = append(sources[copied.to], copied.from...)
		}
	}
	add(&m.program.conversions)
	for _, other := range m.program.others {
		add(&other.conversions)
	}
	converted := map[string]bool{}
	for i := 0; i < len(pending); i++ {
		if name := pending[i]; !converted[name] {
			converted[name], pending = true, append(pending, sources[name]...)
		}
	}
	return converted
}

func (m *machine) isConverted(field string) bool {
	if m.exact && m.converted == nil {
		m.converted = m.convertedFields()
	}
	return m.converted[field]
}

// conversions finds the fields that an expression, which has not been rewritten yet, converts to
// numbers: total in (.total | tonumber), and prices in .prices |= map(tonumber).
type conversions struct {
	fields    []string
	copies    []fieldCopy
	variables map[string][]string // the fields that each was bound to
	functions []string            // that convert their input, or its items
}

// fieldCopy is .to = .from.
type fieldCopy struct {
	to   string
	from []string
}

func newConversions() conversions {
	return conversions{variables: map[string][]string{}, functions: []string{"tonumber", "fromjson"}}
}

func (c *conversions) define(def *gojq.FuncDef) {
	if c.convertsInput(def.Body) {
		c.functions = append(c.functions, def.Name)
	}
}

// look takes each query that has an operator, and the program's own variables.
func (c *conversions) look(q *gojq.Query, given map[string]*Reach) {
	switch {
	case len(q.Patterns) > 0:
		c.variables[q.Patterns[0].Name] = c.fieldsOf(q.Left, given)
	case (q.Op == gojq.OpPipe || q.Op == gojq.OpModify) && c.convertsInput(q.Right):
		c.fields = append(c.fields, c.fieldsOf(q.Left, given)...)
	case (q.Op == gojq.OpAssign || q.Op == gojq.OpUpdateAlt) && q.Left.Term != nil:
		c.copies = append(c.copies, fieldCopy{lastName(q.Left.Term), c.fieldsOf(q.Right, given)})
	}
}

func (c *conversions) convertsInput(q *gojq.Query) bool {
	switch {
	case q == nil:
		return false
	case q.Op == gojq.OpPipe:
		keepsInput := len(q.Patterns) > 0 || keepsValues(q.Left)
		return c.convertsInput(q.Left) || keepsInput && c.convertsInput(q.Right)
	case q.Term == nil:
		return c.convertsInput(q.Left) || q.Op != gojq.OpModify && c.convertsInput(q.Right)
	}
	switch t := q.Term; t.Type {
	case gojq.TermTypeFunc:
		return slices.Contains(c.functions, t.Func.Name) || slices.ContainsFunc(t.Func.Args, c.convertsInput)
	case gojq.TermTypeQuery:
		return c.convertsInput(t.Query)
	case gojq.TermTypeArray:
		return c.convertsInput(t.Array.Query)
	case gojq.TermTypeTry:
		return c.convertsInput(t.Try.Body)
	case gojq.TermTypeIf:
		return slices.ContainsFunc([]*gojq.Query{t.If.Cond, t.If.Then, t.If.Else}, c.convertsInput)
	}
	return false
}

// keepsValues reports whether a query gives its input, or items of it, more or less as they are.
func keepsValues(q *gojq.Query) bool {
	if q.Term == nil {
		return q.Op == gojq.OpAlt && keepsValues(q.Left)
	}
	if t := q.Term; t.Type == gojq.TermTypeFunc {
		return slices.Contains(strings.Fields("select values strings first last tostring trim ltrimstr rtrimstr sub gsub"), t.Func.Name)
	}
	return q.Term.Type == gojq.TermTypeIdentity && lastName(q.Term) == ""
}

// fieldsOf returns the fields whose values a query gives, but not those of the given variables.
func (c *conversions) fieldsOf(q *gojq.Query, given map[string]*Reach) []string {
	switch t := q.Term; {
	case t == nil && q.Op == gojq.OpPipe && !keepsValues(q.Right):
		return c.fieldsOf(q.Right, given)
	case t == nil && q.Op != gojq.OpPipe && q.Op != gojq.OpAlt && q.Op != gojq.OpComma:
	case t == nil:
		both := slices.Concat(c.fieldsOf(q.Left, given), c.fieldsOf(q.Right, given))
		slices.Sort(both)
		return slices.Compact(both)
	case isVariable(t) && given[t.Func.Name] != nil:
	case lastName(t) != "":
		return []string{lastName(t)}
	case isVariable(t):
		return c.variables[t.Func.Name]
	case t.Type == gojq.TermTypeQuery:
		return c.fieldsOf(t.Query, given)
	case t.Type == gojq.TermTypeArray && t.Array.Query != nil:
		return c.fieldsOf(t.Array.Query, given)
	}
	return nil
}

// lastName returns b for .a.b and for .a.b[$k].
func lastName(t *gojq.Term) string {
	for _, s := range slices.Backward(t.SuffixList) {
		if name, ok := memberName(s.Index); ok {
			return name
		}
	}
	if name, ok := memberName(t.Index); ok {
		return name
	}
	return ""
}
