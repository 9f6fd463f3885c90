package sqlrewrite

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// byInstant compares times without changing how they are shown.
var byInstant = wrapper{"(", ") COLLATE " + sqlfunc.Instant}

var byJSON = wrapper{"(", ") COLLATE " + sqlfunc.JSONOrder}

func (v value) needsJSONOrder() bool { return v.kind == jsonKind && !v.collated }

func (v value) needsInstant() bool { return v.layout == anyLayout && !v.collated && !v.constant }

// grouped prepares an expression whose values are told apart.
func (r *rewriter) grouped(e ast.Expr, v value) {
	r.keepKeys(operand{value: v, node: e})
	r.distinct(e, v)
}

// distinct is grouped for the argument of an aggregate, which also reads it.
func (r *rewriter) distinct(e ast.Expr, v value) {
	r.moves.inSeconds |= v.moved
	r.checkMatch(v)
	if v.needsInstant() && !hasCollation(e) {
		r.wrap(e, byInstant)
	}
}

// ordered prepares a term by which rows are sorted. computes is the expression that the term
// refers to, if there is one.
func (r *rewriter) ordered(term, computes ast.Expr, v value) {
	r.checkDifference(forOrder, term, v, value{})
	switch {
	case v.collated || hasCollation(term):
	case v.needsJSONOrder():
		r.wrap(term, byJSON)
	case v.needsInstant():
		r.wrap(term, byInstant)
	case v.kind == dynamicKind && computes != nil:
		r.wrap(computes, r.watch(sqlfunc.CheckOrder))
	}
}

// sorted prepares a term of ORDER BY. Its collation reaches nothing else, so times in JSON can have theirs.
func (r *rewriter) sorted(term, computes ast.Expr, v value) {
	if v.kind != dynamicKind || v.collated || hasCollation(term) {
		r.ordered(term, computes, v)
		return
	}
	if computes != nil {
		r.wrap(computes, r.watch(sqlfunc.CheckOrder))
	}
	r.wrap(term, byInstant)
}

// watch has a function check the values that meet wherever its result is used.
func (r *rewriter) watch(function string) wrapper {
	r.places++
	return wrapper{function + "(", fmt.Sprintf(", %d)", r.places)}
}

// wantColumn refuses a term that is the same in all rows, and has a parameter or a text that was
// probably meant as the name of a column. So is a number alone, unless allowsNumber and it is whole.
func (r *rewriter) wantColumn(clause string, term ast.Expr, allowsNumber bool) {
	varies, mayName := false, false
	ast.Walk(term, func(n ast.Node) bool {
		r.spend(1)
		switch n := n.(type) {
		case *ast.BindParam:
			mayName = true
		case *ast.Literal:
			isNumber := n.Kind == ast.LitFloat || n.Kind == ast.LitInteger && !allowsNumber
			mayName = mayName || n.Kind == ast.LitString || isNumber && n == bare(term)
		case *ast.FuncCall:
			varies = varies || isAggregate(n) || n.Over != nil || fold(n.Name.Name) == "random"
		}
		varies = varies || r.resolved[n] != nil
		return !varies
	})
	if mayName && !varies {
		r.refuse(&ast.OrderingTerm{Span: spanOf(term)}, "name a column without quotes, or choose one with CASE :by WHEN 'name' THEN name WHEN 'due' THEN due END",
			"%s %s has no effect, because it is a value and not a column", clause, r.show(term))
	}
}

// wantColumns is wantColumn for a window. There 1 is no column, but a usual way to say that all rows are
// one partition, or that they are numbered in any order.
func (r *rewriter) wantColumns(w *ast.WindowDef, numbersRows bool) {
	isFiller := func(term ast.Expr) bool {
		l, ok := bare(term).(*ast.Literal)
		return ok && (l.Value == "0" || l.Value == "1")
	}
	for _, term := range w.Partition {
		r.wantColumn("PARTITION BY", term, isFiller(term))
	}
	for _, term := range w.OrderBy {
		r.wantColumn("ORDER BY", term.Expr, numbersRows && term.Order != ast.SortDesc && isFiller(term.Expr))
	}
}

func hasCollation(e ast.Expr) bool {
	_, has := unparenthesized(e).(*ast.CollateExpr)
	return has
}

// ordinal returns the index of the column that a term such as 2 refers to, or -1.
func ordinal(term ast.Expr, columns []field) int {
	if number, ok := bare(term).(*ast.Literal); ok && number.Kind == ast.LitInteger {
		if n, err := strconv.Atoi(number.Value); err == nil && n <= len(columns) {
			return n - 1
		}
	}
	return -1
}

// groupTerm returns what a term of GROUP BY refers to.
func (r *rewriter) groupTerm(term ast.Expr, p *part) field {
	f := field{value: r.expr(term, p.scope), expr: term}
	f.copies = r.resolved[bare(term)]
	if isLabel := len(p.query.GroupBy) > 1 && r.onlyColumnSpelled(term, p.columns) >= 0; !isLabel {
		r.wantColumn("GROUP BY", term, true)
	}
	if i := ordinal(term, p.columns); i >= 0 {
		f = p.columns[i]
		r.valueColumn(&p.columns[i], f.isUnsortedMix())
	} else if f.copies != nil && f.copies.source == nil { // an alias
		f = *f.copies
	}
	r.grouped(term, f.value)
	return f
}

