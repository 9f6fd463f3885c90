package schema

import (
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
)

// Layout says how one build is stored: the names of its tables, and the SELECTs under which users see
// them. It is immutable.
type Layout struct {
	*definition.Plan
	Version   uint64        // of the definition
	DefinedAt firn.Position // as of which the definitions were read

	// These follow from the plan's id. They are computed once, because every query needs them.
	TablesPrefix         string
	RowsTable, PastTable string
	SelectsNow           [CheckedRows + 1]map[string]string
}

// NewLayout returns the layout for one version of a view.
func NewLayout(p *definition.Plan, version uint64, definedAt firn.Position) *Layout {
	l := &Layout{Plan: p, Version: version, DefinedAt: definedAt}
	l.TablesPrefix = l.Statement("#").String()
	l.RowsTable, l.PastTable = l.Statement("#rows").String(), l.Statement("#past").String()
	for source := range CheckedRows + 1 {
		l.SelectsNow[source] = l.Selects(Present, InPlace, source)
	}
	return l
}

// Statement returns SQL in which # stands for the prefix of the build's tables.
func (l *Layout) Statement(sql string) Statement { return Statement{l.ID, sql} }

// EachColumn joins what format makes of the view's columns.
func (l *Layout) EachColumn(format func(stored string, c definition.Column) string) string {
	all := make([]string, len(l.Columns))
	for i, c := range l.Columns {
		all[i] = format(definition.StoredName(i), c)
	}
	return strings.Join(all, ", ")
}

// DeclaredColumns returns the view's columns as CREATE TABLE lists them.
func (l *Layout) DeclaredColumns() string {
	return l.EachColumn(func(stored string, c definition.Column) string { return stored + " " + c.Declared() })
}

// ShownColumns returns the view's own columns as the API has them.
func (l *Layout) ShownColumns() (all []firn.Column) {
	for _, c := range l.Columns {
		all = append(all, firn.Column{Name: c.Name, Type: c.Type})
	}
	return all
}
