package query

import (
	"errors"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// registerVirtual makes the virtual tables of a build that a statement may need known to the
// connection. No user's statement may be in progress.
func (r *reader) registerVirtual(t *table) error {
	of := buildTable{r, t.ID}
	err := register(r, t.PastTable, pastVTab{of}, "CREATE TABLE x(key TEXT, until INTEGER, since INTEGER, partial BOOLEAN, "+t.DeclaredColumns()+")")
	if err == nil && t.source() != schema.AllRows {
		err = register(r, t.TablesPrefix+"permitted", permittedVTab{of}, "CREATE TABLE x(key TEXT PRIMARY KEY, since INTEGER, partial BOOLEAN, "+t.DeclaredColumns()+") WITHOUT ROWID")
	}
	if err == nil && t.Search != nil {
		err = register(r, t.TablesPrefix+"search", searchVTab{of}, searchDeclaration)
	}
	return err
}

func register[T sqlite3.VTab](r *reader, name string, vtab T, declaration string) error {
	if slices.Contains(r.virtual, name) {
		return nil
	}
	err := r.CreateModule(name, nil, func(db *sqlite3.Conn, _, _, _ string, _ ...string) (T, error) {
		return vtab, db.DeclareVTab(declaration)
	})
	if err != nil {
		return err
	}
	r.virtual = append(r.virtual, name)
	return r.Exec("PRAGMA table_info(" + name + ")") // it declares itself, which it may not in a user's statement
}

// declarationOf returns the CREATE TABLE of a table that needs no definition.
func declarationOf(columns []firn.Column, hidden ...string) string {
	var declared []string
	for _, c := range columns {
		declared = append(declared, schema.Quoted(c.Name)+" "+definition.Column{Type: c.Type}.Declared())
	}
	return "CREATE TABLE x(" + strings.Join(append(declared, hidden...), ", ") + ")"
}

// failScan keeps an error of this package for the answer, since SQLite passes on only its text. Errors of
// SQLite pass through it. err may be nil.
func (r *run) failScan(err error) error {
	if err != nil && !errors.As(err, new(sqlite3.ErrorCode)) {
		r.fail(err)
	}
	return err
}

// buildTable is what the virtual tables of a build have in common.
type buildTable struct {
	reader *reader
	build  string
}

// view returns the build as the statement in progress sees it; nil if there is none.
func (t buildTable) view() *table {
	if t.reader.run == nil {
		return nil
	}
	for _, view := range t.reader.run.tables {
		if view.ID == t.build {
			return view
		}
	}
	return nil
}

// rangeCursor runs a statement of this package for some ranges, inside a user's statement.
type rangeCursor struct {
	reader *reader
	run    *run
	table  *table

	sql       schema.Statement
	stmt      *sqlite3.Stmt // taken from the connection, since several cursors may have the same
	ranges    keyRanges     // that are left
	backwards bool
	hasRow    bool
}

func (t buildTable) newRangeCursor() (rangeCursor, error) {
	view := t.view()
	if view == nil {
		return rangeCursor{}, sqlite3.MISUSE
	}
	return rangeCursor{reader: t.reader, run: t.reader.run, table: view}, nil
}

// start puts the cursor before the first row. The statement gets the bounds of each range as ?1 and ?2,
// and the values after them.
func (c *rangeCursor) start(sql string, ranges keyRanges, backwards bool, values ...any) (err error) {
	if c.stmt != nil && c.sql.SQL != sql {
		c.release()
	}
	if c.stmt == nil {
		c.sql = c.table.Statement(sql)
		if c.stmt, err = c.reader.Take(c.sql); err != nil {
			return err
		}
	}
	c.ranges, c.backwards, c.hasRow = ranges, backwards, false
	err = c.stmt.Reset()
	for i := 0; i < len(values) && err == nil; i++ {
		err = schema.Bind(c.stmt, 3+i, values[i])
	}
	return err
}

// step moves to the next row.
func (c *rangeCursor) step() error {
	for c.hasRow = c.hasRow && c.stmt.Step(); !c.hasRow; c.hasRow = c.stmt.Step() {
		if err := c.stmt.Err(); err != nil || len(c.ranges) == 0 {
			return err
		}
		var next keyRange
		next, c.ranges = c.ranges.pop(c.backwards)
		if err := c.stmt.Reset(); err != nil {
			return err
		}
		if err := schema.BindAll(c.stmt, next.from, next.to); err != nil {
			return err
		}
	}
	return nil
}

func (c *rangeCursor) EOF() bool { return !c.hasRow }

func (c *rangeCursor) release() {
	_ = c.stmt.Reset() // which only repeats the last step's error
	c.reader.GiveBack(c.sql, c.stmt)
	c.stmt = nil
}

// Close is also called when the connection is discarded, and must then run no code of SQLite.
func (c *rangeCursor) Close() error {
	if c.stmt != nil && !c.reader.discarded {
		c.release()
	}
	return nil
}