// columnIn returns the result column that a term of ORDER BY names, or nil. An alias comes before a
// column of the same name.
func (r *rewriter) columnIn(term ast.Expr, p *part) *field {
	if name, ok := bare(term).(*ast.Ident); ok {
		return r.findAlias(p.scope, fold(name.Name))
	}
	if i := ordinal(term, p.columns); i >= 0 {
		return &p.columns[i]
	}
	return nil
}

// sortColumns converts the result columns that ORDER BY names, before other clauses name them too.
func (r *rewriter) sortColumns(p *part) {
	for _, term := range p.query.OrderBy {
		if c := r.columnIn(term.Expr, p); c != nil && (c.form == longForm || c.isUnsortedMix()) {
			r.sortColumn(c, c.value)
			p.isSortable = true
		}
	}
}

// orderTerm walks a term of ORDER BY.
func (r *rewriter) orderTerm(term ast.Expr, p *part, isLast bool) {
	f := r.columnIn(term, p)
	if f == nil {
		f = &field{value: r.expr(term, p.scope), expr: term}
		r.wantColumn("ORDER BY", term, true)
		defer r.sortKey(term, f.value)
	}
	if isLast { // before another term, a fraction would break pages that continue after a shown time
		r.moves.compared |= f.moved & r.moves.plain
	}
	r.sorted(term, f.expr, f.value)
}

// compoundOrderTerm handles a term that must repeat a result column. Since that may be edited, the
// term becomes the column's number.
func (r *rewriter) compoundOrderTerm(term ast.Expr, parts []part, columns []field) {
	i := ordinal(term, columns)
	for n := 0; i < 0 && n < len(parts); n++ {
		i = r.repeatedColumn(bare(term), &parts[n])
	}
	if i < 0 || i >= len(columns) {
		r.expr(term, parts[0].scope) // with the same edits, SQLite may still find it
		return
	}
	r.replace(spanOf(bare(term)), strconv.Itoa(i+1))
	if columns[i].form == longForm {
		r.sortCompoundColumn(parts, i, columns[i].value)
		columns[i].form = mixedForm
	}
	if columns[i].needsInstant() { // with COLLATE in the term, SQLite would rename repeated columns
		r.distinctColumn(&parts[0].columns[i], columns[i].value)
		return
	}
	if first := parts[0].columns[i].expr; columns[i].needsJSONOrder() && first != nil {
		r.wrap(first, byJSON)
		return
	}
	if columns[i].kind != dynamicKind {
		r.ordered(term, nil, columns[i].value)
		return
	}
	check := r.watch(sqlfunc.CheckOrder)
	for _, p := range parts {
		if i < len(p.columns) && p.columns[i].expr != nil && p.columns[i].kind == dynamicKind && !p.columns[i].collated && !hasCollation(term) {
			r.wrap(p.columns[i].expr, check)
		}
	}
}

func (r *rewriter) sortCompoundColumn(parts []part, i int, v value) {
	for _, p := range parts {
		r.sortColumn(&p.columns[i], v)
		for _, row := range p.rows[min(1, len(p.rows)):] {
			r.sortColumn(&field{expr: row[i]}, v)
		}
	}
}

// repeatedColumn returns the index of the result column that a term names or repeats, or -1.
func (r *rewriter) repeatedColumn(term ast.Expr, p *part) int {
	if p.query == nil {
		return -1
	}
	r.spend(len(p.columns))
	var named *field
	switch term := term.(type) {
	case *ast.Ident:
		if alias := r.findAlias(p.scope, fold(term.Name)); alias != nil {
			return slices.IndexFunc(p.columns, func(c field) bool { return c.expr == alias.expr })
		}
		named = r.findColumn(p.scope.sources, "", fold(term.Name))
	case *ast.QualifiedRef:
		table, column := namesIn(term)
		named = r.findColumn(p.scope.sources, fold(table), fold(column))
	default:
		return r.onlyColumnSpelled(term, p.columns)
	}
	return slices.IndexFunc(p.columns, func(c field) bool { return named != nil && c.copies == named })
}

// onlyColumnSpelled returns -1 unless exactly one column is spelled like an expression.
func (s *statement) onlyColumnSpelled(e ast.Expr, columns []field) int {
	spelling := s.spelling(e)
	same := func(c field) bool { return c.expr != nil && s.spelling(c.expr) == spelling }
	i := slices.IndexFunc(columns, same)
	if i >= 0 && slices.ContainsFunc(columns[i+1:], same) {
		return -1
	}
	return i
}

// distinctColumn prepares a result column by whose collation the values v are compared.
func (r *rewriter) distinctColumn(c *field, v value) {
	r.moves.inSeconds |= v.moved
	r.checkMatch(v)
	if !c.instant && v.needsInstant() {
		r.convertColumn(c, byInstant)
		c.instant = true
	}
}
