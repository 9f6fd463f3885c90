package views

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// gaps returns what a build lacks at its position.
func (p *progress) gaps() firn.ViewGaps {
	return firn.ViewGaps{Failed: uint64(p.failed), Partial: uint64(p.partial), Keyless: uint64(p.keyless), FirstKeyless: p.firstKeyless}
}

// gapsSince is how much each count has grown after a position. It reads only what has changed since.
const gapsSince = `SELECT
	(SELECT count(*) FROM #failures WHERE position > ?1),
	(SELECT count(*) FROM #rows INDEXED BY #rows_partial WHERE +partial AND since > ?1) -
		(SELECT count(*) FROM #past INDEXED BY #past_partial WHERE +partial AND until > ?1 AND since <= ?1),
	(SELECT count(*) FROM #keyless WHERE position > ?1)`

// gapsAt returns what a view lacks at a position.
func (t *table) gapsAt(db *conn, at firn.Position) (firn.ViewGaps, error) {
	if at >= t.position {
		return t.gaps(), nil
	}
	past := t.progress
	err := db.each(t.statement(gapsSince), func(stmt *sqlite3.Stmt) {
		past.failed -= stmt.ColumnInt64(0)
		past.partial -= stmt.ColumnInt64(1)
		past.keyless -= stmt.ColumnInt64(2)
	}, at)
	return past.gaps(), err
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
		if t.outdated {
			r.warnings = append(r.warnings, outdatedWarning(t.Name))
		}
		all = append(all, firn.ViewUsed{Name: t.Name, Version: t.version, Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless})
	}
	return all, nil
}
