package sqlrewrite

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// use says what matters about the columns of a SELECT.
type use uint8

const (
	asAnswer    use = iota // their names and values
	asTable                // the same, but a COLLATE is no part of a name
	asValues               // only their values
	asOneRow               // the same, and that there is at most one row
	asExistence            // nothing
)

// part is one SELECT or VALUES of a compound.
type part struct {
	relation
	query *ast.SelectQuery // nil for VALUES
	rows  [][]ast.Expr     // of VALUES
	scope *scope
}

// selectStmt walks a whole SELECT. defines is the table of WITH that it defines, or nil.
func (r *rewriter) selectStmt(stmt *ast.SelectStmt, outer *scope, u use, defines *commonTable) relation {
	r.enter()
	defer r.leave()
	if stmt.With != nil {
		outer = withScope(stmt.With, outer)
	}
	parts := make([]part, len(stmt.Cores))
	for i, core := range stmt.Cores {
		switch core := core.(type) {
		case *ast.SelectQuery:
			parts[i] = r.selectCore(core, outer, u, len(parts) == 1)
		case *ast.ValuesClause:
			parts[i] = part{relation: r.values(core, outer), rows: core.Rows}
		}
		if defines != nil && i == 0 && len(parts) > 1 {
			first := relation{columns: slices.Clone(parts[0].columns), keys: parts[0].keys}
			for n, c := range first.columns {
				first.columns[n].form = longForm.when(c.form != nativeForm) // as the compound has it
			}
			defines.widen(first)
		}
	}
	rows := parts[0].relation
	if len(parts) > 1 {
		rows = r.compound(stmt, parts, defines != nil && defines.uses > 1)
	}
	if stmt.With != nil {
		r.endWith(stmt.With, outer)
	}
	r.subqueryAt = stmt.Pos()
	hasOneRow := slices.ContainsFunc(rows.keys, func(key []int) bool { return len(key) == 0 })
	if u == asOneRow && !hasOneRow && !r.limitsToOne(parts[len(parts)-1].query) {
		r.wantOneRow(stmt, rows.columns)
	}
	return rows
}

// wantOneRow makes a subquery fail if it has a second row. SQLite would stop at the first, but not in an
// aggregate, where a bare column has the value of the only row.
func (r *rewriter) wantOneRow(stmt *ast.SelectStmt, columns []field) {
	fail := failure("the subquery (" + r.show(stmt) + ") has more than one row; use IN, an aggregate, or ORDER BY with LIMIT 1")
	only := wrapper{"CASE count(*) WHEN 0 THEN NULL WHEN 1 THEN ", " ELSE " + fail.before + "0" + fail.after + " END"}
	for i := range columns {
		c := &columns[i]
		r.hidesTypes = r.hidesTypes || c.isColumn()
		c.affinity = c.affinity && c.isNumber() && c.kind != realKind // for which text is converted by a call
	}
	r.selectFrom(stmt, slices.Repeat([]wrapper{only}, len(columns)))
}

func (r *rewriter) values(clause *ast.ValuesClause, s *scope) (rows relation) {
	for _, row := range clause.Rows {
		for i, e := range row {
			v := r.expr(e, s)
			if i < len(rows.columns) {
				rows.columns[i].value = either(rows.columns[i].value, v)
				continue
			}
			name := "column" + strconv.Itoa(i+1)
			rows.columns = append(rows.columns, field{value: v, name: name, folded: name, expr: e})
		}
	}
	if len(clause.Rows) == 1 {
		rows.keys = [][]int{{}}
	}
	return rows
}

// selectCore walks one SELECT. Unless that is alone, its ORDER BY belongs to the compound.
func (r *rewriter) selectCore(q *ast.SelectQuery, outer *scope, u use, alone bool) part {
	s := &scope{outer: outer}
	r.from(q.From, s)
	p := part{query: q, scope: s, relation: relation{columns: r.resultColumns(q, s, u)}}
	if alone {
		r.sortColumns(&p)
	}
	if q.Where != nil {
		s.conditions = append(s.conditions, q.Where)
	}
	for _, e := range s.conditions {
		r.condition(e, s)
		r.addSearches(e, s)
	}
	r.deferComputations(s)
	groups := make([]field, len(q.GroupBy))
	for i, e := range q.GroupBy {
		groups[i] = r.groupTerm(e, &p)
	}
	r.condition(q.Having, s)
	perGroup := []ast.Expr{q.Having}
	if alone {
		for i, term := range q.OrderBy {
			r.orderTerm(term.Expr, &p, i == len(q.OrderBy)-1)
			perGroup = append(perGroup, term.Expr)
		}
	}
	r.namedWindows(q.Windows, s)
	for _, w := range q.Windows {
		r.wantColumns(w, true)
	}
	if q.Limit != nil {
		counts := r.exprs([]ast.Expr{q.Limit.Count, q.Limit.Offset}, outer)
		r.wantCount(counts[0], sqlfunc.Limit, isNegative)
		r.wantCount(counts[1], sqlfunc.Offset, isNegative)
	}
	if q.Distinct == ast.DistinctDistinct {
		for i := range p.columns {
			r.distinctColumn(&p.columns[i], p.columns[i].value)
			r.valueColumn(&p.columns[i], p.columns[i].isUnsortedMix())
		}
	}
	switch {
	case p.isGrouped() && u == asExistence:
		r.checkGrouping(&p, groups, nil, perGroup)
	case p.isGrouped():
		r.checkGrouping(&p, groups, p.columns, perGroup)
	case q.Distinct == ast.DistinctDistinct && alone && len(q.OrderBy) > 0:
		r.checkDistinct(&p)
	}
	p.keys = r.keysOf(&p, groups)
	r.mergeRows(&p, perGroup)
	r.noteDataReads(q, s)
	return p
}

