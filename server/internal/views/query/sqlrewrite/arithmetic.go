package sqlrewrite

import (
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

var exactOperators = map[ast.Operator]string{
	ast.OpAdd: sqlfunc.Add, ast.OpSub: sqlfunc.Sub, ast.OpMul: sqlfunc.Mul, ast.OpDiv: sqlfunc.Div, ast.OpMod: sqlfunc.Mod,
}

const timeArithmeticAdvice = "write datetime(t, '+1 hour') to move a time, unixepoch(a) - unixepoch(b) for the seconds between two, or strftime('%Y', t) for the year"

// arithmetic makes an operation exact.
func (r *rewriter) arithmetic(e *ast.BinaryExpr, x, y value) value {
	r.checkNoTime(e.X, x)
	r.checkNoTime(e.Y, y)
	result := either(x.asNumber(), y.asNumber())
	result.float, result.real = x.float || y.float, x.real || y.real
	if multipliesFractions := e.Op == ast.OpMul && !x.isInteger() && !y.isInteger(); multipliesFractions || e.Op == ast.OpDiv {
		result.short = false
	}
	function := exactOperators[e.Op]
	dividesSum := e.Op == ast.OpDiv && result.isInteger() && result.summed && !r.truncated[e]
	switch {
	case r.bucketed[e] && (dividesSum || result.kind == numberKind):
		function = sqlfunc.DivEvenly
	case dividesSum && r.floored[e]:
		function = sqlfunc.DivFloored
	case dividesSum: // PostgreSQL keeps the remainder of a sum, and of no other integer
		function, result.kind, result.float = sqlfunc.DivDecimal, fractionKind, true
	case x.isInteger() && y.isInteger() && cannotFail(e.Op, y):
		r.safe[e] = true
		return result
	case e.Op == ast.OpSub && x.is(isJulianDay) && y.is(isJulianDay):
		function, result.real, result.quotient = sqlfunc.SubDays, false, true
	case e.Op != ast.OpDiv:
	case result.kind > numberKind: // coalesce(total, 1) is a decimal, also where it is 1
		function, result.float = sqlfunc.DivDecimal, true
	case result.kind == numberKind && !r.truncated[e]:
		function = sqlfunc.DivUntyped
	}
	result.quotient = result.quotient || e.Op == ast.OpDiv && !result.isInteger()
	r.operatorToCall(e, call(result.arithmetic().Variant(function)))
	return r.calculated(e, result, e.Op == ast.OpDiv, operand{value: x, node: e.X}, operand{value: y, node: e.Y})
}

// noteBuckets finds the divisions in x / 10 * 10 and ms / 1000 / 60 * 60. Their author may rely on the
// remainder being dropped, or on its being kept.
func (r *rewriter) noteBuckets(quotient, factor ast.Expr) {
	if e, ok := unparenthesized(quotient).(*ast.BinaryExpr); ok && e.Op == ast.OpDiv && r.isWholeConstant(e.Y) && r.isWholeConstant(factor) {
		r.bucketed[e] = true
		r.noteBuckets(e.X, e.Y)
	}
}

func (s *statement) isWholeConstant(e ast.Expr) bool {
	s.spend(1)
	switch e := unparenthesized(e).(type) {
	case *ast.BinaryExpr:
		return exactOperators[e.Op] != "" && s.isWholeConstant(e.Y) && s.isWholeConstant(e.X)
	case *ast.BindParam:
		return argumentValue(s.argument(e)).kind == integerKind
	case *ast.Literal:
		return e.Kind == ast.LitInteger
	}
	return false
}

// calculated returns the value of an expression that calls a function of its [sqlfunc.Arithmetic]. A real
// one may give a long quotient, which only the next such function reads.
func (r *rewriter) calculated(e ast.Expr, v value, divides bool, operands ...operand) value {
	r.usedAsNumber(operands...)
	for _, o := range operands {
		divides = divides || r.rawForm(o) != nativeForm
		r.keep(o.node)
	}
	if delete(r.readings, e); v.isReal() && divides {
		r.converted(e, longForm, call(sqlfunc.Plain))
	}
	v.form = longForm.when(v.arithmetic() != sqlfunc.Real)
	return v
}

// leastIntegerDigits are an integer only after a minus sign.
const leastIntegerDigits = "9223372036854775808"

// negated handles a minus sign. That turns the least integer into a real.
func (r *rewriter) negated(e *ast.UnaryExpr, x value) value {
	n := r.wantNumber(operand{value: x, node: e.X})
	mayBeLeast := !isValueLiteral(e.X) || strings.Contains(r.query.SQL[e.Pos():e.End()], leastIntegerDigits)
	if n.form != nativeForm || n.isInteger() && mayBeLeast {
		r.replace(ast.Span{Start: e.Pos(), Stop: e.Pos() + len("-")}, "0, ")
		r.wrap(e, call(n.arithmetic().Variant(sqlfunc.Sub)))
		return r.calculated(e, n, n.form != nativeForm)
	}
	return n
}

// cannotFail reports whether an operation on integers can neither overflow nor divide by zero.
// It is then left to SQLite, which is faster.
func cannotFail(op ast.Operator, y value) bool {
	return (op == ast.OpDiv || op == ast.OpMod) && y.kind == integerKind && y.constant && !y.is(isEmpty|isMinusOne)
}

// checkNoTime refuses a time where a number is needed. SQLite would take its year.
func (r *rewriter) checkNoTime(n ast.Node, v value) {
	if v.kind == timeKind {
		r.refuse(n, timeArithmeticAdvice, "the time %s is used as a number", r.show(n))
	}
}

// asNumber returns the value as arithmetic sees it.
func (v value) asNumber() value {
	n := value{
		kind: numberKind, form: longForm.when(v.mayBeLong()), real: v.real, quotient: v.quotient, cast: v.cast, sized: v.sized,
		places: v.places, float: v.float, short: v.isShort(), summed: v.summed, fromArgument: v.fromArgument || v.parameter != nil,
	}
	switch {
	case v.isInteger() || v.kind == nullKind || v.is(isDigits) && !v.is(isLong):
		n.kind = integerKind
	case v.isNumber():
		n.kind = v.kind
	}
	return n
}

// mayBeLong reports whether the value may be a long number, or text that spells one.
func (v value) mayBeLong() bool {
	if v.kind == textKind && (v.constant || v.is(isDigits)) {
		return v.is(isLong)
	}
	return v.form != nativeForm || v.mayBeText()
}

// checkSeries prepares the arguments of generate_series, which SQLite cuts to integers.
func (r *rewriter) checkSeries(args []operand) {
	const stop, step = 1, 2
	for i, arg := range args {
		switch i {
		case stop: // which need not be whole
			r.wantReal(arg)
		case step:
			r.wantCount(arg, sqlfunc.Step, isEmpty)
		default:
			r.wantWhole(arg)
		}
	}
}

// wantCount is wantWhole with a check of the number. The planner needs to see a constant, so that is
// checked only if it has the suspect content.
func (r *rewriter) wantCount(o operand, check string, suspect content) {
	if r.wantWhole(o); o.node != nil && (!o.constant || !o.isInteger() || o.is(suspect)) {
		r.wrap(o.node, call(check))
	}
}

// wantReal is wantNumber for a function of SQLite that takes a real.
func (r *rewriter) wantReal(o operand) {
	r.usedAsNumber(o)
	if !r.wantDigits(o.node, nearestReal) && (o.form != nativeForm || !o.isNumber()) {
		r.wrap(o.node, call(sqlfunc.ToReal))
	}
}

// wantWhole is wantNumber for what takes an integer.
func (r *rewriter) wantWhole(operands ...operand) {
	r.usedAsNumber(operands...)
	for _, o := range operands {
		if !o.isInteger() && o.kind != nullKind {
			r.wrap(o.node, call(sqlfunc.ToWhole))
		}
	}
}

func (v value) mayBeText() bool {
	return v.kind == textKind || v.kind == dynamicKind || v.kind == jsonKind
}

// wantNumber converts the operand of something that would silently read '12,50' as 12.
func (r *rewriter) wantNumber(o operand) value {
	r.checkNoTime(o.node, o.value)
	r.usedAsNumber(o)
	if isShortInteger := o.is(isDigits) && !o.is(isLong); !isShortInteger && !o.isNumber() && o.kind != nullKind {
		r.wrap(o.node, call(sqlfunc.ToNumber))
	}
	return o.asNumber()
}
