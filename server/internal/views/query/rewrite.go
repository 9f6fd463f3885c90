package query

import (
	"errors"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sqltables"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
)

// compileRewritten compiles the statement as package sqlrewrite has changed it. Only if that fails
// does SQLite see the user's text, so that an error names a place in it.
func (r *run) compileRewritten(reader *reader) (*sqlite3.Stmt, error) {
	var failure error
	if r.rewritten, failure = reader.rewrites.of(r); failure == nil {
		r.findDeclaredTypes(reader)
		stmt, err := r.compile(reader, r.rewritten.SQL)
		if err == nil || r.rewritten.SQL == r.SQL {
			return stmt, err
		}
		stmt.Close()
		r.failure = nil
	}
	original, err := r.compile(reader, r.SQL)
	if err != nil {
		return original, err
	}
	if refusal, ok := errors.AsType[*sqlrewrite.Refusal](failure); ok {
		return original, firn.Errorf(firn.ErrInvalid, "%s, %s; %s", refusal.Fault, placeIn(r.SQL, r.SQL[refusal.Offset:]), refusal.Advice)
	}
	original.Close()
	var stmt *sqlite3.Stmt
	if failure == nil {
		if stmt, failure = r.compileDeeper(reader); !errors.Is(failure, sqlite3.ERROR) {
			return stmt, failure
		}
	}
	return stmt, firn.Errorf(firn.ErrInvalid, "the statement cannot be evaluated exactly (%.100s); simplify it", messageOf(failure))
}

// findDeclaredTypes asks SQLite about the user's text, if rewriting has hidden the types of columns.
func (r *run) findDeclaredTypes(reader *reader) {
	if !r.rewritten.HidesTypes || r.rewritten.DeclaredTypes != nil {
		return
	}
	stmt, err := r.compile(reader, r.SQL)
	for i := 0; err == nil && i < stmt.ColumnCount(); i++ { // the rewritten statement has the error too
		r.rewritten.DeclaredTypes = append(r.rewritten.DeclaredTypes, stmt.ColumnDeclType(i))
	}
	stmt.Close()
}

// compileDeeper allows for the levels that rewriting has added. The limits are for the user's text.
func (r *run) compileDeeper(reader *reader) (*sqlite3.Stmt, error) {
	const growthMax = 4
	reader.Limit(sqlite3.LIMIT_EXPR_DEPTH, growthMax*sqliteLimits[sqlite3.LIMIT_EXPR_DEPTH])
	reader.deeper = true
	return r.compile(reader, r.rewritten.SQL)
}

// resetDepth undoes compileDeeper. That waits for the next statement, since SQLite may compile
// one again while it runs.
func (r *reader) resetDepth() {
	if r.deeper {
		r.Limit(sqlite3.LIMIT_EXPR_DEPTH, sqliteLimits[sqlite3.LIMIT_EXPR_DEPTH])
		r.deeper = false
	}
}

// rewriteCache has a connection's recent statements. Rewriting would slow a look-up in the past.
type rewriteCache struct {
	entries map[rewriteKey]cachedRewrite
	bytes   int
}

type rewriteKey struct {
	sql, argumentShape string
	access             string // a letter for each of the run's tables
}

func (r *run) rewriteKey() rewriteKey {
	access := make([]byte, 0, 16)
	for _, t := range r.tables {
		access = append(access, byte('a'+4*int64(t.source())+2*schema.Bool(r.at < t.Position)+schema.Bool(r.searches(t))))
	}
	return rewriteKey{r.SQL, sqlrewrite.Shape(r.SQLQuery), string(access)}
}

type cachedRewrite struct {
	*sqlrewrite.Result
	layouts []*schema.Layout // of the views that the statement could see
}

func newCachedRewrite(result *sqlrewrite.Result, tables []*table) cachedRewrite {
	entry := cachedRewrite{Result: result}
	for _, t := range tables {
		entry.layouts = append(entry.layouts, t.Layout)
	}
	return entry
}

func (c cachedRewrite) isFor(tables []*table) bool {
	return slices.EqualFunc(c.layouts, tables, func(p *schema.Layout, t *table) bool { return p == t.Layout })
}

const (
	rewriteCacheBytes = 256 << 10
	rewriteEntryBytes = 512 // beside its texts
)

func (c *rewriteCache) of(r *run) (*sqlrewrite.Result, error) {
	key := r.rewriteKey()
	if entry, ok := c.entries[key]; ok && entry.isFor(r.tables) {
		return entry.Result, nil
	}
	result, err := sqlrewrite.Rewrite(r.SQLQuery, r.describeTable)
	if err != nil || !result.Reusable {
		return result, err
	}
	if c.entries == nil || c.bytes > rewriteCacheBytes {
		c.entries, c.bytes = map[rewriteKey]cachedRewrite{}, 0
	}
	c.entries[key] = newCachedRewrite(result, r.tables)
	c.bytes += len(key.sql) + len(key.argumentShape) + len(result.SQL) + rewriteEntryBytes
	return result, nil
}

// viewOf returns the view to which a table belongs, or nil.
func (r *run) viewOf(name string) *table {
	for _, t := range r.tables {
		if name == t.Name || name == t.Name+definition.HistorySuffix {
			return t
		}
	}
	return nil
}

// describeTable lists a table's columns in the order of [schema.Layout.Selects].
func (r *run) describeTable(name string) *sqlrewrite.Table {
	var d sqlrewrite.Table
	add := func(columns []firn.Column) {
		for _, c := range columns {
			d.Columns = append(d.Columns, sqlrewrite.Column{Name: c.Name, Type: c.Type})
		}
	}
	t, list := r.viewOf(name), listTables[name]
	switch {
	case name == definition.EventsTable:
		add(eventColumns)
		d.Keys = [][]string{{"position"}, {"stream", "id"}, {"stream", "revision"}}
		d.Counting = eventCounting
		return &d
	case t == nil && list == nil:
		return nil
	case t == nil:
		add(list.columns)
		d.Keys = list.keys
		return &d
	}
	d.Columns = make([]sqlrewrite.Column, 0, len(t.Columns)+4)
	add(sqltables.KeyColumns)
	d.Columns[0].Indexed, d.Indexes = true, [][]string{{"_key"}}
	for i, c := range t.Columns {
		indexed := slices.ContainsFunc(t.Indexes, func(index []string) bool { return slices.Contains(index, definition.StoredName(i)) })
		if c.Type == firn.TextColumn && (t.incomplete || name != t.Name || r.at < t.Position) {
			indexed = false // a comparison with a time would look up the column's extremes, which takes a scan
		}
		d.Columns = append(d.Columns, sqlrewrite.Column{Name: c.Name, Type: c.Type, Places: c.Places, Indexed: indexed})
	}
	if name == t.Name {
		add(sqltables.RowColumns)
		d.Keys = [][]string{{"_key"}}
		columns := slices.Concat(d.Columns[:1], d.Columns[1+len(t.Columns):], d.Columns[1:1+len(t.Columns)]) // as #permitted has them
		for n := range t.Indexes {
			var names []string
			for _, column := range t.indexColumns(n) {
				names = append(names, columns[column].Name)
			}
			d.Indexes = append(d.Indexes, names)
		}
		if r.searches(t) {
			d.Search = &sqlrewrite.Search{Table: "main." + t.TablesPrefix + "search"}
			for _, i := range t.Search {
				d.Search.Columns = append(d.Search.Columns, d.Columns[1+i].Name) // _key is the first
			}
		}
		return &d
	}
	add(sqltables.HistoryColumns)
	d.Keys = [][]string{{"_key", "_from"}}
	return &d
}
