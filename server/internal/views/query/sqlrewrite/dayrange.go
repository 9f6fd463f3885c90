package sqlrewrite

import (
	"fmt"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A column of text that is compared with a time is converted, which hides its index. But each way
// to write a time begins with a date that is at most a day from that in UTC. So the comparison
// implies a range of texts, which is added for the index. A text such as '31.01.2026' must not be
// skipped that way, and sorts at an end of the index:
//
//	day < now()    (_firn_time(day) < now() AND day < _firn_text_after(now(), (SELECT max(day) FROM t)))

// addDayRange extends the condition e, which implies "x op y". Both are not yet converted.
func (r *rewriter) addDayRange(e ast.Expr, x operand, op ast.Operator, y operand) {
	if op == ast.OpEq || op == ast.OpLt || op == ast.OpLe {
		r.addDayBound(e, x, "< "+sqlfunc.TextAfter, "max", y)
		r.addDayBound(e, y, ">= "+sqlfunc.TextBefore, "min", x)
	}
	if op == ast.OpEq || op == ast.OpGt || op == ast.OpGe {
		r.addDayRange(e, y, ast.OpLe, x)
	}
}

// checkDays makes a column that is ordered as text against dates fail on a text such as '31.01.2026'. It
// parses only texts outside the usual years, since parsing all would halve the rate of a scan. If it
// reports true, the comparison needs a range for its index.
func (r *rewriter) checkDays(column operand, dates ...operand) bool {
	name, ok := r.repeated(column.node.(ast.Expr))
	for _, date := range dates {
		_, hasRange := r.repeatedTime(date.node.(ast.Expr))
		ok = ok && areDays(column.value, date.value) && (hasRange || !column.indexed)
	}
	if ok {
		r.wrap(column.node, wrapper{"iif(", fmt.Sprintf(" BETWEEN '190' AND '21' OR %s(%s) NOTNULL, %[2]s, NULL)", sqlfunc.ToTime, name)})
		r.parsed[column.node] = true
	}
	return ok
}

func (r *rewriter) addDayBound(e ast.Expr, column operand, bound, extreme string, time operand) {
	if !column.indexed || column.kind != textKind || column.origin == nil {
		return
	}
	name, hasName := r.repeated(column.node.(ast.Expr))
	if text, ok := r.repeatedTime(time.node.(ast.Expr)); ok && hasName {
		end := fmt.Sprintf("SELECT %s(%s) FROM %s", extreme, quoted(column.origin.Column), quoted(column.origin.Table))
		r.wrap(e, wrapper{"(", fmt.Sprintf(" AND %s %s(%s, (%s)))", name, bound, text, end)})
	}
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
