package query

import (
	"slices"

	"github.com/ncruces/go-sqlite3"
)

// The limits of one connection's cache.
const (
	cachedStatementsMax     = 64
	cachedStatementBytesMax = 64 << 10 // each, compiled
	cachedActionsMax        = 512      // each
)

// statementCache has a connection's compiled statements about the present. It is emptied when a
// temporary view changes, so the names in a statement mean what they meant when it was compiled.
type statementCache map[rewriteKey]*cachedStatement

type cachedStatement struct {
	cachedRewrite
	stmt    *sqlite3.Stmt
	actions []action
}

// action is a question of SQLite to the authorizer. SQLite asks only while it compiles, so the
// cache repeats each different question for each run.
type action struct {
	code                          sqlite3.AuthorizerActionCode
	table, column, schema, within string
}

func (r *reader) recordAndAuthorize(code sqlite3.AuthorizerActionCode, table, column, schema, within string) sqlite3.AuthorizerReturnCode {
	if a := (action{code, table, column, schema, within}); r.run != nil && len(r.actions) <= cachedActionsMax && !slices.Contains(r.actions, a) {
		r.actions = append(r.actions, a)
	}
	return r.authorize(code, table, column, schema, within)
}

// prepareCached takes the statement from the cache, or compiles and adds it.
func (r *run) prepareCached(reader *reader) (*sqlite3.Stmt, error) {
	if r.copied != nil || r.scansRanges || slices.ContainsFunc(r.tables, func(t *table) bool { return !t.Serving || r.at < t.Position }) {
		return r.prepareAnew(reader)
	}
	key := r.rewriteKey()
	if entry := reader.statements[key]; entry != nil && entry.isFor(r.tables) {
		reader.run, r.rewritten, r.cached = r, entry.Result, entry.stmt
		for _, a := range entry.actions {
			if reader.authorize(a.code, a.table, a.column, a.schema, a.within) != sqlite3.AUTH_OK {
				return nil, r.failure
			}
		}
		return entry.stmt, nil
	}
	reader.actions = reader.actions[:0]
	stmt, err := r.prepareAnew(reader)
	if err != nil {
		return stmt, err
	}
	reusable := r.rewritten.Reusable && !reader.deeper
	small := len(reader.actions) <= cachedActionsMax && stmt.Status(sqlite3.STMTSTATUS_MEMUSED, false) <= cachedStatementBytesMax
	if reusable && small {
		reader.statements.add(key, &cachedStatement{newCachedRewrite(r.rewritten, r.tables), stmt, slices.Clone(reader.actions)})
		r.cached = stmt
	}
	return stmt, nil
}

// finish ends the use of a statement, which may be nil. SQLite only repeats the last step's error.
func (r *run) finish(stmt *sqlite3.Stmt) {
	if stmt == nil || stmt != r.cached {
		stmt.Close()
		return
	}
	_ = stmt.Reset()
	_ = stmt.ClearBindings()
}

func (c statementCache) add(key rewriteKey, entry *cachedStatement) {
	c.remove(key)
	if len(c) == cachedStatementsMax {
		for random := range c {
			c.remove(random)
			break
		}
	}
	c[key] = entry
}

func (c statementCache) remove(key rewriteKey) {
	if entry := c[key]; entry != nil {
		entry.stmt.Close()
		delete(c, key)
	}
}

func (c statementCache) clear() {
	for key := range c {
		c.remove(key)
	}
}
