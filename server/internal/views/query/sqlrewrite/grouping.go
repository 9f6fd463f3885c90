package sqlrewrite

import (
	"slices"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
)

// grouping has what is the same in all rows of a group. For any other column beside an aggregate,
// SQLite takes the value of some row.
type grouping struct {
	*rewriter
	scope       *scope
	columns     map[*field]bool
	expressions map[string]bool // by their spelling
}

// checkGrouping warns of a column that may differ within a group, in the result or in others.
func (r *rewriter) checkGrouping(p *part, groups []field, others []ast.Expr) {
	if r.picksRow(p.scope.aggregates) {
		return
	}
	g := r.groupingBy(groups, p.scope)
	var varying *field
	for _, c := range p.columns {
		if c.expr != nil {
			others = append(others, c.expr)
		} else if varying == nil && !g.columns[c.copies] {
			varying = c.copies
		}
	}
	for i := 0; varying == nil && i < len(others); i++ {
		varying = g.varyingIn(others[i])
	}
	if varying != nil {
		r.warn(firn.WarnStatement, "the column %.64s is neither in GROUP BY nor in an aggregate, so its value comes from an arbitrary row; group by it, or put it into an aggregate such as min", varying.name)
	}
}

// picksRow reports whether there is exactly one min or max. SQLite then promises the values of the
// row that has it.
func (r *rewriter) picksRow(aggregates []*ast.FuncCall) bool {
	extremes := map[string]bool{}
	for _, f := range aggregates {
		if name := fold(f.Name.Name); name == "min" || name == "max" {
			extremes[r.spelling(f)] = true
		}
	}
	return len(extremes) == 1
}

// groupingBy follows keys and equalities from the terms of a GROUP BY.
func (r *rewriter) groupingBy(groups []field, s *scope) *grouping {
	g := &grouping{r, s, map[*field]bool{}, map[string]bool{}}
	for _, term := range groups {
		if term.copies != nil {
			g.columns[term.copies] = true
		} else {
			g.expressions[r.spelling(term.expr)] = true
		}
	}
	for known := -1; known < len(g.columns)+len(g.expressions); {
		known = len(g.columns) + len(g.expressions)
		for _, condition := range s.conditions {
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
	case ok && e.Op == ast.OpEq:
		g.followEquality(e.X, e.Y)
		g.followEquality(e.Y, e.X)
	}
}

func (g *grouping) followEquality(from, to ast.Expr) {
	switch f := g.resolved[bare(to)]; {
	case g.varyingIn(from) != nil || g.varyingIn(to) == nil:
	case f != nil:
		g.columns[f] = true
	default:
		g.expressions[g.spelling(to)] = true
	}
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
	if f, ok := n.(*ast.FuncCall); ok && isAggregate(f) {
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
	switch limit := p.query.Limit; {
	case len(sources) == 0 || limit != nil && r.spelling(limit.Count) == "1 ":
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

func (g *grouping) hasOneJoinedRow() bool {
	return !slices.ContainsFunc(g.scope.sources, func(src *source) bool { return !g.hasOneRow(src) })
}