func (p *part) isGrouped() bool { return len(p.query.GroupBy) > 0 || len(p.scope.aggregates) > 0 }

func (r *rewriter) resultColumns(q *ast.SelectQuery, s *scope, u use) []field {
	columns := make([]field, 0, len(q.Columns))
	var aliased []int
	for _, c := range q.Columns {
		if star, ok := c.Expr.(*ast.Star); ok {
			columns = r.appendStar(columns, star, s)
			continue
		}
		f := field{value: r.expr(c.Expr, s), expr: c.Expr}
		f.name, f.copies = r.columnName(c, u), r.resolved[bare(c.Expr)]
		if r.keepKeys(operand{value: f.value, node: c.Expr}) {
			f.form = keyForm
		} else if r.rawForm(operand{node: c.Expr}) == mixedForm {
			r.hidesTypes = r.hidesTypes || f.isColumn()
		}
		r.spend(len(f.name))
		f.folded = fold(f.name)
		if c.Alias != nil && !c.HasAs && postgresAlias.MatchString(r.query.SQL[c.Pos():c.End()]) {
			r.refuse(c, "write a time as '2026-03-01', move it with datetime(t, '+1 day'), get an item with list->>0, or put AS before a name",
				"in %s, %.40s would be the name of the column", r.show(c), c.Alias.Raw)
		}
		if c.Alias != nil {
			aliased = append(aliased, len(columns))
		} else if u <= asTable {
			r.unnamed = append(r.unnamed, unnamedColumn{c.Expr, f.name})
		}
		columns = append(columns, f)
	}
	for _, i := range aliased {
		s.aliases = append(s.aliases, &columns[i])
	}
	return columns
}

// postgresAlias matches what PostgreSQL reads as one value, and SQLite as a column with an alias.
var postgresAlias = regexp.MustCompile(`(?i)\b(date|time|timestamp|interval)\s*'[-+]?\d[^']*'$|\S\[\d+]$`)

// isUnsortedMix reports whether a result column has numbers in several forms, and no collation for them.
func (c *field) isUnsortedMix() bool {
	return c.form == mixedForm && c.inStar != nil && c.inStar.conversion == wrapper{}
}

// valueColumn converts a result column to the form in which SQLite knows its equality, if that is needed.
func (r *rewriter) valueColumn(c *field, needed bool) {
	if needed {
		r.convertColumn(c, call(sqlfunc.Value))
		c.form = longForm
	}
}

// compound returns the columns of a UNION, INTERSECT or EXCEPT.
func (r *rewriter) compound(stmt *ast.SelectStmt, parts []part, recursive bool) relation {
	compares := slices.ContainsFunc(stmt.Ops, func(op ast.CompoundOp) bool { return !op.All })
	columns := slices.Clone(parts[0].columns)
	for i := range columns {
		if slices.ContainsFunc(parts, func(p part) bool { return i >= len(p.columns) }) {
			return relation{columns: columns} // SQLite reports it
		}
		r.matchParts(parts, i, compares)
		columns[i] = parts[0].columns[i]
		r.spend(len(parts))
		areKeys := !recursive && !slices.ContainsFunc(parts, func(p part) bool { return p.columns[i].form != keyForm })
		for n, p := range parts {
			r.valueColumn(&p.columns[i], !areKeys && p.columns[i].form > longForm)
			if columns[i].form = min(columns[i].form, longForm); n > 0 {
				columns[i].value = either(columns[i].value, p.columns[i].value)
			}
		}
		columns[i].form = max(columns[i].form, keyForm.when(areKeys))
	}
	if compares {
		for i := range columns {
			r.distinctColumn(&parts[0].columns[i], columns[i].value) // the leftmost collation counts
		}
	}
	if last := parts[len(parts)-1].query; last != nil {
		for _, term := range last.OrderBy {
			r.compoundOrderTerm(term.Expr, parts, columns)
		}
	}
	return relation{columns: columns, isSortable: slices.ContainsFunc(columns, func(c field) bool { return c.form == mixedForm })}
}
