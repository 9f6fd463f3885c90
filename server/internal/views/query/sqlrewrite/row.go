package sqlrewrite

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// operand is a value that may have to be converted.
type operand struct {
	value
	node       ast.Node
	conversion wrapper

	rounds    rounding // in a comparison by order that has no row values
	needsCall bool     // that comparison must become a call
	isTested  bool     // by IS TRUE
}

// rounding is how a number can be made whole without changing its comparison with an integer.
type rounding uint8

const (
	unrounded rounding = iota
	roundsDown
	roundsUp
)

func (o *operand) add(w wrapper) { o.conversion = w.around(o.conversion) }

func (o *operand) convertToText() {
	o.extracted.root().spells = true
	if o.form != nativeForm {
		o.add(call(sqlfunc.Text))
	}
	o.convert(toText, textKind)
}

// convert adds a conversion. It is loose, since a value that cannot be converted stays as it is.
func (o *operand) convert(w wrapper, to kind) {
	if o.form > longForm { // a column of a subquery
		o.add(call(sqlfunc.Value))
	}
	o.add(w)
	isLong := to != textKind && to != integerKind && (o.form != nativeForm || to != timeKind && o.mayBeLong())
	o.value = value{kind: to, form: longForm.when(isLong), loose: true, fromArgument: o.parameter != nil}
}

// row is one side of a comparison: an expression, a row value, or the columns of a subquery.
type row struct {
	operands []operand
	subquery ast.Node // which yields the operands; nil: each has its own expression
}

func (r *rewriter) row(e ast.Expr, s *scope) row {
	switch inner := e.(type) {
	case *ast.ParenExpr:
		return r.row(inner.X, s)
	case *ast.VectorExpr:
		return row{operands: r.exprs(inner.List, s)}
	case *ast.SubqueryExpr:
		columns := r.selectStmt(inner.Select, s, asOneRow, nil).columns
		if len(columns) != 1 {
			return subqueryRow(inner.Select, columns)
		}
		v := columns[0].computed()
		v.affinity, v.collated = columns[0].affinity, false
		return row{operands: []operand{{value: r.read(e, v), node: e}}}
	}
	return row{operands: []operand{{value: r.expr(e, s), node: e}}}
}

func subqueryRow(subquery ast.Node, columns []field) row {
	side := row{subquery: subquery}
	for _, c := range columns {
		if !c.hidden {
			side.operands = append(side.operands, operand{value: c.selected(), node: subquery})
		}
	}
	return side
}

// compareRows compares the first row with each of the others, column by column.
func (r *rewriter) compareRows(p purpose, rows ...row) {
	for _, side := range rows {
		if len(side.operands) != len(rows[0].operands) {
			return // SQLite reports it
		}
	}
	column := make([]*operand, len(rows))
	for i := range rows[0].operands {
		for n := range rows {
			column[n] = &rows[n].operands[i]
		}
		r.compare(p, column)
		r.compareForms(p, column)
	}
	for _, side := range rows {
		if side.subquery != nil {
			r.convertSubquery(side)
		} else {
			r.convertOperands(side.operands)
		}
	}
}

func (r *rewriter) convertOperands(operands []operand) {
	for _, o := range operands {
		if o.conversion != (wrapper{}) {
			r.wrap(o.node, o.conversion)
			r.parsed[o.node] = r.parsed[o.node] || o.kind == timeKind
		}
	}
}

// convertSubquery converts columns from outside. Inside, they may come from a star, and the
// subquery's own clauses may depend on them.
func (r *rewriter) convertSubquery(side row) {
	conversions := make([]wrapper, len(side.operands))
	for i, o := range side.operands {
		conversions[i] = o.conversion
	}
	if slices.ContainsFunc(conversions, func(w wrapper) bool { return w != wrapper{} }) {
		r.selectFrom(side.subquery, conversions)
	}
}

// selectFrom puts a SELECT into another one, which has a wrapper for each column.
func (r *rewriter) selectFrom(subquery ast.Node, conversions []wrapper) {
	const table = `"rows to convert"`
	var names, results []string
	for i, w := range conversions {
		names = append(names, "c"+strconv.Itoa(i))
		results = append(results, w.before+names[i]+w.after)
	}
	r.wrap(subquery, wrapper{
		"WITH " + table + "(" + strings.Join(names, ", ") + ") AS (",
		") SELECT " + strings.Join(results, ", ") + " FROM " + table,
	})
}

func (r *rewriter) in(e *ast.InExpr, s *scope) {
	left := r.row(e.X, s)
	switch subquery := subqueryOf(e); {
	case subquery != nil:
		r.compareRows(forEquality, left, subqueryRow(subquery, r.selectStmt(subquery, s, asValues, nil).columns))
	case e.Table != nil:
		r.plainArguments(r.exprs(e.Args, s))
		table := &ast.TableRef{Span: ast.Span{Start: e.Table.Pos(), Stop: e.End()}}
		r.wrap(table, wrapper{before: "SELECT * FROM "})
		r.compareRows(forEquality, left, subqueryRow(table, r.table(e.Table, s).columns))
		r.wrap(table, wrapper{"(", ")"})
	default:
		r.inList(left, e.List, s)
	}
}

// subqueryOf also finds the subquery of x IN ((SELECT …)), all of whose rows SQLite compares.
func subqueryOf(e *ast.InExpr) *ast.SelectStmt {
	if len(e.List) == 1 {
		if subquery, ok := unparenthesized(e.List[0]).(*ast.SubqueryExpr); ok {
			return subquery.Select
		}
	}
	return e.Select
}

func (r *rewriter) inList(left row, list []ast.Expr, s *scope) {
	rows := []row{left}
	for _, e := range list {
		side := r.row(e, s)
		for i := range side.operands {
			side.operands[i].affinity = false // only that of the left side counts
		}
		rows = append(rows, side)
	}
	if len(list) == 1 && len(left.operands) == 1 && len(rows[1].operands) == 1 {
		switch x, only := left.operands[0], rows[1].operands[0]; {
		case only.parameter == nil || !only.is(isList) || x.kind == jsonKind:
		case only.kind == jsonKind:
			item := sqlfunc.Item + "(value)"
			if x.isNumber() && !x.loose && !x.constant { // like the argument of =, each must be a number
				item = sqlfunc.ToNumber + "(" + sqlfunc.TryBoolean + "(" + item + "))"
			}
			r.wrap(list[0], wrapper{"SELECT " + item + " FROM json_each(", ")"}.around(markItems(true, 0)))
			rows[1] = subqueryRow(list[0], []field{{value: itemValue(jsonItem)}})
		default:
			r.refuse(only.node, "pass a list, or "+listAdvice, "the argument of IN, %s, is a single string, not a list", r.show(only.node))
		}
	}
	if len(left.operands) == 1 && left.operands[0].kind == dynamicKind {
		for i, side := range rows[1:] {
			if len(side.operands) == 1 {
				r.addScalar(list[i], &side.operands[0])
			}
		}
	}
	r.compareRows(forEquality, rows...)
}

// addScalar turns the item '1.10' of a list into '1.10', 1.10. Converting the value of JSON instead
// would make the versions "1.10" and "1.1" equal.
func (r *rewriter) addScalar(item ast.Expr, o *operand) {
	if !o.spellsScalar() {
		return
	}
	if text, ok := r.repeated(item); ok {
		r.wrap(item, wrapper{after: ", " + sqlfunc.TryBoolean + "(" + text + ")"})
		o.value = value{kind: nullKind} // which needs no conversion
	}
}

const listAdvice = "for its items, write IN (SELECT value FROM json_each(?))"
