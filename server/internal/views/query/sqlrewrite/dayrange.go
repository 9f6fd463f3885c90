package sqlrewrite

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A column of text that is compared with a time is converted, which hides its index. But each way
// to write a time begins with a date that is at most a day from that in UTC. So the comparison
// implies a range of texts, which is added for the index. A text such as '31.01.2026' must not be
// skipped that way, and sorts at an end of the index:
//
//	day < now()    (_firn_time(day) < now() AND day < _firn_day_bound(now(), (SELECT max(day) FROM t), 2))

// indexedRows returns a FROM and WHERE for the part of an index that some terms read in the order of a
// column. It is "" if the column's extremes would take a scan, or if another index selects better.
func (r *rewriter) indexedRows(terms []ast.Expr, column operand, s *scope) (best string) {
	f, longest := r.resolved[inner(column.node)], 0
	if f == nil || !column.indexed || column.kind != textKind || column.origin == nil {
		return ""
	}
	for _, manyValues := range []bool{false, true} { // a list or a join may select worse than the range alone
		tests := r.equalities(terms, f.source, s, manyValues)
		for _, index := range r.tables(column.origin.Table).Indexes {
			rows, n := "FROM "+quoted(column.origin.Table)+" AS [the days] WHERE 1", 0
			for ; n < len(index) && index[n] != column.origin.Column && tests[fold(index[n])] != ""; n++ {
				rows += " AND " + quoted(index[n]) + tests[fold(index[n])]
			}
			if n >= longest && slices.Index(index, column.origin.Column) == n {
				best, longest = rows, n
			} else if n > longest && !manyValues {
				best, longest = "", n
			}
		}
		if best != "" || longest > 0 {
			break
		}
	}
	return best
}

// equalities returns the tests, such as " IN (?1)", with which terms limit the columns of a view. The terms
// may not have been walked yet.
func (r *rewriter) equalities(terms []ast.Expr, src *source, s *scope, manyValues bool) map[string]string {
	tests := map[string]string{}
	add := func(column ast.Expr, values ...ast.Expr) {
		f, texts := r.fieldOf(column, s), make([]string, len(values))
		if f == nil || f.source != src || src == nil || !src.isView || len(values) > 1 && !manyValues {
			return
		}
		for i, e := range values {
			if other := r.fieldOf(e, s); manyValues && other != nil && other.source != nil && other.source != src && other.kind == f.kind {
				texts[i] = r.query.SQL[e.Pos():e.End()]
			} else if texts[i], _ = r.repeated(e); other != nil || texts[i] == "" {
				return
			}
		}
		tests[f.folded] = " IN (" + strings.Join(texts, ", ") + ")"
	}
	for _, e := range terms {
		if in, ok := unparenthesized(e).(*ast.InExpr); ok && !in.Not && len(in.List) > 0 {
			add(in.X, in.List...)
		} else if eq, ok := unparenthesized(e).(*ast.BinaryExpr); ok && eq.Op == ast.OpEq {
			add(eq.X, eq.Y)
			add(eq.Y, eq.X)
		}
	}
	return tests
}

// termsWith returns the terms that hold wherever e matters, and the condition that a range for e extends.
// That ends after them, since a parameter can be repeated only once it has its number.
func termsWith(e ast.Expr, s *scope) (terms []ast.Expr, extended ast.Expr) {
	i := slices.IndexFunc(s.conditions, func(c ast.Expr) bool { return c.Pos() <= e.Pos() && e.End() <= c.End() })
	if i < 0 {
		return nil, e
	}
	terms = appendTerms(nil, s.conditions[i])
	if !slices.ContainsFunc(terms, func(t ast.Expr) bool { return unparenthesized(t) == e }) {
		return slices.DeleteFunc(terms, func(t ast.Expr) bool { return t.End() > e.Pos() }), e
	}
	for _, ref := range s.joins {
		if isWhere := i == len(s.joins); isWhere && ref.Join != nil && ref.Join.Type&(ast.JoinLeft|ast.JoinRight) == 0 {
			terms = appendTerms(terms, ref.On)
		}
	}
	return terms, s.conditions[i]
}

