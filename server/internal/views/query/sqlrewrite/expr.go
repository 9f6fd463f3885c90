package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

var truthValue = value{kind: booleanKind}

// expr rewrites an expression, and returns what is known about it. One that is left out is NULL.
func (r *rewriter) expr(e ast.Expr, s *scope) value {
	r.enter()
	defer r.leave()
	switch e := e.(type) {
	case nil:
		return value{kind: nullKind}
	case *ast.Literal:
		r.spend(len(e.Value))
		return r.readLiteral(e)
	case *ast.BindParam:
		return r.parameter(e)
	case *ast.Ident:
		return r.reference(e, s, e.Name)
	case *ast.QualifiedRef:
		return r.reference(e, s, "")
	case *ast.ParenExpr:
		return r.expr(e.X, s)
	case *ast.CollateExpr:
		v := r.expr(e.X, s)
		v.collated, v.instant, v.origin = true, fold(e.Name.Name) == sqlfunc.Instant, nil
		return v
	case *ast.UnaryExpr:
		return r.unary(e, s)
	case *ast.BinaryExpr:
		return r.binary(e, s)
	case *ast.CaseExpr:
		return r.caseExpr(e, s)
	case *ast.CastExpr:
		return r.cast(e, s)
	case *ast.FuncCall:
		return r.function(e, s)
	case *ast.SubqueryExpr, *ast.VectorExpr:
		if operands := r.row(e, s).operands; len(operands) == 1 {
			return operands[0].value
		}
		return value{}
	case *ast.ExistsExpr:
		r.selectStmt(e.Select, s, asExistence, nil)
	case *ast.NullCheckExpr:
		r.expr(e.X, s)
		r.wantDigits(e.X, someDigits)
		r.keep(e.X)
	case *ast.LikeExpr:
		r.like(e, s)
	case *ast.IsExpr:
		r.is(e, s)
	case *ast.BetweenExpr:
		r.between(e, s)
	case *ast.InExpr:
		r.in(e, s)
	default:
		return value{}
	}
	return truthValue
}

// is also handles IS NULL and IS TRUE.
func (r *rewriter) is(e *ast.IsExpr, s *scope) {
	left, right := r.row(e.X, s), r.row(e.Y, s)
	if l, ok := unparenthesized(e.Y).(*ast.Literal); ok && l.Kind == ast.LitNull {
		r.wantDigits(e.X, someDigits)
		r.keep(e.X)
		return
	}
	if _, isName := bare(e.Y).(*ast.Ident); isName && len(left.operands) == 1 && right.operands[0].constant {
		r.plain(e.X, left.operands[0].value)
		left.operands[0].form, left.operands[0].isTested = nativeForm, true
	}
	r.compareRows(forEquality, left, right)
}

func namesIn(e *ast.QualifiedRef) (table, column string) {
	return e.Parts[len(e.Parts)-2].Name, e.Parts[len(e.Parts)-1].Name
}

func (r *rewriter) exprs(list []ast.Expr, s *scope) []operand {
	operands := make([]operand, len(list))
	for i, e := range list {
		operands[i] = operand{value: r.expr(e, s), node: unparenthesized(e)}
	}
	return operands
}

func (r *rewriter) condition(e ast.Expr, s *scope) {
	r.tested[unparenthesized(e)] = true
	r.wantTruth(e, r.expr(e, s))
}

// logicalOperands walks the operands of AND or OR. Unless the second has a subquery, SQLite evaluates it
// in any case for a value, and ahead of a first operand that has one.
func (r *rewriter) logicalOperands(e *ast.BinaryExpr, s *scope) []operand {
	r.tested[unparenthesized(e.X)], r.tested[unparenthesized(e.Y)] = r.tested[e], r.tested[e]
	operands := r.exprs([]ast.Expr{e.X, e.Y}, s)
	for _, o := range operands {
		r.wantTruth(o.node, o.value)
	}
	if r.tested[e] && r.subqueryAt < e.Pos() {
		return operands
	}
	if second := r.termOf(e.Y); !r.tested[e] && second.mayFail {
		r.wrap(e.Y, withSubquery("0"))
		r.subqueryAt = e.Y.Pos()
	} else if second.operand != nil { // a test may use an index
		r.wrap(second.operand, withSubquery("0"))
	}
	return operands
}

