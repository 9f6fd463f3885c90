package jq

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

// operandSearch finds the places at which an expression computes with fields of an event. It follows
// them through pipes, variables, functions and assignments. It may find too many, since only a run
// decides whether an operand is null; see trace.go.
type operandSearch struct {
	originWork
	sites []*site
	found map[place]*site
	lists []fieldPath // whose items are optional, as in .lines[]?

	written   map[string]bool // the names of the fields that the expression sets, in any object
	writesAny bool            // it also sets fields whose names are not known

	mentions *mentions // nil unless they are what is searched

	inTry       bool // a failure is caught, and so meant
	inDefaulted bool // // follows, as in add // 0
}

// place is where in an expression a value is an operand.
type place struct {
	output *gojq.Query // whose result is the operand, or
	input  *gojq.Term  // whose input is
	use    use
}

// site is a place, and the fields that can get there.
type site struct {
	place
	paths []fieldPath
}

// use says what an operation does with its operand.
type use struct {
	depth  int  // to which it looks into arrays and objects
	fails  bool // for null
	tested bool // see Operand.Tested
	orders bool // null is less than any number
}

var (
	asValue   = use{}
	asNonNull = use{fails: true}
	asTested  = use{tested: true}
	asItems   = use{depth: 1}
	asOrdered = use{orders: true}
	asLeast   = use{depth: 1, orders: true}
	asText    = use{depth: 4}
)

// inputUses has the functions that compute with their input.
var inputUses = func() map[string]use {
	all := map[string]use{}
	for u, names := range map[use]string{
		asNonNull: `tonumber abs fabs floor ceil round trunc sqrt exp exp2 exp10 log log2 log10 fromdate fromdateiso8601 todate todateiso8601
			strptime strftime gmtime ascii_downcase ascii_upcase split trim ltrim rtrim startswith endswith test sub gsub capture contains`,
		asTested: `length utf8bytelength`,
		asItems:  `add max sort join`,
		asLeast:  `min`,
		asText:   `tostring tojson`,
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = u
		}
	}
	return all
}()

// binding is a variable, a function or a function's argument, and all that is bound around it.
type binding struct {
	outer *binding
	name  string // $name, or a function's signature

	value  *origin     // of a variable
	body   *gojq.Query // of a function
	args   []string
	scope  *binding // of the body
	active bool     // the search is within the body
}

func (b *binding) lookUp(name string) *binding {
	for b != nil && b.name != name {
		b = b.outer
	}
	return b
}

func (s *operandSearch) mark(at place, o *origin) {
	switch at.use.depth {
	case asItems.depth:
		o = s.either(o, s.itemsOf(o))
	case asText.depth:
		o = s.built(o)
	}
	if o == nil || at.use.fails && s.inTry {
		return
	}
	at.use.tested = at.use.tested || s.inDefaulted
	for _, p := range o.paths {
		if p.hasDefault || p.text == "" || s.exhausted() {
			continue
		}
		if s.found[at] == nil {
			s.found[at] = &site{place: at}
			s.sites = append(s.sites, s.found[at])
		}
		s.found[at].paths = append(s.found[at].paths, p)
	}
}

// dropOwnFields forgets the fields of the input that the expression may set. A counter or a maximum is
// meant to begin as null, as in .n += 1. A minimum would stay null, so fields that are ordered are kept.
func (s *operandSearch) dropOwnFields() {
	isOwn := func(p fieldPath) bool {
		return p.variable == "" && (s.writesAny || p.steps[0].kind != fieldStep || s.written[p.steps[0].name])
	}
	for _, at := range s.sites {
		for i, p := range at.paths {
			at.paths[i].isOwn = isOwn(p)
		}
		if !at.use.orders {
			at.paths = slices.DeleteFunc(at.paths, isOwn)
		}
	}
	s.lists = slices.DeleteFunc(s.lists, func(p fieldPath) bool { return p.variable == "" })
	s.sites = slices.DeleteFunc(s.sites, func(at *site) bool { return len(at.paths) == 0 })
}

// operand is like query, for one whose result is computed with.
func (s *operandSearch) operand(q *gojq.Query, u use, in *origin, b *binding) *origin {
	o := s.query(q, in, b)
	s.mark(place{output: q, use: u}, o)
	return o
}

