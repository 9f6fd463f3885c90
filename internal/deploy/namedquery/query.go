// Package namedquery reads the queries in the .sql files of a directory of definitions:
//
//	-- name: orders_of_buyer
//	-- The newest come first.
//	-- params: buyer text, since time?
//	-- not null: id
//	SELECT _key AS id, total FROM orders WHERE buyer = :buyer AND (:since IS NULL OR placed >= :since);
package namedquery

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// Query is a statement with its name and the types of its parameters.
type Query struct {
	Name    string
	Place   string // the file and the line of its name
	Comment string
	SQL     string
	Params  []Value
	Columns []Value // see [Query.SetColumns]

	notNull     []string
	linesBefore int // in its file, before the statement
}

// Value is a parameter or a column.
type Value struct {
	Name     string
	Type     firn.ColumnType // "": unknown
	IsList   bool
	Nullable bool
}

// samples has a value for each type that a parameter may have.
var samples = map[firn.ColumnType]any{
	firn.TextColumn: nil, firn.IntegerColumn: 1, firn.DecimalColumn: json.Number("1.0"),
	firn.BooleanColumn: true, firn.TimeColumn: time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC),
}

// Rows returns the query for all rows of a view.
func Rows(view, place string) *Query {
	return &Query{Name: view, Place: place, SQL: `SELECT * FROM "` + view + `"`, notNull: []string{"_key", "_position", "_partial"}}
}

// Sample returns the statement with an argument for each parameter, which is text for those of that type.
// An error in it has the line that it has in the file.
func (q *Query) Sample(text any) firn.SQLQuery {
	args := map[string]any{}
	for _, p := range q.Params {
		switch {
		case p.IsList:
			args[p.Name] = json.RawMessage("[]")
		case p.Type == firn.TextColumn:
			args[p.Name] = text
		default:
			args[p.Name] = samples[p.Type]
		}
	}
	return firn.SQLQuery{SQL: strings.Repeat("\n", q.linesBefore) + q.SQL, Named: args}
}

// SetColumns takes the columns that a store has found. Each may be NULL, unless the file says otherwise.
func (q *Query) SetColumns(columns []Value) error {
	var names []string
	for i, c := range columns {
		if slices.Contains(names, c.Name) {
			return firn.Errorf(firn.ErrInvalid, "two columns are named %q; rename one with AS", c.Name)
		}
		names, columns[i].Nullable = append(names, c.Name), !slices.Contains(q.notNull, c.Name)
	}
	for _, name := range q.notNull {
		if !slices.Contains(names, name) {
			return firn.Errorf(firn.ErrInvalid, "not null names %q, which is no column of the result; %s", name, advice(name, names))
		}
	}
	q.Columns = columns
	return nil
}

func advice(name string, names []string) string {
	if near := spelling.Nearest(name, names); near != "" {
		return fmt.Sprintf("did you mean %s?", near)
	}
	return "use one of " + strings.Join(names, ", ")
}
