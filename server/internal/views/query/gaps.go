package query

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// gapsAt returns what the caller's part of a view lacks at a position.
func (t *table) gapsAt(db *schema.DB, at firn.Position) (firn.ViewGaps, error) {
	if t.gaps != nil && t.gapsPosition == at {
		return *t.gaps, nil
	}
	all, err := t.allGapsAt(db, at)
	if err == nil && t.permitted != nil {
		all, err = t.permittedGaps(db, at, all)
	}
	if all.FirstTruncated = ""; err == nil && t.WarnsOfTruncations(all.Partial) {
		all.FirstTruncated, err = t.firstTruncated(db, at)
	}
	return all, err
}

func (t *table) allGapsAt(db *schema.DB, at firn.Position) (firn.ViewGaps, error) {
	if at >= t.Position {
		return t.Gaps(t.Progress), nil
	}
	past := t.Progress
	err := db.Each(t.Statement(schema.GapsSince), func(stmt *sqlite3.Stmt) {
		past.Failed -= stmt.ColumnInt64(0)
		past.Partial -= stmt.ColumnInt64(1)
		past.Keyless -= stmt.ColumnInt64(2)
	}, at)
	return t.Gaps(past), err
}

// viewsUsed returns the views of the answer, and warns of what they lack.
func (r *run) viewsUsed(reader *reader) (all []firn.ViewUsed, _ error) {
	for _, t := range r.tables {
		if !t.used {
			continue
		}
		gaps, err := t.gapsAt(reader.DB, r.at)
		if err != nil {
			return nil, err
		}
		for _, w := range gaps.Warnings(t.Name) {
			if w.Kind != firn.WarnIncomplete || r.AllowIncomplete { // else the answer is right, or the query has failed
				r.warnings = append(r.warnings, w)
			}
		}
		all = append(all, firn.ViewUsed{Name: t.Name, Version: t.Version, Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless})
	}
	return all, nil
}
