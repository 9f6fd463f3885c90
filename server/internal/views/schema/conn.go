package schema

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// DB is a connection to SQLite. One goroutine at a time may use it.
type DB struct {
	*sqlite3.Conn
	prepared map[Statement]*sqlite3.Stmt
}

// Statement is Firn's own SQL, in which # is replaced by the prefix of a build's tables.
type Statement struct{ Build, SQL string }

// TablePrefix begins the name of every table in the file. No view's name does.
const TablePrefix = "_firn_"

// String returns the SQL with the real names of the tables.
func (s Statement) String() string { return strings.ReplaceAll(s.SQL, "#", TablePrefix+s.Build+"_") }

// Connect opens a file; for "", a temporary one. The connection has its own, bounded memory.
func (f *Files) Connect(path string, flags sqlite3.OpenFlag, memoryBytes int64) (*DB, error) {
	files := f.temp
	if flags != sqlite3.OPEN_READONLY {
		files = files.writing
	}
	name := url.URL{Scheme: "file", OmitHost: true, Path: filepath.ToSlash(path), RawQuery: "vfs=" + files.name}
	if flags == sqlite3.OPEN_READONLY && path != "" {
		name.RawQuery += "&mode=ro"
	}
	c, err := sqlite3.OpenContext(sqlite3.WithMaxMemory(context.Background(), memoryBytes), name.String())
	if err != nil {
		return nil, err
	}
	if err := c.CreateCollation(sqlfunc.Instant, sqlfunc.CompareInstants); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return &DB{Conn: c, prepared: map[Statement]*sqlite3.Stmt{}}, nil
}

// Close also works after SQLite has run out of memory. Nothing is lost if it fails: all that
// counts was committed.
func (c *DB) Close() {
	if c != nil {
		_ = Guarded(func() error { c.CloseStatements(); return nil })
		_ = Guarded(c.Conn.Close)
	}
}

// CloseStatements closes the prepared statements.
func (c *DB) CloseStatements() {
	for _, stmt := range c.prepared {
		stmt.Close()
	}
	clear(c.prepared)
}

// Run runs a statement that returns nothing.
func (c *DB) Run(s Statement, args ...any) error { return c.EachWhile(s, nil, args...) }

// Each calls row for each row of a statement. row must not run the same statement.
func (c *DB) Each(s Statement, row func(*sqlite3.Stmt), args ...any) error {
	return c.EachWhile(s, func(stmt *sqlite3.Stmt) bool { row(stmt); return true }, args...)
}

// EachWhile is like Each, and ends when row returns false.
func (c *DB) EachWhile(s Statement, row func(*sqlite3.Stmt) bool, args ...any) (err error) {
	stmt := c.prepared[s]
	if stmt == nil {
		if stmt, _, err = c.PrepareFlags(s.String(), sqlite3.PREPARE_PERSISTENT); err != nil {
			return err
		}
		c.prepared[s] = stmt
	}
	if err := BindAll(stmt, args...); err != nil {
		return err
	}
	if row == nil {
		return stmt.Exec()
	}
	for stmt.Step() {
		if !row(stmt) {
			break
		}
	}
	err = stmt.Err()
	return errors.Join(err, stmt.Reset())
}

// Take returns a statement that nobody else runs until it is given back.
func (c *DB) Take(s Statement) (stmt *sqlite3.Stmt, err error) {
	if stmt = c.prepared[s]; stmt == nil {
		stmt, _, err = c.PrepareFlags(s.String(), sqlite3.PREPARE_PERSISTENT)
	}
	delete(c.prepared, s)
	return stmt, err
}

// GiveBack returns a statement from [DB.Take] to the cache.
func (c *DB) GiveBack(s Statement, stmt *sqlite3.Stmt) {
	_ = c.prepared[s].Close() // of another cursor; nil if there was none
	c.prepared[s] = stmt
}

// QuickCheck reads every page in use, and describes the first fault; "" if there is none.
func (c *DB) QuickCheck() (fault string, err error) {
	err = c.Each(Statement{SQL: "PRAGMA quick_check(1)"}, func(stmt *sqlite3.Stmt) {
		if text := stmt.ColumnText(0); text != "ok" {
			fault = text
		}
	})
	return fault, err
}

// BindAll sets the first parameters of a statement.
func BindAll(stmt *sqlite3.Stmt, args ...any) error {
	for i, arg := range args {
		if err := Bind(stmt, i+1, arg); err != nil {
			return err
		}
	}
	return nil
}

// Bind sets parameter i, counted from 1.
func Bind(stmt *sqlite3.Stmt, i int, arg any) error {
	switch arg := arg.(type) {
	case nil:
		return stmt.BindNull(i)
	case string:
		return stmt.BindText(i, arg)
	case int64:
		return stmt.BindInt64(i, arg)
	case float64:
		return stmt.BindFloat(i, arg)
	case []byte:
		return stmt.BindBlob(i, arg)
	case SourceID:
		return stmt.BindInt64(i, int64(arg))
	case firn.Position:
		return stmt.BindInt64(i, int64(arg))
	}
	plain, err := firn.SQLValue(arg)
	if err != nil {
		return err
	}
	return Bind(stmt, i, plain)
}

// PlainValue returns a value of a row as SQLite has it.
func PlainValue(stmt *sqlite3.Stmt, i int) any {
	switch stmt.ColumnType(i) {
	case sqlite3.INTEGER:
		return stmt.ColumnInt64(i)
	case sqlite3.FLOAT:
		return stmt.ColumnFloat(i)
	case sqlite3.TEXT:
		return stmt.ColumnText(i)
	case sqlite3.BLOB:
		return stmt.ColumnBlob(i, []byte{})
	}
	return nil
}

// The errors of [Guarded].
var (
	ErrMemory   = errors.New("out of memory in SQLite")
	ErrPanicked = errors.New("internal error in SQLite")
)

// Guarded turns a panic of the library into an error; that is how it reports the end of its
// memory. The connection can then only be closed.
func Guarded(use func() error) (err error) {
	defer func() {
		switch r := recover(); {
		case r == nil:
		case strings.Contains(fmt.Sprint(r), "out of memory"):
			err = ErrMemory
		default:
			err = fmt.Errorf("%w: %v", ErrPanicked, r)
		}
	}()
	return use()
}

// ErrStale says that the file cannot be used, although SQLite can read it.
var ErrStale = errors.New("the file cannot be used")

// NeedsNewFile reports whether an error will come again as long as the file is there.
func NeedsNewFile(err error) bool {
	for _, cause := range []error{ErrStale, past.ErrCorrupt, sqlite3.CORRUPT, sqlite3.NOTADB, sqlite3.IOERR_DATA, sqlite3.IOERR_SHORT_READ} {
		if errors.Is(err, cause) {
			return true
		}
	}
	return false
}

// Bool returns a boolean as SQLite stores it.
func Bool(truth bool) int64 {
	if truth {
		return 1
	}
	return 0
}
