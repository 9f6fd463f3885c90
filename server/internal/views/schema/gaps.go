package schema

import (
	"fmt"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Gaps returns what a build lacks at its position.
func (l *Layout) Gaps(p Progress) firn.ViewGaps {
	if l.AcceptsPartial {
		p.Partial = 0
	}
	if !l.WarnsOfTruncations(uint64(p.Partial)) {
		p.FirstTruncated = ""
	}
	return firn.ViewGaps{
		Failed: uint64(p.Failed), Partial: uint64(p.Partial), Keyless: uint64(p.Keyless), FirstKeyless: p.FirstKeyless,
		Outdated: p.Outdated, FirstTruncated: p.FirstTruncated,
	}
}

// The tables from which the gaps of the past are counted.
//
//	keyless     the events that have a rule, but went into no row because their key is null
//	partials    the events at which a partial row came (1) or went (-1); see DatesPartials
//	gap_blocks  the sums of both for each 1024 positions, so that a look-up in the past stays cheap
const createGapTables = `
CREATE TABLE #keyless (position INTEGER PRIMARY KEY, stream TEXT, revision INTEGER, type TEXT);
CREATE INDEX #keyless_stream ON #keyless (stream, revision);
CREATE TABLE #partials (position INTEGER, key TEXT, change INTEGER, PRIMARY KEY (position, key)) WITHOUT ROWID;
CREATE INDEX #partials_key ON #partials (key, position, change);
CREATE TABLE #gap_blocks (block INTEGER PRIMARY KEY, partial INTEGER, keyless INTEGER);
CREATE TRIGGER #keyless_added AFTER INSERT ON #keyless BEGIN
	INSERT INTO #gap_blocks VALUES (new.position / 1024, 0, 1) ON CONFLICT DO UPDATE SET keyless = keyless + 1; END;
CREATE TRIGGER #keyless_removed AFTER DELETE ON #keyless BEGIN
	UPDATE #gap_blocks SET keyless = keyless - 1 WHERE block = old.position / 1024; END;
CREATE TRIGGER #partial_added AFTER INSERT ON #partials BEGIN
	INSERT INTO #gap_blocks VALUES (new.position / 1024, new.change, 0) ON CONFLICT DO UPDATE SET partial = partial + new.change; END;
CREATE TRIGGER #partial_removed AFTER DELETE ON #partials BEGIN
	UPDATE #gap_blocks SET partial = partial - old.change WHERE block = old.position / 1024; END;
`

// GapsSince is how much each count has grown after a position: in the rest of its block, and in the
// later blocks.
const GapsSince = `SELECT
	(SELECT count(*) FROM #failures WHERE position > ?1),
	(SELECT ifnull(sum(change), 0) FROM #partials WHERE position > ?1 AND position <= (?1 | 1023)) + ifnull(sum(partial), 0),
	(SELECT count(*) FROM #keyless WHERE position > ?1 AND position <= (?1 | 1023)) + ifnull(sum(keyless), 0)
	FROM #gap_blocks WHERE block > ?1 / 1024`

// ScanFailure reads a row of #failures.
func ScanFailure(stmt *sqlite3.Stmt) firn.ViewFailure {
	return firn.ViewFailure{
		Position: firn.Position(stmt.ColumnInt64(0)), Key: stmt.ColumnText(1), Stream: stmt.ColumnText(2),
		Revision: firn.Revision(stmt.ColumnInt64(3)), Type: stmt.ColumnText(4), Reason: stmt.ColumnText(5),
	}
}

// KeylessEvent names the event whose stream, revision, position and type begin a row.
func KeylessEvent(stmt *sqlite3.Stmt) string {
	return fmt.Sprintf("%s/%d @%d %s", stmt.ColumnText(0), stmt.ColumnInt64(1), stmt.ColumnInt64(2), stmt.ColumnText(3))
}
