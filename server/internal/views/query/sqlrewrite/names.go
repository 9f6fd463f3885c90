package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"
)

// unnamedColumn is a result column without AS. SQLite names it by its text, which edits change.
type unnamedColumn struct {
	expr ast.Expr
	name string
}

// columnName returns the name that SQLite gives a result column.
func (r *rewriter) columnName(c *ast.ResultColumn, u use) string {
	if c.Alias != nil {
		return c.Alias.Name
	}
	if f := r.resolved[bare(c.Expr)]; f != nil && (u != asAnswer || bare(c.Expr) == unparenthesized(c.Expr)) {
		return f.name
	}
	next := r.tokensFrom(c.End())[0] // a comment before it is part of the name
	return strings.TrimRight(r.query.SQL[c.Pos():next.Pos], " \t\n\v\f\r")
}

// keepNames adds AS to the columns that were edited. These edits must be the last.
func (r *rewriter) keepNames() {
	starts := make([]int, len(r.edits))
	for i, e := range r.edits {
		starts[i] = e.Start
	}
	slices.Sort(starts)
	for _, c := range r.unnamed {
		if i, _ := slices.BinarySearch(starts, c.expr.Pos()); i < len(starts) && starts[i] < c.expr.End() {
			r.spend(stepsPerValue * len(c.name)) // the names of nested columns repeat each other
			r.wrap(c.expr, wrapper{after: " AS " + quoted(c.name)})
		}
	}
}
