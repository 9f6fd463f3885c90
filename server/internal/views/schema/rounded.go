package schema

import (
	"fmt"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// The tables of a build whose rows can be rounded. They are apart from the rows, so that the other
// builds keep their format and need not be built again.
//
//	rounded         the keys whose rows have lost digits, and at which position first; ended says that
//	                the key has no row now
//	rounded_routes  the events whose key, items or memory have; folding a row again does not compute these
const createRoundedTables = `
CREATE TABLE #rounded (row_key TEXT PRIMARY KEY, position INTEGER, ended BOOLEAN) WITHOUT ROWID;
CREATE INDEX #rounded_position ON #rounded (ended, position);
CREATE TABLE #rounded_routes (stream TEXT, revision INTEGER, PRIMARY KEY (stream, revision)) WITHOUT ROWID;`

// RoundedColumn says whether a row has lost digits. Only a statement that names it has this column,
// so that SELECT * keeps its columns.
const RoundedColumn = "_rounded"

// roundedColumn returns that column for the versions of rows as of a position. ended says that they
// are from #past.
func (l *Layout) roundedColumn(at firn.Position, access TableAccess, ended bool) string {
	if access == NoTables {
		return ", 0 AS " + RoundedColumn
	}
	// An expression has no declared type, so it borrows that of a boolean column.
	asBoolean := func(value string) string {
		return ", (SELECT " + value + " UNION ALL SELECT failed FROM main." + l.TablesPrefix + "absent WHERE 0) AS " + RoundedColumn
	}
	if !l.MayRound {
		return asBoolean("0")
	}
	condition := "row_key = key"
	if at != Present {
		condition += fmt.Sprintf(" AND position <= %d", at)
	}
	if ended {
		condition += " AND position < until"
	}
	return asBoolean("EXISTS (SELECT 1 FROM main." + l.TablesPrefix + "rounded WHERE " + condition + ")")
}

// HasRoundedRows reports whether a build has rounded rows at a position, or Present. For the past, rows
// that had ended by then count too.
func (l *Layout) HasRoundedRows(db *DB, at firn.Position) (found bool, err error) {
	if !l.MayRound {
		return false, nil
	}
	note := func(*sqlite3.Stmt) { found = true }
	if at == Present {
		err = db.Each(l.Statement("SELECT 1 FROM #rounded WHERE ended = 0 LIMIT 1"), note)
	} else {
		err = db.Each(l.Statement("SELECT 1 FROM #rounded WHERE ended IN (0, 1) AND position <= ? LIMIT 1"), note, at)
	}
	return found, err
}
