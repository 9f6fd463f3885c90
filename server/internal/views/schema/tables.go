package schema

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/past"
)

// The tables of the whole file: which store it was derived from, and the [Progress] of each build.
// flat_past is always false; release 0.6 reads it.
const createFile = `CREATE TABLE _firn_file (format INTEGER, history TEXT, head INTEGER, time INTEGER);
CREATE TABLE _firn_builds (id TEXT PRIMARY KEY, name TEXT, defined_at INTEGER, serving BOOLEAN, position INTEGER, refolds BOOLEAN,
	due INTEGER, rows INTEGER, failed INTEGER, began INTEGER, review_due INTEGER, review_after TEXT,
	partial INTEGER, keyless INTEGER, first_keyless TEXT, outdated BOOLEAN, flat_past BOOLEAN, horizon INTEGER) WITHOUT ROWID`

// InitFile creates those tables in an empty file.
func (c *DB) InitFile() error {
	return c.Exec(fmt.Sprintf("BEGIN; %s; INSERT INTO _firn_file VALUES (%d, '', 0, 0); %s; %s; COMMIT",
		createFile, definition.FileFormat, markNoResidue, markNoOldBuilds))
}

// The tables of a build. Users' columns are c0, c1 and so on.
//
//	rows      the view now; the columns have had their values since a position
//	past      earlier values of the columns, from since to before until; a virtual table over
//	          versions, texts, and the trails of rows and absent
//	absent    keys that have no row, because their state is null or has failed
//	failures  the events at which rows or keys have failed
//	cuts      streams with hidden events or limits; due says when to look at the stream again
//	refolds   keys that are being folded again, and the revision or source to continue from
//	sources   which events went into which row; see writer/sources.go
//	changes   the keys of the rows that were last written or removed, for the feed
//
// Some builds also have items, pending (writer/refolditems.go), remembered, lists, ledgers, truncated and words.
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

const createSourceLog = `
CREATE TABLE #source_log (position INTEGER PRIMARY KEY, previous INTEGER, key TEXT, stream TEXT, revision INTEGER);`

// With each, the items of a source are stored too. So folding one row again does not compute all
// other items of its events.
const createItems = `
CREATE TABLE #items (source INTEGER PRIMARY KEY, items BLOB);
CREATE TRIGGER #source_removed AFTER DELETE ON #sources BEGIN DELETE FROM #items WHERE source = old.position; END;`

const createPending = `
CREATE TABLE #pending (source INTEGER PRIMARY KEY, key TEXT, stream TEXT, revision INTEGER);`

// #remembered has the state that the event at a revision has left. A row is folded again from its sources,
// without computing their keys. So only the states that a rule has used are kept, and the latest of each
// stream, whose key is the highest revision. failure is NULL if an erased event has gone into the state.
const createRemembered = `
CREATE TABLE #remembered (stream TEXT, key INTEGER, revision INTEGER, state BLOB, failure TEXT, PRIMARY KEY (stream, key)) WITHOUT ROWID;`

// #lists has the keys of the rows that a stream's next list replaces; see writer/lists.go.
const createLists = `
CREATE TABLE #lists (stream TEXT PRIMARY KEY, keys BLOB) WITHOUT ROWID;`

// #words has the words of the searched columns of the current rows. It is a plain table, so a purge
// removes erased words as it removes rows. query/searchtable.go reads it.
const createWords = `
CREATE TABLE #words (word TEXT, key TEXT, PRIMARY KEY (word, key)) WITHOUT ROWID;`

// #rounded_routes has the events whose key, items or memory have lost digits; see writer/rounded.go.
// Only release 0.6 fills and reads #rounded, and it discards a build that lacks the table.
const createRoundedTables = `
CREATE TABLE #rounded (row_key TEXT PRIMARY KEY, position INTEGER, ended BOOLEAN) WITHOUT ROWID;
CREATE INDEX #rounded_position ON #rounded (ended, position);
CREATE TABLE #rounded_routes (stream TEXT, revision INTEGER, PRIMARY KEY (stream, revision)) WITHOUT ROWID;`

// SourceID is what the column position of #sources and #source_log has: the position of an event,
// and in a view with each, the ordinal of its target in the lowest bits.
type SourceID int64

