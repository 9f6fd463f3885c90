package sqlrewrite

import (
	"slices"
	"strconv"

	"github.com/sqlc-dev/meyer/ast"
)

// use says what matters about the columns of a SELECT.
type use uint8

const (
	asTable     use = iota // their names and values
	asValues               // only their values
	asExistence            // nothing
)

// part is one SELECT or VALUES of a compound.
type part struct {
	relation
	query *ast.SelectQuery // nil for VALUES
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
			parts[i].relation = r.values(core, outer)
		}
		if defines != nil && i == 0 && len(parts) > 1 {
			defines.widen(parts[0].relation)
		}
	}
	rows := parts[0].relation
	if len(parts) > 1 {
		rows = r.compound(stmt, parts)
	}
	if stmt.With != nil {
		r.endWith(stmt.With, outer)
	}
	return rows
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
	s := &scope{outer: outer, windows: q.Windows}
	r.from(q.From, s)
	p := part{query: q, scope: s, relation: relation{columns: r.resultColumns(q, s, u)}}
	if q.Where != nil {
		s.conditions = append(s.conditions, q.Where)
	}
	for _, e := range s.conditions {
		r.condition(e, s)
		r.addSearches(e, s)
	}
	groups := make([]field, len(q.GroupBy))
	for i, e := range q.GroupBy {
		groups[i] = r.groupTerm(e, &p)
	}
	r.condition(q.Having, s)
	for _, w := range q.Windows {
		r.window(w, s)
	}
	perGroup := []ast.Expr{q.Having}
	if alone {
		for i, term := range q.OrderBy {
			r.orderTerm(term.Expr, &p, i == len(q.OrderBy)-1)
			perGroup = append(perGroup, term.Expr)
		}
	}
	if q.Limit != nil {
		r.exprs([]ast.Expr{q.Limit.Count, q.Limit.Offset}, outer)
	}
	if q.Distinct == ast.DistinctDistinct {
		for i := range p.columns {
			r.distinctColumn(&p.columns[i], p.columns[i].value)
		}
	}
	if p.isGrouped() && u != asExistence {
		r.checkGrouping(&p, groups, perGroup)
	}
	p.keys = r.keysOf(&p, groups)
	r.mergeRows(&p, perGroup)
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
		f.name, f.copies = r.columnName(c), r.resolved[bare(c.Expr)]
		r.spend(len(f.name))
		f.folded = fold(f.name)
		if c.Alias != nil {
			aliased = append(aliased, len(columns))
		} else if u == asTable {
			r.unnamed = append(r.unnamed, unnamedColumn{c.Expr, f.name})
		}
		columns = append(columns, f)
	}
	for _, i := range aliased {
		s.aliases = append(s.aliases, &columns[i])
	}
	return columns
}

func (r *rewriter) appendStar(columns []field, star *ast.Star, s *scope) []field {
	r.spend(len(s.sources))
	for _, src := range s.sources {
		if star.Table != nil && fold(star.Table.Name) != src.name {
			continue
		}
		r.spend(stepsPerValue * len(src.columns))
		columns = slices.Grow(columns, len(src.columns))
		for i, c := range src.columns {
			if repeated := c.merged && star.Table == nil; !c.hidden && !repeated {
				columns = append(columns, field{value: c.value, name: c.name, folded: c.folded, copies: &src.columns[i]})
			}
		}
	}
	return columns
}

// compound returns the columns of a UNION, INTERSECT or EXCEPT.
func (r *rewriter) compound(stmt *ast.SelectStmt, parts []part) relation {
	columns := slices.Clone(parts[0].columns)
	for _, p := range parts[1:] {
		for i := range min(len(columns), len(p.columns)) {
			columns[i].value = either(columns[i].value, p.columns[i].value)
		}
	}
	if slices.ContainsFunc(stmt.Ops, func(op ast.CompoundOp) bool { return !op.All }) {
		for i := range columns {
			r.distinctColumn(&parts[0].columns[i], columns[i].value) // the leftmost collation counts
		}
	}
	if last := parts[len(parts)-1].query; last != nil {
		for _, term := range last.OrderBy {
			r.compoundOrderTerm(term.Expr, parts, columns)
		}
	}
	return relation{columns: columns}
}
