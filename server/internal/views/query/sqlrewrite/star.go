package sqlrewrite

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// star is a * among the result columns. It is replaced by a list if one of its columns is converted.
type star struct {
	*ast.Star
	columns []*starColumn
}

type starColumn struct {
	*field     // in FROM
	conversion wrapper
}

func (r *rewriter) appendStar(columns []field, node *ast.Star, s *scope) []field {
	r.spend(len(s.sources))
	all := &star{Star: node}
	for _, src := range s.sources {
		if node.Table != nil && fold(node.Table.Name) != src.name {
			continue
		}
		r.spend(stepsPerValue * len(src.columns))
		columns = slices.Grow(columns, len(src.columns))
		for i, c := range src.columns {
			if repeated := c.merged && node.Table == nil; c.hidden || repeated {
				continue
			}
			f := field{value: c.value, name: c.name, folded: c.folded, copies: &src.columns[i], inStar: &starColumn{field: &src.columns[i]}}
			if c.form == itemForm {
				f.value = itemValue(c.value)
			}
			columns, all.columns = append(columns, f), append(all.columns, f.inStar)
		}
	}
	r.stars = append(r.stars, all)
	return columns
}

// convertColumn converts a result column.
func (r *rewriter) convertColumn(c *field, w wrapper) {
	r.hidesTypes = r.hidesTypes || c.isColumn()
	if c.inStar != nil {
		c.inStar.conversion = w.around(c.inStar.conversion)
	} else {
		r.wrap(c.expr, w)
	}
}

// isColumn reports whether a result column may repeat one that has a declared type.
func (c *field) isColumn() bool {
	_, isSubquery := bare(c.expr).(*ast.SubqueryExpr)
	return c.copies != nil || isSubquery
}

// listStars replaces the stars that have a converted column.
func (r *rewriter) listStars() {
	for _, all := range r.stars {
		if !slices.ContainsFunc(all.columns, func(c *starColumn) bool { return c.conversion != wrapper{} || c.form == itemForm }) {
			continue
		}
		list := make([]string, len(all.columns))
		for i, c := range all.columns {
			r.spend(stepsPerValue*(1+len(c.name)) + len(c.source.columns))
			if c.form == itemForm {
				c.conversion = c.conversion.around(r.itemReader(c.field))
			}
			name := quoted(uniqueName(c.field))
			list[i] = c.conversion.before + r.qualifier(c.field) + name + c.conversion.after + " AS " + name
		}
		r.replace(spanOf(all.Star), strings.Join(list, ", "))
	}
}

// uniqueName returns the name that SQLite gives a column of a subquery.
func uniqueName(c *field) string {
	earlier, i := 0, 0
	for ; &c.source.columns[i] != c; i++ {
		if c.source.columns[i].folded == c.folded {
			earlier++
		}
	}
	switch {
	case c.folded == "true" || c.folded == "false":
		return fmt.Sprint("column", i+1)
	case earlier > 0:
		return fmt.Sprintf("%s:%d", c.name, earlier)
	}
	return c.name
}

// qualifier returns what tells a column from those of other tables. It gives a subquery a name if it has none.
func (r *rewriter) qualifier(c *field) string {
	src := c.source
	if c.eitherSide {
		return ""
	}
	if src.name == "" {
		src.name = fmt.Sprint("subquery at ", src.ref.Pos())
		end := r.tokensFrom(src.ref.Select.End())[0]
		r.replace(ast.Span{Start: end.Pos, Stop: end.End}, ") AS "+quoted(src.name))
	}
	return quoted(src.name) + "."
}

// withValues undoes the conversion of the columns by which a subquery is sorted. The OFFSET keeps
// SQLite from moving that into the outer statement, where a join could not index the column.
func (r *rewriter) withValues(stmt *ast.SelectStmt, rows relation) relation {
	if !rows.isSortable {
		return rows
	}
	r.spend(stepsPerValue * len(rows.columns))
	rows.columns = slices.Clone(rows.columns)
	results := make([]wrapper, len(rows.columns))
	for i, c := range rows.columns {
		if results[i].after = " AS " + quoted(c.name); c.form == mixedForm {
			results[i], rows.columns[i].form = results[i].around(call(sqlfunc.Value)), longForm
		}
	}
	r.selectFrom(stmt, results)
	r.wrap(stmt, wrapper{after: " LIMIT -1 OFFSET 0"})
	return rows
}
