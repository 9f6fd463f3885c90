package jq

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

// rewriter turns an expression into one that does the same and pays for it:
//
//   - a call of a function is let through, put behind an operation that pays,
//     or turned into a call of the prelude's definition (functions.go);
//   - operators whose work grows with their operands, and all updates, become
//     calls; so do "\(…)" and @formats;
//   - .[] pays for its list of values first;
//   - a function whose body is long pays when it is entered, since gojq keeps
//     room for all of its variables then.
//
// What pays returns its input itself, which gojq's paths let pass: path(.[]),
// .[] |= f and del(.[]) still work.
type rewriter struct {
	prelude     bool // rewriting the prelude, which may call anything
	decimal     bool // the program has decimal numbers
	exact       bool // see Program.Exact
	checked     bool // see Program.Checked
	guarded     bool // the expression may have guards; see strictguards.go
	conversions conversions
	notes       []string // see Program.Notes
	splits      bool     // see compiled
	computes    bool     // see compiled
	scope       []string
	uses        map[string]bool // names of variables, and of functions with __, by name/arity
	parts       int             // of the function being rewritten, without those within it
	depth       int
	chain       int // operators around the part being rewritten
	cost        Cost
	misreadsKey bool
	assigns     error             // of the first assignment that is used as a condition
	reach       map[string]*Reach // of the program's variables
	named       map[string]*Reach // likewise; see Program.Named
	inPath      bool              // the part being rewritten may be evaluated as a path
}

//go:embed prelude.jq
var preludeText string

// definition is one of the prelude's.
type definition struct {
	name string // name/arity
	def  *gojq.FuncDef
	uses map[string]bool
}

var prelude = func() []definition {
	query, err := gojq.Parse(preludeText + " .")
	if err != nil {
		panic("jq: the prelude: " + err.Error())
	}
	var all []definition
	for _, def := range query.FuncDefs {
		r := rewriter{prelude: true, uses: map[string]bool{}}
		if err := r.def(def); err != nil {
			panic("jq: the prelude: " + err.Error())
		}
		all = append(all, definition{signature(def.Name, len(def.Args)), def, r.uses})
	}
	return all
}()

func callOf(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

func signature(name string, args int) string { return name + "/" + strconv.Itoa(args) }

// program rewrites a whole expression and puts before it what it uses of the
// prelude.
func (r *rewriter) program(q *gojq.Query) error {
	if q.Meta != nil || len(q.Imports) > 0 {
		return fmt.Errorf("import, include and module are not supported")
	}
	if err := r.queryIn(q); err != nil {
		return err
	}
	wanted := map[string]bool{}
	for name := range r.uses {
		wanted[name] = true
	}
	var defs []*gojq.FuncDef
	for _, d := range slices.Backward(prelude) { // each uses only those before it, and itself
		if wanted[d.name] {
			defs = append(defs, d.def)
			for name := range d.uses {
				wanted[name] = true
			}
		}
	}
	slices.Reverse(defs)
	q.FuncDefs = append(defs, q.FuncDefs...)
	return nil
}

// queryIn rewrites a query that has a scope of its own.
func (r *rewriter) queryIn(q *gojq.Query) error {
	if q == nil {
		return nil
	}
	defer func(n int) { r.scope = r.scope[:n] }(len(r.scope))
	return r.query(q)
}

func (r *rewriter) query(q *gojq.Query) error {
	if q == nil {
		return nil
	}
	for _, def := range q.FuncDefs {
		if err := r.def(def); err != nil {
			return err
		}
	}
	if r.assigns == nil {
		r.assigns = checkNoAssignment(conditionsOf(q)...)
	}
	if q.Term != nil {
		return r.term(&q.Term)
	}
	if r.decimal {
		r.conversions.look(q, r.reach)
	}
	if name, ok := operators[q.Op]; ok {
		return r.operator(q, name)
	}
	isPipe := q.Op == gojq.OpPipe && len(q.Patterns) == 0
	if isPipe && !r.decimal && miscompiled(q) {
		r.note("the value of `%.60s` is not used after the |, and the jq library may then give a wrong result; write `… as $name |`, or switch to decimal numbers", q.Left)
	}
	if err := r.query(q.Left); err != nil {
		return err
	}
	if isPipe && r.decimal && !isGuard(q.Right) { // a guard is a call that uses its input, as the barrier is
		q.Left = pipe(q.Left, r.call(barrier))
	}
	for _, p := range q.Patterns {
		if err := r.pattern(p); err != nil {
			return err
		}
	}
	return r.queryIn(q.Right)
}

// operators are the binary operators that become calls. For those without a name see
// arithmetic; they pay for their result.
var operators = map[gojq.Operator]string{
	gojq.OpAdd: "", gojq.OpMod: "", gojq.OpSub: "__minus", gojq.OpMul: "__times", gojq.OpDiv: "__over",
	gojq.OpEq: "__eq", gojq.OpNe: "__ne", gojq.OpLt: "__lt", gojq.OpLe: "__le", gojq.OpGt: "__gt", gojq.OpGe: "__ge",
	gojq.OpAssign: "__assign", gojq.OpModify: "__modify", gojq.OpUpdateAdd: "__modify_plus", gojq.OpUpdateSub: "__modify_minus",
	gojq.OpUpdateMul: "__modify_times", gojq.OpUpdateDiv: "__modify_over", gojq.OpUpdateMod: "__modify_modulo", gojq.OpUpdateAlt: "__modify_else",
}

func (r *rewriter) operator(q *gojq.Query, name string) error {
	r.chain++
	defer func() { r.chain-- }()
	r.cost += Cost(r.chain)
	r.computes = r.computes || operatorComputes(q)
	if q.Op == gojq.OpDiv || q.Op == gojq.OpUpdateDiv {
		r.splits = r.splits || !isBare(q.Right, gojq.TermTypeNumber)
	}
	if q.Op == gojq.OpAdd && cutsOffset(q.Left, q.Right) {
		r.note("`[:19] + \"Z\"` drops the offset of a time such as 2026-03-01T14:32:07+01:00; with decimal numbers, fromdate and comparisons take the whole time")
	}
	spells := q.Op == gojq.OpAdd && (r.exact && spellsOut(q.Left, q.Right) || r.checked && continuesText(q))
	restore := r.path(r.inPath || takesPath[name])
	left, err := r.closure(q.Left)
	restore()
	if err != nil {
		return err
	}
	right, err := r.closure(q.Right)
	if err != nil {
		return err
	}
	if name == "" {
		q.Op, q.Left, q.Right = gojq.OpPipe, r.arithmetic(q.Op, left, right, spells), r.call(shallow)
		return nil
	}
	q.Term, q.Left, q.Right, q.Op = r.call(name, left, right).Term, nil, nil, 0
	return nil
}

// arithmetic returns left + right, or left % right.
func (r *rewriter) arithmetic(op gojq.Operator, left, right *gojq.Query, spells bool) *gojq.Query {
	switch {
	case spells:
		return r.call("__spell", left, right)
	case op == gojq.OpMod:
		return r.call("__modulo", left, right)
	case r.prelude: // it adds only integers, and text that is meant as text
		return &gojq.Query{Op: op, Left: left, Right: right}
	case left.Term != nil && left.Term.Type == gojq.TermTypeIdentity && len(left.Term.SuffixList) == 0:
		return r.call("__accumulate", left, right)
	}
	return r.call("__plus", left, right)
}

func (r *rewriter) note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(r.notes, note) {
		r.notes = append(r.notes, note)
	}
}