// wantTruth converts a condition. To SQLite, the text 'true' is false.
func (r *rewriter) wantTruth(e ast.Node, v value) {
	if x, ok := e.(ast.Expr); ok && v.isNumber() && isValueLiteral(x) && !v.isBit() {
		r.refuseNumberAsCondition(e)
	}
	if v.mayBeText() {
		r.wrap(e, call(sqlfunc.ToTruth))
		r.parsed[e] = true
	} else {
		r.plain(e, v)
	}
}

func (r *rewriter) refuseNumberAsCondition(e ast.Node) {
	r.refuse(e, "repeat the comparison, or write x IN (1, 2)", "the number %s is used as a condition", r.show(e))
}

// checkChain refuses 100 < x < 200 and a = b = c, in which SQLite compares the result of the first comparison.
func (r *rewriter) checkChain(e *ast.BinaryExpr, last value) {
	first, ok := e.X.(*ast.BinaryExpr)
	if ok && (isOrder(first.Op) && isOrder(e.Op) || first.Op == ast.OpEq && last.kind != booleanKind && !last.isBit()) {
		r.refuse(e, "join two comparisons with AND, or use BETWEEN", "%s compares the result of a comparison, which is 0 or 1", r.show(e))
	}
}

func isOrder(op ast.Operator) bool {
	return op == ast.OpLt || op == ast.OpLe || op == ast.OpGt || op == ast.OpGe
}

func (r *rewriter) unary(e *ast.UnaryExpr, s *scope) value {
	if l, ok := unparenthesized(e.X).(*ast.Literal); ok && e.Op == ast.OpMinus && l.Kind == ast.LitInteger && l.Value == leastIntegerDigits {
		return value{kind: integerKind}
	}
	v := r.expr(e.X, s)
	switch e.Op {
	case ast.OpNot:
		r.wantTruth(e.X, v)
		return truthValue
	case ast.OpPlus:
		v.affinity, v.column = false, false
		return v
	case ast.OpMinus:
		return r.negated(e, v)
	}
	r.wantWhole(operand{value: v, node: e.X})
	return value{kind: integerKind}
}

func (r *rewriter) binary(e *ast.BinaryExpr, s *scope) value {
	switch e.Op {
	case ast.OpAnd:
		return r.and(e, s)
	case ast.OpOr:
		return r.or(e, s)
	case ast.OpEq, ast.OpNe:
		r.comparison(e, forEquality, s)
		return truthValue
	case ast.OpLt, ast.OpLe, ast.OpGt, ast.OpGe:
		r.comparison(e, forOrder, s)
		return truthValue
	case ast.OpMul:
		r.noteBuckets(e.X, e.Y)
		r.noteBuckets(e.Y, e.X)
	}
	x, y := r.expr(e.X, s), r.expr(e.Y, s)
	collated := x.collated || y.collated
	switch e.Op {
	case ast.OpAdd, ast.OpSub, ast.OpMul, ast.OpDiv, ast.OpMod:
		return r.arithmetic(e, x, y)
	case ast.OpConcat:
		if x.kind == jsonKind && (y.kind == jsonKind || y.is(isObject|isList)) || y.kind == jsonKind && x.is(isObject|isList) {
			r.refuse(e, "write json_set(x, '$.field', value) or json_insert(x, '$[#]', item), or use ->> to get text", "%s joins JSON as text, and does not merge it", r.show(e))
		}
		r.asText(e.X, x)
		r.asText(e.Y, y)
		if x.kind == timeKind { // as in date(due) || ' 12:00'
			return value{kind: textKind, layout: anyLayout, collated: collated}
		}
		return value{kind: textKind, collated: collated}
	case ast.OpPtr:
		r.asJSONText(e.X, x)
		r.plain(e.Y, y)
		return value{kind: jsonKind, collated: collated}
	case ast.OpPtr2:
		r.asJSONText(e.X, x)
		r.plain(e.Y, y)
		r.readsJSON(e)
		return value{kind: dynamicKind, form: longForm, collated: collated, extracted: r.extraction(e, "")}
	}
	r.wantWhole(operand{value: x, node: e.X}, operand{value: y, node: e.Y})
	return value{kind: integerKind}
}

