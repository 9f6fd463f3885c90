package query

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

var (
	// otherStatement matches the beginning of a statement that is no SELECT. The authorizer would
	// refuse it too, but often after SQLite has found a fault that matters less.
	otherStatement = regexp.MustCompile(`(?i)^(\s|;|--.*\n|/\*([^*]|\*+[^*/])*\*+/)*` +
		`(alter|analyze|attach|begin|commit|create|delete|detach|drop|end|insert|pragma|reindex|release|replace|rollback|savepoint|update|vacuum)\b`)

	// storedTable matches the name of a table in the file. The authorizer cannot protect these:
	// SQLite does not ask it about the columns of USING and NATURAL JOIN. Even a string can name
	// a table, so the whole text counts.
	storedTable = regexp.MustCompile(`(?i)\b(` + schema.TablePrefix + `|sqlite_(schema|master|temp_|stat\d|sequence))\w*`)
)

// checkText refuses what SQLite must not see.
func checkText(sql string) error {
	if strings.ContainsRune(sql, 0) {
		return firn.Errorf(firn.ErrInvalid, "the statement has a NUL character; save it as UTF-8, and pass such values as arguments")
	}
	if !strings.HasPrefix(sql, "SELECT") && otherStatement.MatchString(sql) {
		return errOnlySelect()
	}
	if lower := strings.ToLower(sql); !strings.Contains(lower, schema.TablePrefix) && !strings.Contains(lower, "sqlite_") {
		return nil // much faster than the search below
	}
	if at := storedTable.FindStringIndex(sql); at != nil {
		return firn.Errorf(firn.ErrInvalid, "the name %.64q %s is reserved for internal tables; firn view list shows those that you can query, and such a value can be passed as an argument",
			sql[at[0]:at[1]], placeIn(sql, sql[at[0]:]))
	}
	return nil
}

// findTables notes the views whose names occur anywhere in the statement's text. Which of them
// it uses is for SQLite to say. A view that the caller may not read stays unknown to SQLite, whose
// errors would tell its columns.
func (r *run) findTables(reader *reader) error {
	text := strings.ToLower(r.SQL)
	for i := range r.catalog.Views {
		if p := r.catalog.Views[i].Shown(); p != nil && strings.Contains(text, p.Name) {
			t, err := reader.tableFor(p, r.who)
			if err != nil {
				return err
			}
			if t != nil {
				r.tables = append(r.tables, t)
			}
		}
	}
	return nil
}

// tableFor returns a build as a caller sees it in the reader's snapshot; nil if it may read none of it.
func (r *reader) tableFor(p *schema.Layout, who Caller) (*table, error) {
	part, ok := permits(p.Definition, who)
	if !ok {
		return nil, nil
	}
	progress, err := r.progress(p.ID)
	return &table{Layout: p, Progress: progress, permitted: part}, err
}

// prepare returns the statement as of r.at. The caller must pass it to finish, also with an error.
func (r *run) prepare(reader *reader) (*sqlite3.Stmt, error) {
	if general := withKeyAsArgument(r.SQLQuery); general != nil {
		before := *r
		r.SQLQuery = general
		stmt, err := r.prepareCached(reader)
		if err == nil && r.rewritten.Reusable {
			return stmt, nil
		}
		r.finish(stmt) // errors must quote the user's text
		*r = before
	}
	return r.prepareCached(reader)
}

// prepareAnew defines the tables as of r.at, and compiles the statement.
func (r *run) prepareAnew(reader *reader) (*sqlite3.Stmt, error) {
	reader.run = nil
	if err := r.defineTables(reader); err != nil {
		return nil, err
	}
	reader.run = r
	reader.resetDepth()
	return r.compileRewritten(reader)
}

// compile may return a statement together with an error.
func (r *run) compile(reader *reader, sql string) (*sqlite3.Stmt, error) {
	stmt, tail, err := reader.Prepare(sql)
	switch {
	case err != nil:
		return nil, r.prepareError(err)
	case stmt == nil:
		return nil, firn.Errorf(firn.ErrInvalid, "the query is empty; send one SELECT, such as SELECT * FROM events LIMIT 10")
	case !stmt.ReadOnly() || stmt.ColumnCount() == 0:
		return stmt, errOnlySelect()
	case tail == "":
		return stmt, nil
	}
	return stmt, r.checkTail(reader.Conn, tail)
}

// checkTail refuses a statement in the text that follows the first one.
func (r *run) checkTail(conn *sqlite3.Conn, tail string) error {
	next, _, err := conn.Prepare(tail)
	if next == nil && (err == nil || errors.Is(err, sqlite3.INTERRUPT)) {
		return err
	}
	_ = next.Close() // it never ran
	r.failure = nil
	return firn.Errorf(firn.ErrInvalid, "a query must be a single statement, but a second one begins %s; send them separately", placeIn(r.SQL, strings.TrimLeft(tail, " \t\r\n")))
}

// defineTables also removes the views that earlier queries have left, if the statement could name them.
func (r *run) defineTables(reader *reader) error {
	wanted := map[string]string{}
	for _, t := range r.tables {
		if err := reader.registerVirtual(t); err != nil {
			return err
		}
		switch source := t.source(); {
		case !t.Serving:
			maps.Copy(wanted, t.Selects(schema.Present, schema.NoTables, source))
		case slices.Contains(r.copied, t.ID):
			maps.Copy(wanted, t.Selects(r.at, schema.Copied, source))
		case r.at < t.Position:
			maps.Copy(wanted, t.Selects(r.at, schema.InPlace, source))
		default:
			maps.Copy(wanted, t.SelectsNow[source])
		}
	}
	text := strings.ToLower(r.SQL)
	// A query of the past defines its tables again, which takes longer than a small answer.
	maps.DeleteFunc(wanted, func(name, _ string) bool { return !strings.Contains(text, name) })
	for name := range reader.defined {
		if wanted[name] == "" && strings.Contains(text, name) {
			wanted[name] = ""
		}
	}
	for name, selects := range wanted {
		if err := reader.define(name, selects); err != nil {
			return err
		}
	}
	return nil
}