// call is a call of one of the prelude's functions.
func (r *rewriter) call(name string, args ...*gojq.Query) *gojq.Query {
	r.uses[signature(name, len(args))] = true
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

func pipe(left, right *gojq.Query) *gojq.Query {
	return &gojq.Query{Op: gojq.OpPipe, Left: left, Right: right}
}

func literal(text string) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeString, Str: &gojq.String{Str: text}}}
}

func term(q *gojq.Query) *gojq.Term { return &gojq.Term{Type: gojq.TermTypeQuery, Query: q} }

// closure rewrites a query that gojq turns into a function.
func (r *rewriter) closure(q *gojq.Query) (*gojq.Query, error) {
	before := r.parts
	r.parts = 0
	err := r.queryIn(q)
	own := r.parts
	r.parts = before + 1
	return r.entered(q, own), err
}

// entered makes a function's body pay for the room that gojq keeps for its
// variables: at most one for each part, of 16 bytes, twice.
func (r *rewriter) entered(body *gojq.Query, parts int) *gojq.Query {
	if parts <= 16 {
		return body
	}
	size := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: strconv.Itoa(parts / 2)}}
	return pipe(r.call("__enter", size), &gojq.Query{Term: term(body)})
}

func (r *rewriter) def(def *gojq.FuncDef) error {
	if !r.prelude && strings.HasPrefix(def.Name, "_") {
		return fmt.Errorf("the function name %s is not allowed; names that begin with _ are reserved", def.Name)
	}
	if r.decimal {
		r.conversions.define(def)
	}
	defer r.path(true)()                                          // it may be called in one
	r.scope = append(r.scope, signature(def.Name, len(def.Args))) // it may call itself
	n, before := len(r.scope), r.parts
	r.parts = 0
	for _, arg := range def.Args {
		r.scope = append(r.scope, signature(strings.TrimPrefix(arg, "$"), 0))
	}
	err := r.query(def.Body)
	r.scope = r.scope[:n]
	def.Body = r.entered(def.Body, r.parts)
	r.parts = before + 1
	return err
}

// pattern rewrites the queries within a destructuring pattern.
func (r *rewriter) pattern(p *gojq.Pattern) error {
	if p == nil {
		return nil
	}
	r.parts++
	for _, e := range p.Array {
		if err := r.pattern(e); err != nil {
			return err
		}
	}
	for _, e := range p.Object {
		r.parts++
		if e.KeyString != nil && e.KeyString.Queries != nil {
			e.KeyString, e.KeyQuery = nil, &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeString, Str: e.KeyString}}
		}
		if e.KeyQuery != nil {
			if err := r.queryIn(e.KeyQuery); err != nil {
				return err
			}
			e.KeyQuery = pipe(&gojq.Query{Term: term(e.KeyQuery)}, r.call("__key"))
		}
		if err := r.pattern(e.Val); err != nil {
			return err
		}
	}
	return nil
}
