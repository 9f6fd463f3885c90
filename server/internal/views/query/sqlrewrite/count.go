package sqlrewrite

import (
	"fmt"
	"slices"

	"github.com/sqlc-dev/meyer/ast"
)

// Counting describes a table that can merge rows for a SELECT that only counts them. It does so if
// it gets an argument, which is the number of bounds in the WHERE:
//
//	SELECT type, count(*) FROM events WHERE position > 7 GROUP BY 1
//	SELECT type, coalesce(sum(weight), 0) FROM events(1) WHERE position > 7 GROUP BY 1
//
// All else stays as it is, so SQLite still checks each condition.
type Counting struct {
	Weight  string   // the hidden column that says for how many rows a row stands
	Shared  []string // the columns in which merged rows are equal
	Bounded []string // the columns in which they are on the same side of each bound
}

// countCheck finds out whether a SELECT has the same answer for merged rows.
type countCheck struct {
	*rewriter
	source *source
	bounds int
	counts []*ast.FuncCall
	fails  bool
}

// mergeRows lets a SELECT count merged rows, if that cannot change its answer. perGroup is its HAVING
// and its own ORDER BY.
func (r *rewriter) mergeRows(p *part, perGroup []ast.Expr) {
	q := p.query
	if len(p.scope.sources) != 1 || !p.isGrouped() {
		return
	}
	c := countCheck{rewriter: r, source: p.scope.sources[0]}
	ref := c.source.ref
	if c.source.counting == nil || ref != q.From[0] || ref.NotIndexed || ref.HasArgs {
		return
	}
	c.checkCondition(q.Where)
	for _, column := range q.Columns {
		c.check(column.Expr)
	}
	for _, e := range slices.Concat(q.GroupBy, perGroup) {
		c.check(e)
	}
	for _, w := range q.Windows {
		c.check(w)
	}
	if c.fails {
		return
	}
	r.wrap(ref.Name, wrapper{after: fmt.Sprintf("(%d)", c.bounds)})
	var innermost findings
	for _, f := range c.counts {
		r.sumWeights(f, c.source.counting.Weight)
		innermost.wrap(f, wrapper{"coalesce(", ", 0)"})
	}
	r.spend(len(r.edits))
	r.edits = slices.Concat(innermost.edits, r.edits)
}

// sumWeights turns a call of count into one of sum.
func (r *rewriter) sumWeights(f *ast.FuncCall, weight string) {
	r.replace(spanOf(f.Name), "sum")
	if f.Star {
		star := r.tokensFrom(f.Name.End())[1]
		r.replace(ast.Span{Start: star.Pos, Stop: star.End}, weight)
		return
	}
	r.wrap(f.Args[0], wrapper{"((", ") NOTNULL) * " + weight})
}

// checkCondition is check for a WHERE, whose terms may be bounds.
func (c *countCheck) checkCondition(e ast.Expr) {
	c.enter()
	defer c.leave()
	switch e := unparenthesized(e).(type) {
	case *ast.BetweenExpr:
		if !e.Not && c.isBound(e.X, e.Lo) && c.isBound(e.X, e.Hi) {
			c.bounds += 2
			return
		}
	case *ast.BinaryExpr:
		switch e.Op {
		case ast.OpAnd:
			c.checkCondition(e.X)
			c.checkCondition(e.Y)
			return
		case ast.OpEq, ast.OpLt, ast.OpLe, ast.OpGt, ast.OpGe:
			if c.isBound(e.X, e.Y) || c.isBound(e.Y, e.X) {
				c.bounds++
				return
			}
		}
	}
	c.check(e)
}

func (c *countCheck) isBound(column, limit ast.Expr) bool {
	f := c.resolved[unparenthesized(column)]
	return f != nil && f.source == c.source && slices.Contains(c.source.counting.Bounded, f.folded) && c.isConstant(limit)
}

// check fails if an expression can tell merged rows apart, and collects its calls of count.
func (c *countCheck) check(root ast.Node) {
	ast.Walk(root, func(n ast.Node) bool {
		c.spend(stepsPerValue)
		if f := c.resolved[n]; f != nil {
			c.require(f.source != c.source || slices.Contains(c.source.counting.Shared, f.folded))
			return false
		}
		switch n := n.(type) {
		case *ast.SelectStmt:
			c.require(c.isConstant(n))
			return false
		case *ast.Star:
			c.fails = true
		case *ast.FuncCall:
			if isAggregate(n) {
				c.checkAggregate(n)
			}
		}
		c.require(!c.mayVary(n))
		return !c.fails
	})
}

func (c *countCheck) checkAggregate(f *ast.FuncCall) {
	c.require(fold(f.Name.Name) == "count" && len(f.OrderBy) == 0)
	c.require(f.Star || len(f.Args) == 1)
	ast.Walk(f, func(n ast.Node) bool { // with columns of an outer SELECT, it may count the rows of that one
		c.spend(stepsPerValue)
		c.require(c.resolved[n] == nil || c.resolved[n].source == c.source)
		return !c.fails
	})
	if !f.Distinct {
		c.counts = append(c.counts, f)
	}
}

func (c *countCheck) require(holds bool) { c.fails = c.fails || !holds }

// isConstant reports whether an expression or a subquery is the same for all rows of the table.
func (c *countCheck) isConstant(root ast.Node) bool {
	constant := true
	ast.Walk(root, func(n ast.Node) bool {
		c.spend(stepsPerValue + len(c.source.scope.aliases))
		f := c.resolved[n]
		usesRow := f != nil && (f.source == c.source || slices.Contains(c.source.scope.aliases, f))
		constant = constant && !usesRow && !c.mayVary(n)
		return constant
	})
	return constant
}

// mayVary reports whether a node may differ from row to row although it was not resolved to a
// column of the table.
func (c *countCheck) mayVary(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncCall:
		return fold(n.Name.Name) == "random"
	case *ast.Ident:
		return slices.Contains([]string{"rowid", "oid", "_rowid_"}, fold(n.Name))
	case *ast.QualifiedRef: // for main.e.x SQLite skips a nearer subquery named e, and reference does not
		return len(n.Parts) > 2
	case *ast.QualifiedName: // SQLite resolves the names in a table of WITH where that is used
		name := fold(n.Name.Name)
		for s := c.source.scope; s != nil; s = s.outer {
			c.spend(1)
			if s.with[name] != nil {
				return true
			}
		}
	}
	return false
}
