package query

import (
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// authorize is asked by SQLite about each thing that a statement does, while it is prepared.
func (r *reader) authorize(action sqlite3.AuthorizerActionCode, table, column, _, within string) sqlite3.AuthorizerReturnCode {
	if r.run == nil {
		return sqlite3.AUTH_OK
	}
	var refusal error
	switch action {
	case sqlite3.AUTH_SELECT, sqlite3.AUTH_RECURSIVE:
	case sqlite3.AUTH_READ:
		refusal = r.run.authorizeRead(strings.ToLower(table), column, within)
	case sqlite3.AUTH_FUNCTION:
		refusal = r.run.authorizeFunction(strings.ToLower(column))
	default:
		refusal = errOnlySelect()
	}
	if refusal == nil {
		return sqlite3.AUTH_OK
	}
	r.run.fail(refusal)
	return sqlite3.AUTH_DENY
}

func errOnlySelect() error {
	return firn.Errorf(firn.ErrInvalid, "only SELECT is allowed; rows change by appending events, and firn view list shows the tables")
}

// authorizeRead judges the use of a column, or for "" of a table without any. within is the SQL
// view that reads it, if there is one.
func (r *run) authorizeRead(table, column, within string) error {
	for _, t := range r.tables {
		if table == t.Name || table == t.Name+definition.HistorySuffix {
			if i := t.ColumnIndex(column); i >= 0 && t.Columns[i].Type == firn.DecimalColumn {
				r.decimals, r.places = true, max(r.places, t.Columns[i].Places)
			}
			return nil
		}
		if t.source() != schema.AllRows && table == t.RowsTable && within != "" { // a view for another caller; it was to be replaced
			return errMayNotRead(t.Name)
		}
		if strings.HasPrefix(table, t.TablesPrefix) { // only its SQL views and virtual tables can name these
			t.used = true
			return nil
		}
	}
	if r.listOf(table) != nil {
		return nil
	}
	mayBeOwn := column == "" && !definition.IsSQLiteName(table) && !strings.HasPrefix(table, schema.TablePrefix) // a table of WITH
	if mayBeOwn || table == definition.EventsTable || slices.Contains(definition.TableFunctions, table) {
		return nil
	}
	return r.errNoTable(table)
}

func errMayNotRead(view string) error {
	return firn.Errorf(firn.ErrForbidden, "you may not query the view %s: that needs permission to read all streams that it follows, or with row_security those of one row or tenant; ask an admin for that permission, or for a view with row_security", view)
}

func (r *run) authorizeFunction(name string) error {
	r.clock = r.clock || sqlfunc.ReadsClock(name)
	if name == "match" {
		return firn.Errorf(firn.ErrInvalid, "the function match is not allowed in queries; to search, write matches(text, words)")
	}
	if !sqlfunc.Allowed(name) {
		return firn.Errorf(firn.ErrInvalid, "the function %.64s is not allowed in queries; firn docs reference/sql lists those that are%s", name, spellingAdvice(name+"("))
	}
	return nil
}