// query returns the origin of a query's results, given that of its input.
func (s *operandSearch) query(q *gojq.Query, in *origin, b *binding) *origin {
	if q == nil || s.exhausted() {
		return nil
	}
	for _, def := range q.FuncDefs {
		b = &binding{outer: b, name: signature(def.Name, len(def.Args)), body: def.Body, args: def.Args}
		b.scope = b
	}
	if q.Term != nil {
		return s.term(q.Term, in, b)
	}
	switch q.Op {
	case gojq.OpPipe:
		left := s.query(q.Left, in, b)
		if len(q.Patterns) > 0 {
			return s.query(q.Right, in, s.bind(q.Patterns, left, b))
		}
		return s.guarded(selectCondition(q.Left), true, q.Right, left, b)
	case gojq.OpComma:
		return s.either(s.query(q.Left, in, b), s.query(q.Right, in, b))
	case gojq.OpAlt:
		before := s.inDefaulted
		s.inDefaulted = true
		left := s.query(q.Left, in, b)
		s.inDefaulted = before
		result := s.either(withDefault(left), s.query(q.Right, in, b))
		s.mentions.alternatives(result)
		return result
	case gojq.OpAssign:
		return s.assigned(in, q.Left, s.query(q.Right, in, b))
	case gojq.OpModify:
		return s.assigned(in, q.Left, s.query(q.Right, s.query(q.Left, in, b), b))
	case gojq.OpUpdateAlt:
		return s.assigned(in, q.Left, s.either(withDefault(s.query(q.Left, in, b)), s.query(q.Right, in, b)))
	}
	return s.operator(q, in, b)
}

func (s *operandSearch) operator(q *gojq.Query, in *origin, b *binding) *origin {
	u := asValue
	switch q.Op {
	case gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		u = asNonNull
	case gojq.OpEq, gojq.OpNe:
		u = asTested
	case gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		u = asOrdered
	}
	isGuard := u == asTested && (isNullOrBoolean(q.Left) || isNullOrBoolean(q.Right))
	if isGuard || q.Op == gojq.OpAnd || q.Op == gojq.OpOr {
		s.query(q.Left, in, b)
		s.guarded(q.Left, q.Op != gojq.OpOr, q.Right, in, b)
		return nil
	}
	left, right := s.operand(q.Left, u, in, b), s.operand(q.Right, u, in, b)
	if u == asTested {
		s.mentions.compare(left, right)
	} else if s.mentions != nil { // a sum has fields and texts that neither operand has
		left, right = nil, nil
	}
	switch q.Op {
	case gojq.OpAdd, gojq.OpMul: // they also join arrays and objects
		return withDefault(s.either(left, right))
	case gojq.OpUpdateAdd, gojq.OpUpdateMul:
		return s.assigned(in, q.Left, withDefault(s.either(left, right)))
	case gojq.OpUpdateSub, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		return s.assigned(in, q.Left, nil)
	}
	return nil
}

func isNullOrBoolean(q *gojq.Query) bool {
	return isBare(q, gojq.TermTypeNull) || isBare(q, gojq.TermTypeTrue) || isBare(q, gojq.TermTypeFalse)
}

// assigned returns the origin of the input after an assignment. It ignores one to anything but a plain path.
func (s *operandSearch) assigned(in *origin, target *gojq.Query, value *origin) *origin {
	t := target.Term
	if t == nil || t.Type != gojq.TermTypeIndex && t.Type != gojq.TermTypeIdentity {
		s.writesAny = true
		return in
	}
	var steps []pathStep
	if t.Index != nil {
		steps = append(steps, stepOf(t.Index))
	}
	for _, suffix := range t.SuffixList {
		if suffix.Iter {
			steps = append(steps, pathStep{kind: everyStep})
		} else if suffix.Index != nil {
			steps = append(steps, stepOf(suffix.Index))
		}
	}
	if len(steps) > 0 && steps[0].kind == fieldStep {
		s.written[steps[0].name] = true
	} else if len(steps) > 0 {
		s.writesAny = true
	}
	return s.with(in, steps, value)
}

func stepOf(x *gojq.Index) pathStep {
	if name, ok := memberName(x); ok {
		return pathStep{kind: fieldStep, name: name}
	}
	if x.Start != nil && isBare(x.Start, gojq.TermTypeNumber) {
		if index, err := strconv.Atoi(x.Start.Term.Number); err == nil {
			return pathStep{kind: indexStep, index: index}
		}
	}
	return pathStep{kind: computedStep, name: "…"}
}

