package sqlrewrite

import (
	"fmt"
	"slices"

	"github.com/sqlc-dev/meyer/ast"
)

// Search is an index of the words in some columns of a [Table].
type Search struct {
	Columns []string

	// Table is a table-valued function. For some words it has the _key of each row whose Columns
	// together match them.
	Table string
}

// addSearches lets the calls of matches in a condition of WHERE or ON use an index:
//
//	matches(name, ?)    (matches(name, ?) AND "people"._key IN (SELECT key FROM search(?1)))
//
// That can turn NULL into false, so it stops at anything but AND and OR. SQLite would expect 25 rows
// from the subquery, and for so few it scans a joined table once for each. likelihood makes it expect 500.
func (r *rewriter) addSearches(condition ast.Expr, s *scope) {
	r.enter()
	defer r.leave()
	switch e := unparenthesized(condition).(type) {
	case *ast.BinaryExpr:
		if e.Op == ast.OpAnd || e.Op == ast.OpOr {
			r.addSearches(e.X, s)
			r.addSearches(e.Y, s)
		}
	case *ast.FuncCall:
		if last := len(e.Args) - 1; fold(e.Name.Name) == "matches" && last > 0 && isFixedText(e.Args[last]) {
			if src := r.searchedSource(e.Args[:last], s); src != nil {
				words, _ := r.repeated(e.Args[last])
				r.wrap(e, wrapper{"(", fmt.Sprintf(" AND likelihood(%s._key IN (SELECT key FROM %s(%s)), 0.0005))", quoted(src.name), src.search.Table, words)})
			}
		}
	}
}

func isFixedText(e ast.Expr) bool {
	switch e := unparenthesized(e).(type) {
	case *ast.Literal:
		return e.Kind == ast.LitString
	case *ast.BindParam:
		return true
	}
	return false
}

// searchedSource returns the table of a scope whose index has all of some texts, or nil.
func (r *rewriter) searchedSource(texts []ast.Expr, s *scope) (src *source) {
	for _, e := range texts {
		f := r.resolved[unparenthesized(e)]
		if f == nil || f.source == nil || src != nil && f.source != src {
			return nil
		}
		if src = f.source; src.search == nil || !slices.Contains(src.search.Columns, f.name) {
			return nil
		}
	}
	r.spend(len(s.sources))
	for _, other := range s.sources {
		// After an outer join with USING, a bare name may mean the column of either side.
		isRight := other.ref.Join != nil && other.ref.Join.Type&ast.JoinRight != 0
		if isRight || other != src && other.name == src.name {
			return nil
		}
	}
	if src.scope != s {
		return nil
	}
	return src
}
