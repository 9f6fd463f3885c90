package sqlrewrite

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
)

// DataRead has the fields that one SELECT reads of the data of events whose types it names. It leaves
// out those that the SELECT expects to be missing.
type DataRead struct {
	Paths [][]string
	named map[string][]ast.Expr // by column, the constants of which it must equal one
}

// dataReadsMax bounds the reads of a statement, and the paths, names and types of each, since all their
// combinations are looked up at each run.
const dataReadsMax = 16

// Selected returns what the SELECT is limited to, with a query's arguments. nil means no limit.
func (d *DataRead) Selected(q *firn.SQLQuery) (types, categories []string) {
	texts := func(column string) (all []string) {
		for _, e := range d.named[column] {
			var list []string // as in IN (?)
			if l, isLiteral := e.(*ast.Literal); isLiteral {
				list = []string{l.Value}
			} else if text := ArgumentText((&statement{query: q}).argument(e.(*ast.BindParam))); !strings.HasPrefix(text, "[") || json.Unmarshal([]byte(text), &list) != nil {
				list = []string{text}
			}
			all = append(all, list...)
		}
		return all
	}
	types, categories = texts("type"), texts("category")
	for _, stream := range texts("stream") {
		categories = append(categories, firn.Category(stream))
	}
	if len(types) > dataReadsMax {
		return nil, nil
	}
	return types, categories
}

func (r *rewriter) noteDataReads(q *ast.SelectQuery, s *scope) {
	for _, src := range s.sources {
		if src.counting == nil || len(r.dataReads) == dataReadsMax {
			continue
		}
		d := DataRead{named: map[string][]ast.Expr{}}
		r.findNamed(q.Where, src, d.named)
		r.findNamed(src.ref.On, src, d.named)
		if d.named["type"] == nil {
			continue
		}
		if d.Paths = r.pathsIn(q, src); len(d.Paths) > 0 {
			r.dataReads = append(r.dataReads, d)
		}
	}
}

// columnOf returns the name of the column of a table that an expression is, or "".
func (r *rewriter) columnOf(n ast.Node, src *source) string {
	if f := r.resolved[n]; f != nil && f.source == src {
		return f.folded
	}
	return ""
}

// findNamed notes the terms of a condition that limit a column to constants.
func (r *rewriter) findNamed(condition ast.Expr, src *source, named map[string][]ast.Expr) {
	r.enter()
	defer r.leave()
	add := func(column ast.Expr, values ...ast.Expr) {
		for i, e := range values {
			if values[i] = unparenthesized(e); !isFixedText(e) {
				return
			}
		}
		named[r.columnOf(unparenthesized(column), src)] = values
	}
	switch e := unparenthesized(condition).(type) {
	case *ast.InExpr:
		if !e.Not && len(e.List) > 0 {
			add(e.X, slices.Clone(e.List)...)
		}
	case *ast.BinaryExpr:
		if e.Op == ast.OpAnd {
			r.findNamed(e.X, src, named)
			r.findNamed(e.Y, src, named)
		} else if e.Op == ast.OpEq {
			add(e.X, e.Y)
			add(e.Y, e.X)
		}
	}
}

// pathsIn returns none for a SELECT that looks at versions or faults, and so expects several shapes.
func (r *rewriter) pathsIn(q *ast.SelectQuery, src *source) (paths [][]string) {
	var optional [][]string
	expectsShapes := false
	ast.Walk(q, func(n ast.Node) bool {
		r.spend(stepsPerValue)
		column := r.columnOf(n, src)
		expectsShapes = expectsShapes || column == "schema" || column == "fault"
		optional = append(optional, r.optionalPaths(n, src)...)
		path := r.pathOf(n, src)
		if len(path) > 0 && len(paths) < dataReadsMax && !slices.ContainsFunc(paths, func(p []string) bool { return slices.Equal(p, path) }) {
			paths = append(paths, path)
		}
		return path == nil
	})
	return slices.DeleteFunc(paths, func(path []string) bool {
		return expectsShapes || slices.ContainsFunc(optional, func(p []string) bool { return slices.Equal(p, path[:min(len(p), len(path))]) })
	})
}

// optionalPaths returns the path that a node tests for NULL, or those among which a coalesce chooses.
func (r *rewriter) optionalPaths(n ast.Node, src *source) (paths [][]string) {
	var operands []ast.Expr
	least := 1
	switch e := n.(type) {
	case *ast.NullCheckExpr:
		operands = []ast.Expr{e.X}
	case *ast.IsExpr:
		if l, ok := unparenthesized(e.Y).(*ast.Literal); ok && l.Kind == ast.LitNull {
			operands = []ast.Expr{e.X}
		}
	case *ast.FuncCall:
		if name := fold(e.Name.Name); name == "coalesce" || name == "ifnull" {
			operands, least = e.Args, 2
		}
	}
	for _, e := range operands {
		ast.Walk(e, func(n ast.Node) bool {
			r.spend(stepsPerValue)
			path := r.pathOf(n, src)
			if len(path) > 0 {
				paths = append(paths, path)
			}
			return path == nil
		})
	}
	if len(paths) < least {
		return nil
	}
	return paths
}

var pathStep = regexp.MustCompile(`^(?:\.([^."\[\\]+)|\."([^"\\]+)"|\[(\d+)\])`)

// pathOf returns the names in the path that a node extracts from the data; nil if it does not, or if the
// path is not evident.
func (r *rewriter) pathOf(n ast.Node, src *source) (path []string) {
	var from, step ast.Expr
	if e, ok := n.(*ast.BinaryExpr); ok && (e.Op == ast.OpPtr || e.Op == ast.OpPtr2) {
		from, step = unparenthesized(e.X), e.Y
	} else if f, ok := n.(*ast.FuncCall); ok && fold(f.Name.Name) == "json_extract" && len(f.Args) == 2 {
		from, step = unparenthesized(f.Args[0]), f.Args[1]
	}
	l, isLiteral := unparenthesized(step).(*ast.Literal)
	if !isLiteral || l.Kind != ast.LitString && l.Kind != ast.LitInteger || strings.HasPrefix(l.Value, "[") {
		return nil
	}
	r.spend(stepsPerValue)
	if inner, ok := from.(*ast.BinaryExpr); ok && inner.Op == ast.OpPtr { // after ->> comes JSON that is inside a string
		path = r.pathOf(inner, src)
	}
	if path == nil && r.columnOf(from, src) != "data" {
		return nil
	}
	rest, isPath := strings.CutPrefix(l.Value, "$")
	if !isPath {
		path, rest = append(path, rest), ""
	}
	for m := pathStep.FindStringSubmatch(rest); m != nil && len(path) < dataReadsMax; m = pathStep.FindStringSubmatch(rest) {
		path, rest = append(path, m[1]+m[2]+m[3]), rest[len(m[0]):]
	}
	if rest != "" || len(path) > dataReadsMax {
		return nil
	}
	return path
}
