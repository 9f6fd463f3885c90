package sqlrewrite

import (
	"cmp"
	"slices"

	"github.com/sqlc-dev/meyer/ast"
)

// grouping has what is the same in all rows of a group. For any other column beside an aggregate,
// SQLite takes the value of some row.
type grouping struct {
	*rewriter
	scope       *scope
	columns     map[*field]bool
	expressions map[string]bool // by their spelling
	join        *ast.TableRef   // whose ON is being followed; nil: a WHERE
}

// checkGrouping refuses a column that may differ within a group, in some result columns or in others.
func (r *rewriter) checkGrouping(p *part, groups, columns []field, others []ast.Expr) {
	if r.picksRow(p) {
		return
	}
	g := r.groupingBy(groups, p.scope)
	var varying *field
	for _, c := range columns {
		if c.expr != nil {
			others = append(others, c.expr)
		} else if varying == nil && !g.columns[c.copies] {
			varying = c.copies
		}
	}
	for _, e := range others {
		varying = cmp.Or(varying, g.varyingIn(e))
	}
	for _, w := range p.query.Windows {
		varying = cmp.Or(varying, g.varyingIn(w))
	}
	if varying != nil {
		r.refuse(p.query, "group by it, or put it into an aggregate such as min", "the column %.64s is neither in GROUP BY nor in an aggregate", varying.name)
	}
}

// checkDistinct refuses to sort distinct rows by a column of which the result has nothing.
func (r *rewriter) checkDistinct(p *part) {
	shown := slices.Clone(p.columns)
	for _, c := range p.query.Columns {
		ast.Walk(c, func(n ast.Node) bool {
			if r.spend(1); r.resolved[n] != nil {
				shown = append(shown, field{copies: r.resolved[n]})
			}
			return true
		})
	}
	g := r.groupingBy(shown, p.scope)
	for _, term := range p.query.OrderBy {
		if f := g.varyingIn(term); f != nil {
			r.refuse(term, "select it too, or use GROUP BY and order by an aggregate such as min", "SELECT DISTINCT is ordered by the column %.64s, which is not in its result", f.name)
		}
	}
}

// picksRow reports whether there is exactly one min or max. SQLite then promises the values of the
// row that has it. Unless it is selected and reads a column, they were hardly meant.
func (r *rewriter) picksRow(p *part) bool {
	extremes, isMeant := map[string]bool{}, false
	for _, f := range p.scope.aggregates {
		if name := fold(f.Name.Name); name == "min" || name == "max" {
			extremes[r.spelling(f)] = true
			isSelected := f.Pos() < p.query.Columns[len(p.query.Columns)-1].End()
			isMeant = isMeant || isSelected && (&grouping{rewriter: r, scope: p.scope}).varyingIn(f.Args[0]) != nil
		}
	}
	return len(extremes) == 1 && isMeant
}

// groupingBy follows keys and equalities from the terms of a GROUP BY.
func (r *rewriter) groupingBy(groups []field, s *scope) *grouping {
	g := &grouping{r, s, map[*field]bool{}, map[string]bool{}, nil}
	for _, term := range groups {
		if term.copies != nil {
			g.columns[term.copies] = true
		} else {
			g.expressions[r.spelling(term.expr)] = true
		}
	}
	for known := -1; known < len(g.columns)+len(g.expressions); {
		known = len(g.columns) + len(g.expressions)
		for i, condition := range s.conditions {
			g.join = nil
			if i < len(s.joins) {
				g.join = s.joins[i]
			}
			g.followCondition(condition)
		}
		for _, pair := range s.using {
			if g.columns[pair[0]] || g.columns[pair[1]] {
				g.columns[pair[0]], g.columns[pair[1]] = true, true
			}
		}
		for _, src := range s.sources {
			g.followKeys(src)
		}
	}
	return g
}

func (g *grouping) followKeys(src *source) {
	g.spend(stepsPerValue * (1 + len(src.columns)))
	if g.hasOneRow(src) {
		for i := range src.columns {
			g.columns[&src.columns[i]] = true
		}
	}
}

func (g *grouping) hasOneRow(src *source) bool {
	varies := func(i int) bool { return !g.columns[&src.columns[i]] }
	return slices.ContainsFunc(src.keys, func(key []int) bool { return !slices.ContainsFunc(key, varies) })
}