// and leaves "x AND 0" alone. SQLite drops x unread, unless it has a function.
func (r *rewriter) and(e *ast.BinaryExpr, s *scope) value {
	before := r.findings
	for _, o := range r.logicalOperands(e, s) {
		isZero := o.isInteger() && o.is(isEmpty)
		if isFalse := isZero && o.constant && o.parameter == nil; isFalse || asksIfLiteralIsNull(o.node) {
			r.findings = before
			return integerConstant(0)
		}
	}
	return truthValue
}

// asksIfLiteralIsNull recognises 'a' IS NULL, which SQLite's parser turns into 0.
func asksIfLiteralIsNull(n ast.Node) bool {
	switch e := n.(type) {
	case *ast.NullCheckExpr:
		return e.Test == ast.TestIsNull && isValueLiteral(e.X)
	case *ast.IsExpr:
		l, ok := unparenthesized(e.Y).(*ast.Literal)
		asksIfSame := e.Not == e.Distinct
		return ok && l.Kind == ast.LitNull && asksIfSame && isValueLiteral(e.X)
	}
	return false
}

func isValueLiteral(e ast.Expr) bool {
	switch e := unparenthesized(e).(type) {
	case *ast.UnaryExpr:
		return (e.Op == ast.OpPlus || e.Op == ast.OpMinus) && isValueLiteral(e.X)
	case *ast.Literal:
		return e.Kind != ast.LitNull
	}
	return false
}

// or accepts any argument in a filter that is switched off, as in n = ?1 OR ?1 = 'all'. If the switch
// comes first, SQLite does so by itself.
func (r *rewriter) or(e *ast.BinaryExpr, s *scope) value {
	r.alternatives++
	defer func() { r.alternatives-- }()
	result := truthValue
	for i, o := range r.logicalOperands(e, s) {
		if o.parameter != nil && o.kind == integerKind && !o.isBit() {
			r.refuseNumberAsCondition(o.node)
		}
		if !o.is(isAlwaysTrue) && !r.matchesArgument(o.node) {
			continue
		}
		mayFail := r.readsArgument || strings.Contains(r.query.SQL[e.X.Pos():e.X.End()], "(") // else it is better cached
		if result.content = isAlwaysTrue; i > 0 && mayFail {
			r.wrap(e, wrapper{"(1 OR ", ")"})
			r.readsArgument = true
		}
	}
	return result
}

// matchesArgument reports whether a condition equates a parameter with the value that it has.
func (r *rewriter) matchesArgument(condition ast.Node) bool {
	matches := func(x, y ast.Expr) bool {
		p, isParameter := x.(*ast.BindParam)
		if !isParameter {
			return false
		}
		if l, ok := y.(*ast.Literal); ok && l.Kind == ast.LitString {
			return r.argument(p) == l.Value
		}
		return r.arguments[p.Number].isNumber() && ArgumentText(r.argument(p)) == r.query.SQL[y.Pos():y.End()]
	}
	if e, ok := condition.(*ast.InExpr); ok {
		return !e.Not && slices.ContainsFunc(e.List, func(item ast.Expr) bool { return matches(e.X, item) })
	}
	e, ok := condition.(*ast.BinaryExpr)
	return ok && e.Op == ast.OpEq && (matches(e.X, e.Y) || matches(e.Y, e.X))
}

func (r *rewriter) caseExpr(e *ast.CaseExpr, s *scope) value {
	r.alternatives++
	defer func() { r.alternatives-- }()
	var compared []row
	if e.Operand != nil {
		compared = append(compared, r.row(e.Operand, s))
	}
	results := []operand{{value: r.expr(e.Else, s), node: e.Else}}
	for _, branch := range e.Whens {
		if e.Operand != nil {
			compared = append(compared, r.row(branch.When, s))
		} else {
			r.condition(branch.When, s)
		}
		results = append(results, operand{value: r.expr(branch.Then, s), node: branch.Then})
	}
	if e.Operand != nil {
		r.compareRows(forEquality, compared...)
	}
	return r.choice(results).computed()
}
