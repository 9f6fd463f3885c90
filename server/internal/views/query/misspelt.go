package query

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/server/internal/views/definition"
)

// misspeltColumnError is SQLite's error for an unknown column, with the column that was probably meant.
type misspeltColumnError struct {
	error
	meant string
}

func (e *misspeltColumnError) Unwrap() error { return e.error }

// columnLike returns the nearest column of the tables that the statement mentions, or "".
func (r *run) columnLike(name string) string {
	tables := r.builtInTables()
	for _, t := range r.tables {
		tables = append(tables, t.Name, t.Name+definition.HistorySuffix)
	}
	statement := strings.ToLower(r.SQL)
	var columns []string
	for _, table := range tables {
		if d := r.describeTable(table); d != nil && strings.Contains(statement, table) {
			for _, c := range d.Columns {
				columns = append(columns, c.Name)
			}
		}
	}
	name = name[strings.LastIndexByte(name, '.')+1:]
	if slices.ContainsFunc(columns, func(column string) bool { return strings.EqualFold(column, name) }) {
		return "" // the table is wrong, and not the spelling
	}
	return spelling.Nearest(name, columns)
}