// SourceAt returns the id of an event's first target.
func (l *Layout) SourceAt(position firn.Position) SourceID {
	if !l.HasEach() {
		return SourceID(position)
	}
	return SourceID(position) << past.OrdinalBits
}

// CreateTables creates the tables and indexes of a build.
func (l *Layout) CreateTables(db *DB) error {
	sql := fmt.Sprintf(createTables, l.DeclaredColumns())
	if l.NotesTruncations {
		sql += createTruncated
	}
	if l.HasEach() {
		sql += createItems + createPending
	}
	if l.Additive != nil {
		sql += createLedgers
	}
	if l.Remembers() {
		sql += createRemembered
	}
	if l.Replaces() {
		sql += createLists
	}
	if l.Search != nil {
		sql += createWords
	}
	if l.MayRound {
		sql += createRoundedTables
	}
	for i, index := range l.Indexes {
		sql += fmt.Sprintf("CREATE INDEX #index%d ON #rows (%s);", i, strings.Join(index, ", "))
	}
	if err := db.Exec(l.Statement(sql).String()); err != nil {
		return err
	}
	return l.CreateLastValues(db)
}

// RowStatements read and write whole rows.
type RowStatements struct{ Load, Put Statement }

// RowStatements returns the statements for the build's #rows.
func (l *Layout) RowStatements() RowStatements {
	marks := strings.Repeat(", ?", len(l.Columns))
	return RowStatements{
		Load: l.Statement("SELECT * FROM #rows WHERE key = ?"),
		Put:  l.Statement("REPLACE INTO #rows VALUES (?, ?, ?" + marks + ", ?, ?, ?)"),
	}
}

// Present is the position that selects a build's rows as they are.
const Present = ^firn.Position(0)

// TableAccess is how a SELECT reaches the tables of a build.
type TableAccess uint8

// The kinds of access.
const (
	InPlace  TableAccess = iota
	Copied               // through a copy that SQLite can index; see query/planhints.go
	NoTables             // they may not exist; the SELECT is never run, and serves to check a statement
)

// RowSource is where a SELECT gets the current rows of a build.
type RowSource uint8

// The sources of rows.
const (
	AllRows       RowSource = iota
	PermittedRows           // #permitted, which has only those that the caller may read
	CheckedRows             // the same, and every statement reads it, so that it can fail for a missing row
)

// Selects returns the SELECT for each table under which users see the build, as of a position.
func (l *Layout) Selects(at firn.Position, access TableAccess, source RowSource) map[string]string {
	columns := "SELECT key AS _key, " + l.EachColumn(func(stored string, c definition.Column) string { return stored + " AS " + Quoted(c.Name) })
	rows, past := "main."+l.RowsTable, "main."+l.PastTable
	virtual := func(table string) string {
		if access == Copied { // SQLite merges no subquery with an OFFSET into its statement
			return "(SELECT * FROM " + table + " LIMIT -1 OFFSET 0)"
		}
		return table
	}
	if source != AllRows {
		rows = virtual("main." + l.TablesPrefix + "permitted")
	}
	if access == NoTables { // a virtual table needs none until it is read, and this one has all columns
		rows = past
	}
	begun, until := "", "until"
	if at != Present {
		begun, until = fmt.Sprintf(" WHERE since <= %d", at), fmt.Sprintf("iif(until <= %d, until, NULL)", at)
	}
	view := columns + ", since AS _position, partial AS _partial FROM "
	all := map[string]string{l.Name: view + rows}
	if !l.History {
		return all
	}
	if at != Present {
		all[l.Name] += begun + " UNION ALL " + view + virtual(fmt.Sprintf("%s%s AND until > %d", past, begun, at))
	}
	never := "NULL"
	if source == CheckedRows { // with a constant, a condition on _until would skip the rows
		never = "nullif(since, since)"
	}
	versions := columns + ", partial AS _partial, since AS _from, "
	all[l.Name+definition.HistorySuffix] = versions + "CAST(" + until + " AS INTEGER) AS _until FROM " + virtual(past+begun) +
		" UNION ALL " + versions + "CAST(" + never + " AS INTEGER) FROM " + rows + begun
	return all
}

// Quoted returns a name as an SQL identifier.
func Quoted(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
