package views

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
)

// The tables of a build. Users' columns are c0, c1 and so on.
//
//	rows      the view now; the columns have had their values since a position
//	past      earlier values of the columns, from since to before until; a virtual table over
//	          versions, texts, and the trails of rows and absent
//	absent    keys that have no row, because their state is null or has failed
//	failures  the events at which rows or keys have failed
//	cuts      streams with hidden events or limits; due says when to look at the stream again
//	refolds   keys that are being folded again, and the revision or source to continue from
//	sources   which events went into which row; see sources.go
//	changes   the keys of the rows that were last written or removed, for the feed
//
// Some builds also have items (sources.go), pending (refolditems.go), remembered (remember.go) and
// words (search.go).
const createTables = `
CREATE TABLE #rows (key TEXT PRIMARY KEY, since INTEGER, partial BOOLEAN, %[1]s, state BLOB, trail BLOB, last_source INTEGER) WITHOUT ROWID;
CREATE TABLE #absent (key TEXT PRIMARY KEY, failed BOOLEAN, partial BOOLEAN, trail BLOB, last_source INTEGER) WITHOUT ROWID;
CREATE TABLE #failures (position INTEGER, key TEXT, stream TEXT, revision INTEGER, type TEXT, reason TEXT);
CREATE INDEX #failures_position ON #failures (position, key);
CREATE INDEX #failures_key ON #failures (key, stream, revision);
CREATE TABLE #cuts (stream TEXT PRIMARY KEY, first INTEGER, due INTEGER) WITHOUT ROWID;
CREATE INDEX #cuts_due ON #cuts (due) WHERE due > 0;
CREATE TABLE #refolds (key TEXT PRIMARY KEY, next INTEGER) WITHOUT ROWID;
CREATE TABLE #sources (key TEXT, position INTEGER, stream TEXT, revision INTEGER, PRIMARY KEY (key, position)) WITHOUT ROWID;
CREATE INDEX #sources_stream ON #sources (stream, revision);
CREATE TABLE #changes (number INTEGER PRIMARY KEY, epoch INTEGER, key TEXT);
` + createGapTables + createPastTables + createSourceLog

// unbuiltFunction tells the authorizer that a statement uses a view without tables.
const unbuiltFunction = tablePrefix + "unbuilt"

func (p *plan) statement(sql string) statement { return statement{p.id, sql} }

func (p *plan) setID(id string) {
	p.id = id
	p.tablesPrefix = p.statement("#").String()
	p.rowsTable, p.pastTable = p.statement("#rows").String(), p.statement("#past").String()
	p.selectsNow, p.selectsPermittedNow = p.selects(present, inPlace, false), p.selects(present, inPlace, true)
}

// eachColumn joins what format makes of the view's columns.
func (p *plan) eachColumn(format func(stored string, c column) string) string {
	all := make([]string, len(p.columns))
	for i, c := range p.columns {
		all[i] = format(storedName(i), c)
	}
	return strings.Join(all, ", ")
}

func (p *plan) declaredColumns() string {
	return p.eachColumn(func(stored string, c column) string { return stored + " " + c.declared() })
}

func (p *plan) createTables(db *conn) error {
	sql := fmt.Sprintf(createTables, p.declaredColumns())
	if p.each != nil {
		sql += createItems + createPending
	}
	if p.memory != nil {
		sql += createRemembered
	}
	if p.search != nil {
		sql += createWords
	}
	for i, index := range p.indexes {
		sql += fmt.Sprintf("CREATE INDEX #index%d ON #rows (%s);", i, strings.Join(index, ", "))
	}
	return db.Exec(p.statement(sql).String())
}

// rowStatements read and write whole rows.
type rowStatements struct{ load, put statement }

func (p *plan) rowStatements() rowStatements {
	marks := strings.Repeat(", ?", len(p.columns))
	return rowStatements{
		load: p.statement("SELECT * FROM #rows WHERE key = ?"),
		put:  p.statement("REPLACE INTO #rows VALUES (?, ?, ?" + marks + ", ?, ?, ?)"),
	}
}

// present is the position that selects a build's rows as they are.
const present = ^firn.Position(0)

// tableAccess is how a SELECT reaches the tables of a build.
type tableAccess uint8

const (
	inPlace  tableAccess = iota
	copied               // see virtualScansMax
	noTables             // they may not exist; the SELECT has no rows, and serves to check a statement
)

// selects returns the SELECT for each table under which users see the build, as of a position.
// With inPart it has only the rows that the caller may read.
func (p *plan) selects(at firn.Position, access tableAccess, inPart bool) map[string]string {
	columns := "SELECT key AS _key, " + p.eachColumn(func(stored string, c column) string { return stored + " AS " + quoted(c.name) })
	rows, past := "main."+p.rowsTable, "main."+p.pastTable
	virtual := func(table string) string {
		if access == copied { // SQLite merges no subquery with an OFFSET into its statement
			return "(SELECT * FROM " + table + " LIMIT -1 OFFSET 0)"
		}
		return table
	}
	if inPart {
		rows = virtual("main." + p.tablesPrefix + "permitted")
	}
	if access == noTables {
		rows = "(SELECT 0 AS key, 0 AS since, 0 AS until, 0 AS partial, " + p.eachColumn(func(stored string, _ column) string { return "0 AS " + stored }) + " WHERE " + unbuiltFunction + "())"
		past = rows
	}
	begun, until := "", "until"
	if at != present {
		begun, until = fmt.Sprintf(" WHERE since <= %d", at), fmt.Sprintf("iif(until <= %d, until, NULL)", at)
	}
	view := columns + ", since AS _position, partial AS _partial FROM "
	all := map[string]string{p.Name: view + rows}
	if !p.history {
		return all
	}
	if at != present {
		all[p.Name] += begun + " UNION ALL " + view + virtual(fmt.Sprintf("%s%s AND until > %d", past, begun, at))
	}
	versions := columns + ", partial AS _partial, since AS _from, "
	all[p.Name+historySuffix] = versions + "CAST(" + until + " AS INTEGER) AS _until FROM " + virtual(past+begun) +
		" UNION ALL " + versions + "CAST(NULL AS INTEGER) FROM " + rows + begun
	return all
}

func quoted(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
