package sqlrewrite

import (
	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

var exactOperators = map[ast.Operator]string{
	ast.OpAdd: sqlfunc.Add, ast.OpSub: sqlfunc.Sub, ast.OpMul: sqlfunc.Mul, ast.OpDiv: sqlfunc.Div, ast.OpMod: sqlfunc.Mod,
}

const timeArithmeticAdvice = "write datetime(t, '+1 hour') to move a time, or unixepoch(a) - unixepoch(b) for the seconds between two"

// arithmetic makes an operation exact.
func (r *rewriter) arithmetic(e *ast.BinaryExpr, x, y value) value {
	if x.kind == timeKind || y.kind == timeKind {
		r.timeInArithmetic(e, x, y)
		return value{kind: numberKind}
	}
	result := either(x.asNumber(), y.asNumber())
	result.float = x.float || y.float
	if multipliesFractions := e.Op == ast.OpMul && !x.isInteger() && !y.isInteger(); multipliesFractions || e.Op == ast.OpDiv {
		result.short = false
	}
	function := exactOperators[e.Op]
	switch {
	case e.Op == ast.OpDiv && result.isInteger() && result.summed && !r.truncated[e]:
		function = sqlfunc.DivSum // PostgreSQL keeps the remainder of a sum, and of no other integer
		if r.floored[e] {
			function = sqlfunc.DivFloored
		}
	case x.isInteger() && y.isInteger() && needsNoWarning(e.Op, y):
		return result
	case e.Op == ast.OpSub && x.is(isJulianDay) && y.is(isJulianDay):
		function = sqlfunc.SubDays
	case e.Op != ast.OpDiv || result.float:
	case result.kind == numberKind && !r.truncated[e]:
		function = sqlfunc.DivUntyped
	case result.kind > numberKind: // coalesce(total, 1) is a decimal, also where it is 1
		function, result.float = sqlfunc.DivDecimal, true
	}
	r.operatorToCall(e, call(result.from.Variant(function)))
	if e.Op == ast.OpDiv && !result.isInteger() && !y.is(isPowerOfTen) {
		result.from = max(result.from, sqlfunc.Quotient)
	}
	return result
}

// needsNoWarning reports whether an operation on integers can neither overflow nor divide by zero.
// It is then left to SQLite, which is faster.
func needsNoWarning(op ast.Operator, y value) bool {
	return (op == ast.OpDiv || op == ast.OpMod) && y.constant && !y.is(isEmpty)
}

// timeInArithmetic reports an operation in which SQLite takes a time for its year. That is a known
// way to get a year or an age, but now() - 3600 cannot be right.
func (r *rewriter) timeInArithmetic(e *ast.BinaryExpr, x, y value) {
	time, other, node := x, y, e.X
	if x.kind != timeKind {
		time, other, node = y, x, e.Y
	}
	isAge := e.Op == ast.OpSub && y.kind == timeKind && (x.kind != timeKind || x.layout == dateLayout)
	if isAge || time.loose || other.is(isEmpty) {
		r.warnYear(node)
		return
	}
	r.refuse(e, timeArithmeticAdvice, "%s computes with the time %s, which is not a number", r.show(e), r.show(node))
}

func (r *rewriter) warnYear(time ast.Node) {
	r.warn(firn.WarnType, "the time %s is used as a number, so only its year counts; %s", r.show(time), timeArithmeticAdvice)
}

// asNumber returns the value as arithmetic sees it.
func (v value) asNumber() value {
	n := value{kind: numberKind, from: v.numberSource(), places: v.places, float: v.float, short: v.isShort(), summed: v.summed, fromArgument: v.fromArgument || v.parameter != nil}
	switch {
	case v.isInteger() || v.kind == nullKind || v.is(isDigits):
		n.kind = integerKind
	case v.isNumber():
		n.kind = v.kind
	}
	return n
}

// checkSeries watches the arguments of generate_series, which SQLite cuts to integers.
func (r *rewriter) checkSeries(args []operand) {
	const stop = 1 // which need not be whole
	for i, arg := range args {
		if i == stop {
			r.wantNumber(arg)
		} else if !arg.isInteger() {
			r.wrap(arg.node, call(sqlfunc.CheckSeries))
		}
	}
}

// wantNumber converts the operand of something that would silently read '12,50' as 12.
func (r *rewriter) wantNumber(o operand) value { return r.wantNumberBy(sqlfunc.ToNumber, o) }

func (r *rewriter) wantNumberBy(function string, o operand) value {
	switch {
	case o.kind == timeKind:
		r.warnYear(o.node)
	case o.is(isDigits) && !o.is(isRounded):
	case o.kind == textKind || o.kind == dynamicKind || o.kind == jsonKind:
		r.wrap(o.node, call(function))
	}
	return o.asNumber()
}