// bind binds the variables of patterns to the parts of a value.
func (s *operandSearch) bind(patterns []*gojq.Pattern, o *origin, b *binding) *binding {
	for _, p := range patterns {
		if p == nil {
			continue
		}
		if p.Name != "" {
			b = &binding{outer: b, name: p.Name, value: o}
		}
		for i := range p.Array {
			b = s.bind(p.Array[i:i+1], s.part(o, pathStep{kind: indexStep, index: i}), b)
		}
		for _, e := range p.Object {
			var field *origin
			if name, ok := keyName(strings.TrimPrefix(e.Key, "$"), e.KeyString); ok {
				field = s.part(o, pathStep{kind: fieldStep, name: name})
				s.mentions.read(field)
			}
			if strings.HasPrefix(e.Key, "$") {
				b = &binding{outer: b, name: e.Key, value: field}
			}
			b = s.bind([]*gojq.Pattern{e.Val}, field, b)
		}
	}
	return b
}

// keyName returns the name of a key that is not computed.
func keyName(plain string, quoted *gojq.String) (string, bool) {
	if quoted != nil {
		return quoted.Str, quoted.Queries == nil
	}
	return plain, plain != ""
}

func (s *operandSearch) term(t *gojq.Term, in *origin, b *binding) *origin {
	before := s.inTry
	s.inTry = before || slices.ContainsFunc(t.SuffixList, func(suffix *gojq.Suffix) bool { return suffix.Optional })
	o := s.bare(t, in, b)
	isOptional := s.inTry
	s.inTry = before
	for _, suffix := range t.SuffixList {
		if suffix.Iter {
			if isOptional && o != nil {
				s.lists, s.spent = append(s.lists, o.paths...), s.spent+len(o.paths)
			}
			o = s.itemsOf(o)
		} else if suffix.Index != nil {
			o = s.indexed(o, suffix.Index, in, b)
		}
	}
	if t.Type == gojq.TermTypeIndex || len(t.SuffixList) > 0 {
		s.mentions.read(o)
	}
	return o
}

func (s *operandSearch) indexed(o *origin, x *gojq.Index, in *origin, b *binding) *origin {
	s.text(x.Str, in, b)
	if x.IsSlice { // of null, it is null
		s.query(x.Start, in, b)
		s.query(x.End, in, b)
		if s.mentions != nil { // a slice of a text is another text
			return nil
		}
		return o
	}
	s.mentions.lookUp(o, s.operand(x.Start, asNonNull, in, b))
	return s.part(o, stepOf(x))
}

func (s *operandSearch) text(text *gojq.String, in *origin, b *binding) {
	for i := 0; text != nil && i < len(text.Queries); i++ {
		s.operand(text.Queries[i], asText, in, b)
	}
}

// bare is like term, but ignores the suffixes.
func (s *operandSearch) bare(t *gojq.Term, in *origin, b *binding) *origin {
	switch t.Type {
	case gojq.TermTypeIdentity:
		return in
	case gojq.TermTypeIndex:
		return s.indexed(in, t.Index, in, b)
	case gojq.TermTypeFunc:
		return s.call(t, in, b)
	case gojq.TermTypeObject:
		return s.object(t.Object, in, b)
	case gojq.TermTypeArray:
		return &origin{items: s.query(t.Array.Query, in, b)}
	case gojq.TermTypeUnary:
		s.term(t.Unary.Term, in, b)
	case gojq.TermTypeFormat, gojq.TermTypeString:
		s.text(t.Str, in, b)
		return s.mentions.literal(t.Str)
	case gojq.TermTypeIf:
		return s.branches(t.If, in, b)
	case gojq.TermTypeTry:
		before := s.inTry
		s.inTry = true
		o := s.query(t.Try.Body, in, b)
		s.inTry = before
		return s.either(o, s.query(t.Try.Catch, nil, b))
	case gojq.TermTypeReduce:
		inner := s.bind(t.Reduce.Patterns, s.query(t.Reduce.Query, in, b), b)
		return s.query(t.Reduce.Update, s.query(t.Reduce.Start, in, b), inner)
	case gojq.TermTypeForeach:
		inner := s.bind(t.Foreach.Patterns, s.query(t.Foreach.Query, in, b), b)
		o := s.query(t.Foreach.Update, s.query(t.Foreach.Start, in, b), inner)
		if t.Foreach.Extract != nil {
			o = s.query(t.Foreach.Extract, o, inner)
		}
		return o
	case gojq.TermTypeLabel:
		return s.query(t.Label.Body, in, b)
	case gojq.TermTypeQuery:
		return s.query(t.Query, in, b)
	}
	return nil
}