func (g *grouping) followCondition(condition ast.Expr) {
	g.spend(1)
	switch e, ok := bare(condition).(*ast.BinaryExpr); {
	case ok && e.Op == ast.OpAnd:
		g.followCondition(e.X)
		g.followCondition(e.Y)
	case ok && e.Op == ast.OpEq && !hasCollation(e.X) && !hasCollation(e.Y):
		g.followEquality(e.X, e.Y)
		g.followEquality(e.Y, e.X)
	}
}

func (g *grouping) followEquality(from, to ast.Expr) {
	switch f := g.resolved[bare(to)]; {
	case g.varyingIn(from) != nil || g.varyingIn(to) == nil || g.keepsUnmatched(g.varyingIn(to).source):
	case f != nil:
		g.columns[f] = true
	default:
		g.expressions[g.spelling(to)] = true
	}
}

// keepsUnmatched reports whether an outer join keeps rows of a table for which its ON is false.
func (g *grouping) keepsUnmatched(src *source) bool {
	side := ast.JoinRight
	if g.join != nil && src.ref.Pos() < g.join.Pos() {
		side = ast.JoinLeft
	}
	return g.join != nil && g.join.Join != nil && g.join.Join.Type&side != 0
}

// varyingIn returns a column that makes an expression differ within a group, or nil.
func (g *grouping) varyingIn(n ast.Node) *field {
	if n == nil {
		return nil
	}
	g.spend(stepsPerValue)
	switch f := g.resolved[n]; {
	case f == nil:
	case f.source == nil: // an alias
		return g.varyingIn(f.expr)
	case f.source.scope == g.scope && !g.columns[f]:
		return f
	}
	if f, ok := n.(*ast.FuncCall); ok && isAggregate(f) && !g.isOfSubquery(f) {
		return nil
	}
	for _, child := range n.Children() {
		if f := g.varyingIn(child); f != nil {
			if e, ok := n.(ast.Expr); ok && len(g.expressions) > 0 && g.expressions[g.spelling(e)] {
				return nil
			}
			return f
		}
	}
	return nil
}

// aggregatedScope returns the innermost SELECT of whose columns an aggregate reads one. It aggregates the
// rows of that, even from inside a subquery.
func (r *rewriter) aggregatedScope(call *ast.FuncCall, s *scope) *scope {
	for owner := s; owner != nil; owner = owner.outer {
		for _, child := range call.Children() {
			if (&grouping{rewriter: r, scope: owner}).varyingIn(child) != nil {
				return owner
			}
		}
	}
	return s
}

// isOfSubquery reports whether an aggregate belongs to a subquery, because it has a column of that.
func (g *grouping) isOfSubquery(call *ast.FuncCall) (reads bool) {
	ast.Walk(call, func(n ast.Node) bool {
		g.spend(1)
		f := g.resolved[n]
		reads = reads || f != nil && f.source != nil && f.source.scope != g.scope
		return !reads
	})
	return reads && !slices.Contains(g.scope.aggregates, call)
}

// keysOf returns the sets of result columns that evidently identify a row.
func (r *rewriter) keysOf(p *part, groups []field) (keys [][]int) {
	add := func(terms []field) {
		r.spend(len(terms) * len(p.columns))
		key := make([]int, len(terms))
		for i, term := range terms {
			if term.copies == nil {
				key[i] = r.onlyColumnSpelled(term.expr, p.columns)
			} else {
				key[i] = slices.IndexFunc(p.columns, func(c field) bool { return c.copies == term.copies })
			}
		}
		if !slices.Contains(key, -1) {
			keys = append(keys, key)
		}
	}
	sources := p.scope.sources
	switch {
	case len(sources) == 0 || r.limitsToOne(p.query) || r.groupingBy(nil, p.scope).hasOneJoinedRow():
		add(nil)
	case p.isGrouped():
		add(groups)
	default:
		for _, key := range sources[0].keys {
			terms := make([]field, len(key))
			for i, column := range key {
				terms[i].copies = &sources[0].columns[column]
			}
			if len(sources) == 1 || r.groupingBy(terms, p.scope).hasOneJoinedRow() {
				add(terms)
			}
		}
	}
	return keys
}

func (s *statement) limitsToOne(q *ast.SelectQuery) bool {
	return q != nil && q.Limit != nil && s.spelling(q.Limit.Count) == "1 "
}

func (g *grouping) hasOneJoinedRow() bool {
	return !slices.ContainsFunc(g.scope.sources, func(src *source) bool { return !g.hasOneRow(src) })
}
