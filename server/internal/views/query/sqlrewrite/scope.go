package sqlrewrite

import (
	"github.com/sqlc-dev/meyer/ast"
)

// field is a column of a table or of a subquery.
type field struct {
	value
	name       string
	folded     string      // the name in lower case
	expr       ast.Expr    // of a result column; nil if it comes from a star
	source     *source     // of a column in FROM
	copies     *field      // the column in FROM that a result column merely repeats
	ambiguous  bool        // its subquery has another column of this name
	inStar     *starColumn // of a result column that comes from a star
	hidden     bool        // from any star
	computes   bool        // in its subquery, in a way that may fail
	merged     bool        // by USING into a column on its left, so only its table's name reaches it
	eitherSide bool        // it has the merged column's value where a RIGHT JOIN finds no row
	joined     []*field    // the columns of keys that USING compares with its keys
	kept       bool        // an expression may rely on its form
}

// relation is a table, or the result of a SELECT.
type relation struct {
	columns []field
	keys    [][]int // each is a set of columns that identifies a row; an empty set: there is one row

	isSortable bool // a column was converted for its ORDER BY

	counting *Counting // only of a table
	search   *Search   // the same
	isView   bool      // and no subquery of one
}

// source is a relation in a FROM.
type source struct {
	relation
	name  string // in lower case
	ref   *ast.TableRef
	scope *scope
}

// scope has the names that one SELECT or WITH introduces.
type scope struct {
	outer   *scope
	with    map[string]*commonTable
	sources []*source
	aliases []*field         // the result columns with AS, once all are known
	windows []*ast.WindowDef // of calls

	conditions []ast.Expr      // of WHERE and ON
	joins      []*ast.TableRef // that have the first conditions in their ON
	using      [][2]*field     // the columns that USING makes equal
	aggregates []*ast.FuncCall
}

// findColumn looks in one FROM. Names are in lower case, and table may be "".
func (r *rewriter) findColumn(sources []*source, table, name string) *field {
	r.spend(1 + len(sources))
	for _, src := range sources {
		if table != "" && table != src.name {
			continue
		}
		r.spend(len(src.columns))
		for i := range src.columns {
			if src.columns[i].folded == name {
				return &src.columns[i]
			}
		}
	}
	return nil
}

func (r *rewriter) findAlias(s *scope, name string) *field {
	r.spend(len(s.aliases))
	for _, f := range s.aliases {
		if f.folded == name {
			return f
		}
	}
	return nil
}

// fieldOf resolves a name in SQLite's order: columns, aliases, and then the same further out. It returns
// nil for any other expression.
func (r *rewriter) fieldOf(e ast.Expr, s *scope) (f *field) {
	var table, name string
	switch e := unparenthesized(e).(type) {
	case *ast.Ident:
		name = e.Name
	case *ast.QualifiedRef:
		table, name = namesIn(e)
	default:
		return nil
	}
	for ; s != nil && f == nil; s = s.outer {
		if f = r.findColumn(s.sources, fold(table), fold(name)); f == nil && table == "" {
			f = r.findAlias(s, fold(name))
		}
	}
	return f
}

// reference returns the value of a name.
func (r *rewriter) reference(e ast.Expr, s *scope, name string) value {
	if f := r.fieldOf(e, s); f != nil {
		r.resolved[e], f.kept = f, true
		if f.ambiguous {
			r.refuse(e, "give them different names with AS", "the subquery has several columns named %.64s", f.name)
		}
		if f.form == itemForm {
			r.jsonReads = append(r.jsonReads, e)
			return itemValue(f.selected())
		}
		return r.read(e, f.selected())
	}
	if name = fold(name); name == "true" || name == "false" {
		return value{kind: booleanKind, constant: true, content: isEmpty.when(name == "false")}
	}
	return value{}
}
