package pgsink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// types has PostgreSQL's type for each of a view's, as format_type writes it.
var types = map[firn.ColumnType]string{
	firn.TextColumn: "text", firn.IntegerColumn: "bigint", firn.RealColumn: "double precision", firn.DecimalColumn: "numeric",
	firn.BooleanColumn: "boolean", firn.TimeColumn: "timestamp with time zone", firn.JSONColumn: "jsonb",
}

var systemColumns = []string{"tableoid", "xmin", "cmin", "xmax", "cmax", "ctid"}

// column is a column in PostgreSQL.
type column struct{ name, typ string }

// columns are those of a feed. The first is _key.
type columns []column

func columnsOf(feed []firn.Column) (all columns, _ error) {
	for _, c := range feed {
		switch {
		case len(c.Name) > nameBytesMax || slices.Contains(systemColumns, c.Name):
			return nil, firn.Errorf(firn.ErrInvalid, "%q is not a valid column name in PostgreSQL: it must be at most %d bytes, and not one of %s; rename it in the view",
				c.Name, nameBytesMax, strings.Join(systemColumns, ", "))
		case types[c.Type] == "":
			return nil, firn.Errorf(firn.ErrUnsupported, "the column %q has the type %q, which this firn binary does not support; use the same release as the nodes", c.Name, c.Type)
		}
		all = append(all, column{c.Name, types[c.Type]})
	}
	return all, nil
}

// checkEncoding refuses JSON for a database in SQL_ASCII. That stores text as it comes, but its
// jsonb cannot read an escape such as \u00eb.
func (all columns) checkEncoding(encoding string) error {
	for _, c := range all {
		if c.typ == types[firn.JSONColumn] && encoding != "UTF8" {
			return firn.Errorf(firn.ErrInvalid, "the database has the encoding %s, in which the column %q cannot hold all JSON; use one that was created with ENCODING 'UTF8'", encoding, c.name)
		}
	}
	return nil
}

// list joins a format for each column. Its arguments are the quoted name, the type, and the
// column's number from 1.
func (all columns) list(format string) string {
	each := make([]string, len(all))
	for i, c := range all {
		each[i] = fmt.Sprintf(format, quoted(c.name), c.typ, i+1)
	}
	return strings.Join(each, ", ")
}

func (all columns) find(name string) *column {
	if i := slices.IndexFunc(all, func(c column) bool { return c.name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}
