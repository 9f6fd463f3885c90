package schema

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// The key of a removed event cannot be computed, so a build with a key does not know which rows lack
// it. It knows only which streams have lost events, and warns of those. So does a build without a key,
// if a stream has no row once its events with a rule are gone.
//
// #truncated has each stream whose cut is after revision 0. position is that of the first event that
// was truncated or has expired. It is NULL if a delete explains the cut, because a deleted stream is
// meant to leave every row.
const createTruncated = `
CREATE TABLE #truncated (stream TEXT PRIMARY KEY, first INTEGER, position INTEGER) WITHOUT ROWID;
CREATE INDEX #truncated_position ON #truncated (position) WHERE position NOT NULL;`

// WarnsOfTruncations reports whether a view with so many partial rows names a stream that has lost events.
// Without a key, those rows name such streams themselves.
func (l *Layout) WarnsOfTruncations(partial uint64) bool {
	return l.NotesTruncations && !l.AcceptsPartial && (l.HasKey() || partial == 0)
}

// FirstTruncatedAt returns the stream with the earliest event up to a position that was truncated or has
// expired; "" if there is none. The plan must note truncations.
func (l *Layout) FirstTruncatedAt(db *DB, at firn.Position) (stream string, err error) {
	sql := l.Statement("SELECT stream FROM #truncated WHERE position <= ? ORDER BY position LIMIT 1")
	err = db.Each(sql, func(stmt *sqlite3.Stmt) { stream = stmt.ColumnText(0) }, at)
	return stream, err
}
