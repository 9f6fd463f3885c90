package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"
)

// A row that one term of WHERE or ON excludes must not fail the query in another, as in
//
//	CAST(price AS decimal) > 5 AND kind = 'sale'
//
// SQLite tests the terms for a table in their order, but those that its index covers first, and those
// with a correlated subquery last. So a term that computes gets such a subquery, in a branch that never runs.

// term is one of the conditions that AND joins.
type term struct {
	ast.Expr
	column      string   // one from which it computes; "": none
	isIndexed   bool     // that column
	operand     ast.Node // has that column, and no affinity or index that a wrapper would hide; may be nil
	mayFail     bool
	hasSubquery bool
	isFixed     bool // it may select by an index, which a wrapper would prevent
}

// deferComputations has SQLite test the terms that may fail after the others, unless it does so anyway.
func (r *rewriter) deferComputations(s *scope) {
	var terms []term
	for _, condition := range slices.Backward(s.conditions) { // WHERE is tested before ON
		for _, e := range appendTerms(nil, condition) {
			r.excuseZero(condition, e)
			terms = append(terms, r.termOf(e))
		}
	}
	var computes, hasSubquery, isNeeded bool
	for _, t := range terms {
		overtakes := t.column != "" && hasSubquery || t.isIndexed && len(terms) > 1
		isNeeded = isNeeded || overtakes || computes && t.column == ""
		computes, hasSubquery = computes || t.column != "", hasSubquery || t.hasSubquery
	}
	for _, t := range terms {
		if isNeeded && t.column != "" && !t.isFixed {
			r.wrap(t.Expr, wrapper{"CASE WHEN ", " THEN 1 WHEN 0 THEN (SELECT " + t.column + ") END"})
		} else if isNeeded && t.operand != nil {
			r.wrap(t.operand, withSubquery(t.column))
		}
	}
}

// withSubquery gives an expression a subquery that never runs.
func withSubquery(column string) wrapper {
	return wrapper{"CASE WHEN 0 THEN (SELECT " + column + ") ELSE ", " END"}
}

// excuseZero lets earlier terms divide by a zero that e excludes, as in 1 / (a - b) > 2 AND a - b <> 0.
// Both compute, so they are tested in their order.
func (r *rewriter) excuseZero(condition, e ast.Expr) {
	text := func(e ast.Expr) string {
		return strings.Join(strings.Fields(r.query.SQL[inner(e).Pos():inner(e).End()]), "")
	}
	test, ok := unparenthesized(e).(*ast.BinaryExpr)
	excludesZero := ok && slices.Contains([]ast.Operator{ast.OpLt, ast.OpGt, ast.OpNe}, test.Op) && text(test.Y) == "0"
	if !excludesZero || r.resolved[inner(test.X)] != nil || strings.Contains(text(test.X), "?") {
		return
	}
	ast.Walk(condition, func(n ast.Node) bool {
		r.spend(1)
		if d, ok := n.(*ast.BinaryExpr); ok && (d.Op == ast.OpDiv || d.Op == ast.OpMod) && text(d.Y) == text(test.X) {
			r.wrap(d.Y, wrapper{"nullif(", ", 0)"})
		}
		_, isSubquery := n.(*ast.SelectStmt)
		return !isSubquery && n.Pos() < e.Pos()
	})
}

func appendTerms(terms []ast.Expr, e ast.Expr) []ast.Expr {
	if and, ok := unparenthesized(e).(*ast.BinaryExpr); ok && and.Op == ast.OpAnd {
		return appendTerms(appendTerms(terms, and.X), and.Y)
	}
	return append(terms, e)
}

func (r *rewriter) termOf(e ast.Expr) term {
	t, computedUntil, safeUntil := term{Expr: e}, 0, 0
	var first *source
	var operand ast.Node // the latest
	ast.Walk(e, func(n ast.Node) bool {
		r.spend(stepsPerValue)
		f := r.resolved[n]
		switch _, isSubquery := n.(*ast.SelectStmt); {
		case isSubquery:
			t.hasSubquery = true
			return false
		case f == nil || f.source == nil:
			if r.safe[n] {
				safeUntil = max(safeUntil, n.End())
			} else if r.parsed[n] || r.mayFail(n) {
				computedUntil = max(computedUntil, n.End())
			}
			if cast, ok := n.(*ast.CastExpr); ok {
				operand = cast.X
			} else if isCalculated(inner(n)) && inner(n) != inner(operand) {
				operand = n
			}
			return true
		case n.Pos() < computedUntil || f.computes || r.parsed[n]:
			t.column, t.isIndexed, t.operand = r.query.SQL[n.Pos():n.End()], f.indexed, nil
			if operand != nil && n.Pos() < operand.End() {
				t.operand = operand
			} else if r.parsed[n] {
				t.operand, t.isFixed = n, t.isFixed || f.indexed // for its range of days
			}
		case n.Pos() < safeUntil: // where it selects by no index
		case f.indexed || f.hidden || f.source.counting != nil && f.kind != jsonKind:
			t.isFixed = true
		}
		t.isFixed, first = t.isFixed || first != nil && first != f.source, f.source // a join
		return false
	})
	t.mayFail = computedUntil > 0 || t.column != ""
	return t
}

// isCalculated recognises arithmetic and calls, but for the hints that SQLite looks through.
func isCalculated(n ast.Node) bool {
	if f, ok := n.(*ast.FuncCall); ok {
		return !slices.Contains([]string{"likelihood", "likely", "unlikely"}, fold(f.Name.Name))
	}
	e, ok := n.(*ast.BinaryExpr)
	return ok && (exactOperators[e.Op] != "" || e.Op == ast.OpPtr2 || e.Op == ast.OpConcat)
}

var safeFunctions = strings.Fields(`coalesce concat concat_ws glob ifnull instr json_extract json_type json_valid length like lower
	ltrim matches nullif pg_input_is_valid replace rtrim substr trim typeof upper`)

// readsAnyTime reports whether a date function succeeds in each row. A shift can leave the calendar, as it
// does from 9999-12-31, but not from the time of an event.
func (r *rewriter) readsAnyTime(args []operand) bool {
	isShifted := slices.ContainsFunc(args, func(o operand) bool { return o.constant && o.is(isOtherDate) })
	return !slices.ContainsFunc(args, func(o operand) bool {
		f := r.resolved[o.node]
		isOfEvent := f != nil && f.source != nil && f.source.counting != nil && f.folded == "time"
		return !o.constant && (o.kind != timeKind || o.loose || isShifted && !isOfEvent)
	})
}

// mayFail reports whether a node converts its operands, or computes with them.
func (r *rewriter) mayFail(n ast.Node) bool {
	isComputed := func(e ast.Expr) bool {
		f := r.resolved[unparenthesized(e)]
		return f == nil || f.kind == dynamicKind
	}
	isSafe := func(e ast.Expr) bool { return r.safe[unparenthesized(e)] || isValueLiteral(e) || isFixedText(e) }
	switch n := n.(type) {
	case *ast.CastExpr:
		return true
	case *ast.UnaryExpr:
		return n.Op != ast.OpNot
	case *ast.FuncCall:
		return !slices.Contains(safeFunctions, fold(n.Name.Name))
	case *ast.BetweenExpr:
		return isComputed(n.X) && (!isSafe(n.X) || !isSafe(n.Lo) || !isSafe(n.Hi))
	case *ast.BinaryExpr:
		return exactOperators[n.Op] != "" || isOrder(n.Op) && isComputed(n.X) && isComputed(n.Y) && (!isSafe(n.X) || !isSafe(n.Y))
	}
	return false
}