// addDayRange extends the condition e, which implies "x op y". Both are not yet converted. Unless
// they will be, they are compared as text, and the range needs no margin.
func (r *rewriter) addDayRange(e ast.Expr, x operand, op ast.Operator, y operand, s *scope, converts bool) {
	terms, extended := termsWith(e, s)
	r.spend(len(terms))
	add := func(column operand, operator, extreme string, time operand, days int) {
		name, hasName := r.repeated(column.node.(ast.Expr))
		text, ok := r.repeatedTime(time.node.(ast.Expr))
		if rows := r.indexedRows(terms, column, s); rows != "" && ok && hasName {
			end := fmt.Sprintf("SELECT %s(%s) %s", extreme, quoted(column.origin.Column), rows)
			r.wrap(extended, wrapper{"(", fmt.Sprintf(" AND %s %s %s(%s, (%s), %d))", name, operator, sqlfunc.DayBound, text, end, days)})
		}
	}
	if op == ast.OpEq || op == ast.OpLt || op == ast.OpLe {
		add(x, "<", "max", y, 1+asInteger(converts))
		add(y, ">=", "min", x, -2*asInteger(converts))
	}
	if op == ast.OpEq || op == ast.OpGt || op == ast.OpGe {
		r.addDayRange(e, y, ast.OpLe, x, s, converts)
	}
}

// checkDays makes a column that is ordered as text against dates fail on a text such as '31.01.2026'. It
// parses only texts outside the usual years, since parsing all would halve the rate of a scan. If it
// reports true, the comparison needs a range for its index.
func (r *rewriter) checkDays(e ast.Expr, s *scope, column operand, dates ...operand) bool {
	name, ok := r.repeated(column.node.(ast.Expr))
	for _, date := range dates {
		_, hasRange := r.repeatedTime(date.node.(ast.Expr))
		ok = ok && areDays(column.value, date.value) && (hasRange || !column.indexed)
	}
	filtersView := ok && len(s.sources) == 1 && len(s.conditions) == 1 && s.sources[0].isView && r.columnOf(inner(column.node), s.sources[0]) != ""
	if filtersView && r.asksOnlyDays(s.conditions[0], e, column.node.(ast.Expr)) && r.indexedRows(nil, column, s) != "" {
		// No other term can exclude such a text, so the index finds it. A test in each row would cost two thirds of the rate.
		r.wrap(dates[0].node, wrapper{"iif(" + checkEnd(column.origin, "< '190'", ">", "min") + " + " + checkEnd(column.origin, "> '21'", "<", "max") + " >= 0, ", ", NULL)"})
		return false
	}
	if ok {
		r.wrap(column.node, wrapper{"iif(", fmt.Sprintf(" BETWEEN '190' AND '21' OR %s(%s) NOTNULL, %[2]s, NULL)", sqlfunc.ToTime, name)})
		r.parsed[column.node] = true
	}
	return ok
}

// asksOnlyDays reports whether each term of a condition is e, or orders the same column against a date.
func (r *rewriter) asksOnlyDays(condition, e, column ast.Expr) bool {
	term, ok := unparenthesized(condition).(*ast.BinaryExpr)
	if ok && term.Op == ast.OpAnd {
		return r.asksOnlyDays(term.X, e, column) && r.asksOnlyDays(term.Y, e, column)
	}
	ordersDay := ok && isOrder(term.Op) && r.spelling(term.X) == r.spelling(column) && strings.HasPrefix(r.spelling(term.Y), "date (")
	return ordersDay || unparenthesized(condition) == e
}

// checkEnd returns a count that parses the texts at an end of an index. It parses the extreme only once,
// since most rows may have 9999-12-31.
func checkEnd(c *TableColumn, end, within, extreme string) string {
	column := quoted(c.Column)
	rows := fmt.Sprintf("FROM %s WHERE %s %s", quoted(c.Table), column, end)
	others := fmt.Sprintf("SELECT count(%s(%s)) %s AND %[2]s %[4]s [the end]", sqlfunc.ToTime, column, rows, within)
	return fmt.Sprintf("(SELECT iif(%s([the end]) NOTNULL, (%s), 0) FROM (SELECT %s(%s) AS [the end] %s))", sqlfunc.ToTime, others, extreme, column, rows)
}

// repeatedTime is like repeated, and also knows the usual ways to compute a time.
func (r *rewriter) repeatedTime(e ast.Expr) (text string, ok bool) {
	var name, separator string
	var parts []ast.Expr
	switch e := unparenthesized(e).(type) {
	case *ast.FuncCall:
		name, separator, parts = fold(e.Name.Name), ", ", e.Args
		ok = sqlfunc.ReadsClock(name)
	case *ast.BinaryExpr:
		separator, parts, ok = " || ", []ast.Expr{e.X, e.Y}, e.Op == ast.OpConcat
	default:
		return r.repeated(e)
	}
	texts := make([]string, len(parts))
	for i := 0; ok && i < len(parts); i++ {
		texts[i], ok = r.repeatedTime(parts[i])
	}
	return name + "(" + strings.Join(texts, separator) + ")", ok
}
