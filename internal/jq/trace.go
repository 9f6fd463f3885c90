package jq

import (
	"context"
	"slices"
	"strconv"

	"github.com/itchyny/gojq"
)

// In jq, 5 + null is 5 and null < 50 is true, so a misspelt field fails no rule. A traced program finds
// such fields. If one of its operands' fields is null, it first runs a copy of itself that looks at each
// operand. So a guard of any form counts, and the program's own run is as always.

// Operand is a field that a traced program computes with, in one run.
type Operand struct {
	Path    string // as in $event.data.lines[].price
	Lacks   bool   // the run has computed with it, and it was null
	Present bool   // it has a value; in some item, if the path has items

	// Tested says that it is only compared for equality, measured, or summed up before a default.
	// That is right for an optional field.
	Tested bool

	// IsList says that the program takes its items if it has any, as in .lines[]?.
	IsList bool

	// IsOwn says that the program both orders and sets this field of the state. It lacks only if it
	// stays null, and is also present if the run gives it a value.
	IsOwn bool

	Variable string // at which Path begins; "": the input
	Root     any    // that variable's value, without what is beyond the program's [Reach]; only if Lacks
}

// Tracing says which values of a program come from events.
type Tracing struct {
	Variables []string
	Input     bool
	State     bool // its input is a state, into which earlier runs may have copied them
	IsKey     bool // its result is used as text
}

type operandsKey struct{}

// WithOperands returns a context under which each run of a traced program calls report.
func WithOperands(ctx context.Context, report func(*Program, []Operand)) context.Context {
	return context.WithValue(ctx, operandsKey{}, report)
}

// tracer has what a traced program needs.
type tracer struct {
	copy   *Program
	sites  []*site
	fields []tracedField
}

type tracedField struct {
	fieldPath
	tested bool
	sites  []int // none for a list
}

// traceFunction is called at each site of the copy, with the site's number.
const traceFunction = "firn_operand"

// Trace makes the program report to [WithOperands]. It must be called before the program is shared. It
// reports false if the expression is too large for that.
func (p *Program) Trace(how Tracing) bool {
	query, err := gojq.Parse(p.text)
	if err != nil {
		return false
	}
	s := operandSearch{originWork: workFor(p.text), found: map[place]*site{}, written: map[string]bool{}}
	var input *origin
	var bound *binding
	if how.Input || how.State {
		input = &origin{paths: []fieldPath{{}}}
	}
	for _, name := range p.variables {
		if slices.Contains(how.Variables, name) {
			bound = &binding{outer: bound, name: name, value: &origin{paths: []fieldPath{{variable: name, text: name}}}}
		}
	}
	if result := s.query(query, input, bound); how.IsKey {
		s.mark(place{output: query, use: asText}, result)
	}
	if s.exhausted() {
		return false
	}
	if how.State {
		s.dropOwnFields()
	}
	if len(s.sites)+len(s.lists) == 0 {
		return true
	}
	t := &tracer{sites: s.sites}
	for i, at := range s.sites {
		if !t.addFields(i) {
			return false
		}
		at.insertCall(i)
	}
	t.addLists(s.lists)
	if t.copy, err = p.tracingCopy(query); err == nil {
		p.tracer = t
	}
	return err == nil
}

const tracedFieldsMax = 1000

func (t *tracer) addLists(lists []fieldPath) {
	for _, path := range lists {
		isKnown := slices.ContainsFunc(t.fields, func(f tracedField) bool { return f.text == path.text })
		isField := len(path.steps) > 0 && !path.hasDefault
		if isField && !isKnown && len(t.fields) < tracedFieldsMax {
			t.fields = append(t.fields, tracedField{fieldPath: path, tested: true})
		}
	}
}

// addFields reports false if there are too many to look at in each run.
func (t *tracer) addFields(site int) bool {
	tested := t.sites[site].use.tested
	for _, path := range t.sites[site].paths {
		i := slices.IndexFunc(t.fields, func(f tracedField) bool { return f.text == path.text && f.tested == tested })
		if i < 0 && len(t.fields) == tracedFieldsMax {
			return false
		}
		if i < 0 {
			i, t.fields = len(t.fields), append(t.fields, tracedField{fieldPath: path, tested: tested})
		}
		t.fields[i].sites = slices.Compact(append(t.fields[i].sites, site))
	}
	return true
}