func (s *operandSearch) branches(e *gojq.If, in *origin, b *binding) *origin {
	s.query(e.Cond, in, b)
	o := s.guarded(e.Cond, true, e.Then, in, b)
	for _, branch := range e.Elif {
		s.query(branch.Cond, in, b)
		o = s.either(o, s.guarded(branch.Cond, true, branch.Then, in, b))
	}
	if e.Else == nil {
		return s.either(o, in)
	}
	return s.either(o, s.guarded(e.Cond, false, e.Else, in, b))
}

func (s *operandSearch) object(e *gojq.Object, in *origin, b *binding) *origin {
	o := &origin{fields: map[string]*origin{}}
	for _, kv := range e.KeyVals {
		s.text(kv.KeyString, in, b)
		s.operand(kv.KeyQuery, asNonNull, in, b)
		value := s.query(kv.Val, in, b)
		name, isNamed := keyName(strings.TrimPrefix(kv.Key, "$"), kv.KeyString)
		s.written[name] = true
		switch {
		case !isNamed:
			s.writesAny = true
		case kv.Val != nil:
			o.fields[name] = value
		case strings.HasPrefix(kv.Key, "$"):
			o.fields[name] = cmp.Or(b.lookUp(kv.Key), &binding{}).value
		default:
			o.fields[name] = s.part(in, pathStep{kind: fieldStep, name: name})
			s.mentions.read(o.fields[name])
		}
	}
	return o
}

func (s *operandSearch) call(t *gojq.Term, in *origin, b *binding) *origin {
	f := t.Func
	if strings.HasPrefix(f.Name, "$") {
		return cmp.Or(b.lookUp(f.Name), &binding{}).value
	}
	def := b.lookUp(signature(f.Name, len(f.Args)))
	if def == nil {
		return s.builtIn(t, in, b)
	}
	if def.active {
		return nil
	}
	scope := def.scope
	for i, name := range def.args {
		scope = &binding{outer: scope, name: signature(strings.TrimPrefix(name, "$"), 0), body: f.Args[i], scope: b}
		if strings.HasPrefix(name, "$") {
			scope = &binding{outer: scope, name: name, value: s.query(f.Args[i], in, b)}
		}
	}
	def.active = true
	defer func() { def.active = false }()
	return s.query(def.body, in, scope)
}

func (s *operandSearch) builtIn(t *gojq.Term, in *origin, b *binding) *origin {
	args := t.Func.Args
	switch signature(t.Func.Name, len(args)) {
	case "map/1", "map_values/1":
		return &origin{items: s.query(args[0], s.itemsOf(in), b)}
	case "any/1", "all/1":
		s.query(args[0], s.itemsOf(in), b)
		return nil
	case "any/2", "all/2":
		s.query(args[1], s.query(args[0], in, b), b)
		return nil
	case "sort_by/1", "unique_by/1":
		s.operand(args[0], asValue, s.itemsOf(in), b)
		return in
	case "group_by/1":
		s.operand(args[0], asValue, s.itemsOf(in), b)
		return &origin{items: in}
	case "min_by/1", "max_by/1":
		s.operand(args[0], asValue, s.itemsOf(in), b)
		return s.itemsOf(in)
	case "first/0", "last/0":
		return s.itemsOf(in)
	case "first/1", "last/1", "limit/2":
		return s.query(args[len(args)-1], in, b)
	case "add/1":
		s.operand(args[0], asValue, in, b)
		return nil
	case "pow/2", "fmin/2", "fmax/2", "fmod/2", "range/1", "range/2":
		for _, arg := range args {
			s.operand(arg, asNonNull, in, b)
		}
		return nil
	}
	if s.mentions != nil {
		s.mentionArguments(t.Func, in, b)
	} else {
		for _, arg := range args {
			s.query(arg, in, b)
		}
	}
	if u, computes := inputUses[t.Func.Name]; computes {
		s.mark(place{input: t, use: u}, in)
	}
	switch t.Func.Name {
	case "setpath":
		s.writesAny = true
	case "values", "numbers", "strings", "arrays", "objects":
		return withDefault(in)
	case "select", "del", "sort", "unique", "reverse":
		return in
	case "ltrimstr", "rtrimstr":
		if s.mentions == nil { // the result is another text
			return in
		}
	}
	return nil
}
