package views

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// gaps returns what a build lacks at its position.
func (d *Definition) gaps(p progress) firn.ViewGaps {
	if d.AcceptsPartial {
		p.partial = 0
	}
	return firn.ViewGaps{Failed: uint64(p.failed), Partial: uint64(p.partial), Keyless: uint64(p.keyless), FirstKeyless: p.firstKeyless, Outdated: p.outdated}
}

// datesPartials reports whether #partials is kept: to count them in the past, or for some callers.
func (d *Definition) datesPartials() bool { return d.history || d.rowSecurity }

// The tables from which the gaps of the past are counted.
//
//	keyless     the events that have a rule, but went into no row because their key is null
//	partials    the events at which a partial row came (1) or went (-1); see datesPartials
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

// gapsSince is how much each count has grown after a position: in the rest of its block, and in the
// later blocks.
const gapsSince = `SELECT
	(SELECT count(*) FROM #failures WHERE position > ?1),
	(SELECT ifnull(sum(change), 0) FROM #partials WHERE position > ?1 AND position <= (?1 | 1023)) + ifnull(sum(partial), 0),
	(SELECT count(*) FROM #keyless WHERE position > ?1 AND position <= (?1 | 1023)) + ifnull(sum(keyless), 0)
	FROM #gap_blocks WHERE block > ?1 / 1024`

// gapsAt returns what the caller's part of a view lacks at a position.
func (t *table) gapsAt(db *conn, at firn.Position) (firn.ViewGaps, error) {
	all, err := t.allGapsAt(db, at)
	if err != nil || t.permitted == nil {
		return all, err
	}
	return t.permittedGaps(db, at, all)
}

func (t *table) allGapsAt(db *conn, at firn.Position) (firn.ViewGaps, error) {
	if at >= t.position {
		return t.gaps(t.progress), nil
	}
	past := t.progress
	err := db.each(t.statement(gapsSince), func(stmt *sqlite3.Stmt) {
		past.failed -= stmt.ColumnInt64(0)
		past.partial -= stmt.ColumnInt64(1)
		past.keyless -= stmt.ColumnInt64(2)
	}, at)
	return t.gaps(past), err
}

// viewsUsed returns the views of the answer, and warns of what they lack.
func (r *run) viewsUsed(reader *reader) (all []firn.ViewUsed, _ error) {
	for _, t := range r.tables {
		if !t.used {
			continue
		}
		gaps, err := t.gapsAt(reader.conn, r.at)
		if err != nil {
			return nil, err
		}
		if gaps.Failed > 0 && r.Strict {
			return nil, firn.Errorf(firn.ErrProgram, "the view %s has failed rows (%d), and the query is strict; firn view failures %s names the events", t.Name, gaps.Failed, t.Name)
		}
		r.warnings = append(r.warnings, gaps.Warnings(t.Name)...)
		all = append(all, firn.ViewUsed{Name: t.Name, Version: t.version, Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless})
	}
	return all, nil
}
