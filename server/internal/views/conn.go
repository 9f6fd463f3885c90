package views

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

// conn is a connection to SQLite. One goroutine at a time may use it.
type conn struct {
	*sqlite3.Conn
	prepared     map[statement]*sqlite3.Stmt
	residueNoted bool
}

// statement is SQL of this package, in which # is replaced by the prefix of a build's tables.
type statement struct{ build, sql string }

// tablePrefix begins the name of every table in the file. No view's name does.
const tablePrefix = "_firn_"

func (s statement) String() string { return strings.ReplaceAll(s.sql, "#", tablePrefix+s.build+"_") }

// connect opens a file; for "", a temporary one. The connection has its own, bounded memory.
func connect(path string, files *tempFiles, flags sqlite3.OpenFlag, memoryBytes int64) (*conn, error) {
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
	return &conn{Conn: c, prepared: map[statement]*sqlite3.Stmt{}}, nil
}

// close also works after SQLite has run out of memory. Nothing is lost if it fails: all that
// counts was committed.
func (c *conn) close() {
	if c != nil {
		_ = guarded(func() error { c.forget(); return nil })
		_ = guarded(c.Close)
	}
}

// forget closes the prepared statements.
func (c *conn) forget() {
	for _, stmt := range c.prepared {
		stmt.Close()
	}
	clear(c.prepared)
}

// exec runs a statement that returns nothing.
func (c *conn) exec(s statement, args ...any) error { return c.eachWhile(s, nil, args...) }

// each calls row for each row of a statement. row must not run the same statement.
func (c *conn) each(s statement, row func(*sqlite3.Stmt), args ...any) error {
	return c.eachWhile(s, func(stmt *sqlite3.Stmt) bool { row(stmt); return true }, args...)
}

// eachWhile is like each, and ends when row returns false.
func (c *conn) eachWhile(s statement, row func(*sqlite3.Stmt) bool, args ...any) (err error) {
	stmt := c.prepared[s]
	if stmt == nil {
		if stmt, _, err = c.PrepareFlags(s.String(), sqlite3.PREPARE_PERSISTENT); err != nil {
			return err
		}
		c.prepared[s] = stmt
	}
	if err := bindAll(stmt, args...); err != nil {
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

// take returns a statement that nobody else runs until it is given back.
func (c *conn) take(s statement) (stmt *sqlite3.Stmt, err error) {
	if stmt = c.prepared[s]; stmt == nil {
		stmt, _, err = c.PrepareFlags(s.String(), sqlite3.PREPARE_PERSISTENT)
	}
	delete(c.prepared, s)
	return stmt, err
}

func (c *conn) giveBack(s statement, stmt *sqlite3.Stmt) {
	_ = c.prepared[s].Close() // of another cursor; nil if there was none
	c.prepared[s] = stmt
}

func bindAll(stmt *sqlite3.Stmt, args ...any) error {
	for i, arg := range args {
		if err := bind(stmt, i+1, arg); err != nil {
			return err
		}
	}
	return nil
}

func bind(stmt *sqlite3.Stmt, i int, arg any) error {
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
	case sourceID:
		return stmt.BindInt64(i, int64(arg))
	case firn.Position:
		return stmt.BindInt64(i, int64(arg))
	}
	plain, err := firn.SQLValue(arg)
	if err != nil {
		return err
	}
	return bind(stmt, i, plain)
}

// plainValue returns a value of a row as SQLite has it.
func plainValue(stmt *sqlite3.Stmt, i int) any {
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

var (
	errMemory   = errors.New("out of memory in SQLite")
	errPanicked = errors.New("a fault in SQLite")
)

// guarded turns a panic of the library into an error; that is how it reports the end of its
// memory. The connection can then only be closed.
func guarded(use func() error) (err error) {
	defer func() {
		switch r := recover(); {
		case r == nil:
		case strings.Contains(fmt.Sprint(r), "out of memory"):
			err = errMemory
		default:
			err = fmt.Errorf("%w: %v", errPanicked, r)
		}
	}()
	return use()
}

// errStale says that the file cannot be used, although SQLite can read it.
var errStale = errors.New("the file does not belong to this store")

// needsNewFile reports whether an error will come again as long as the file is there.
func needsNewFile(err error) bool {
	for _, cause := range []error{errStale, past.ErrCorrupt, sqlite3.CORRUPT, sqlite3.NOTADB, sqlite3.IOERR_DATA, sqlite3.IOERR_SHORT_READ} {
		if errors.Is(err, cause) {
			return true
		}
	}
	return false
}