func (at *site) insertCall(number int) {
	argument := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: strconv.Itoa(number)}}
	call := callOf(traceFunction, argument)
	if at.output != nil {
		operand := *at.output
		*at.output = gojq.Query{Term: term(pipe(&gojq.Query{Term: term(&operand)}, call))}
		return
	}
	function, suffixes := *at.input, at.input.SuffixList
	function.SuffixList = nil
	*at.input = *term(pipe(call, &gojq.Query{Term: &function}))
	at.input.SuffixList = suffixes
}

func callOf(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

// tracingCopy defines traceFunction as an expression may, and then gives it a body that none may have.
func (p *Program) tracingCopy(query *gojq.Query) (*Program, error) {
	text := "def " + traceFunction + "($site): .; " + query.String()
	c, err := compile(compiled{text: text, variables: p.variables, decimal: p.decimal, exact: p.exact})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(c.query.FuncDefs, func(def *gojq.FuncDef) bool { return def.Name == traceFunction })
	c.query.FuncDefs[i].Body = callOf("__operand", callOf("$site"))
	return c.ForColumns(p.columns, p.inherited), nil // it has no machine yet
}

type siteKey struct{}

// visitSite is __operand.
func (m *machine) visitSite(v any, args []any) any {
	if visit, ok := m.budget.ctx.Value(siteKey{}).(func(int, any)); ok {
		visit(args[0].(int), v)
	}
	return v
}

// trace reports the operands of a run that is about to begin.
func (p *Program) trace(ctx context.Context, input any, values []any) {
	report, ok := ctx.Value(operandsKey{}).(func(*Program, []Operand))
	if !ok {
		return
	}
	var hasNull []bool
	var result any
	operands := make([]Operand, len(p.tracer.fields))
	for i := range operands {
		f, root := &p.tracer.fields[i], input
		if f.variable != "" {
			root = values[slices.Index(p.variables, f.variable)]
		}
		null, present := find(root, f.steps)
		isList := f.sites == nil
		if null && !isList && hasNull == nil {
			hasNull, result = p.tracer.run(ctx, input, values)
		}
		if null && f.isOwn {
			stays, isSet := find(result, f.steps)
			null, present = stays && result != nil, present || isSet
		}
		operands[i] = Operand{Path: f.text, Present: present, Tested: f.tested || f.isOwn, IsList: isList, IsOwn: f.isOwn, Variable: f.variable}
		if null && (isList || slices.ContainsFunc(f.sites, func(site int) bool { return hasNull[site] })) {
			operands[i].Lacks, operands[i].Root = true, forced(root)
		}
	}
	report(p, operands)
}

// run returns for each site whether an operand was null there, and the last result.
func (t *tracer) run(ctx context.Context, input any, values []any) (hasNull []bool, result any) {
	hasNull = make([]bool, len(t.sites))
	_, _, _ = t.copy.onMachine(ctx, func(m *machine) (any, error) { // the program's own run has the same error
		m.enter(context.WithValue(ctx, siteKey{}, func(site int, v any) {
			hasNull[site] = hasNull[site] || m.budget.hasNull(v, t.sites[site].use.depth)
		}), values)
		defer m.leave()
		for outputs := m.outputs(input); ; {
			output, ok := outputs.Next()
			if err, failed := output.(error); failed || !ok {
				return nil, err
			}
			result = output
		}
	})
	return hasNull, result
}

// hasNull reports whether a value is null, or has null within some depth.
func (b *budget) hasNull(v any, depth int) bool {
	if v == nil || depth == 0 {
		return v == nil
	}
	parts := partsOf(v)
	return b.pay(len(parts)) == nil && slices.ContainsFunc(parts, func(part any) bool { return b.hasNull(part, depth-1) })
}
