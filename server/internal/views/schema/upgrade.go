package schema

import "github.com/ncruces/go-sqlite3"

// Building all views again can take hours, and a rolling upgrade would leave no node that answers.
// So a build whose id has changed with the release is kept, if its tables still fit. It is marked as
// outdated, continues to serve, and is replaced like any old version of a view.
//
// An old build is one from before format 5, which this release cannot read. Release 0.6 has kept such
// builds in files of format 5, under another id or with fewer tables than their definitions give. To tell
// them from outdated ones, a file is marked once it has none. Release 0.6 ignores the mark.
const markNoOldBuilds = "PRAGMA application_id = 1"

// MayHaveOldBuilds reports whether the file lacks that mark.
func (c *DB) MayHaveOldBuilds() (may bool, err error) {
	err = c.Each(Statement{SQL: "PRAGMA application_id"}, func(stmt *sqlite3.Stmt) { may = stmt.ColumnInt(0) == 0 })
	return may, err
}

// NoteNoOldBuilds is called in the transaction that drops them.
func (c *DB) NoteNoOldBuilds() error { return c.Exec(markNoOldBuilds) }

// CanContinue reports whether the layout can use the tables of the build with an id.
func (l *Layout) CanContinue(db *DB, id string, mayBeOld bool) (can bool, err error) {
	if mayBeOld && id != l.ID && id != l.FormerID {
		return false, nil
	}
	const optional = `SELECT sum(name = '#ledgers') = ? AND sum(name = '#rounded') = ? AND sum(name = '#truncated') = ? FROM sqlite_schema`
	note := func(stmt *sqlite3.Stmt) { can = stmt.ColumnBool(0) }
	err = db.Each(Statement{id, optional}, note, l.Additive != nil, l.MayRound, l.NotesTruncations)
	if err != nil || !can || !mayBeOld || !l.HasKey() {
		return can, err
	}
	// Release 0.6 has added #truncated to the builds without it, and a crash may have interrupted that.
	const complete = `SELECT NOT EXISTS (SELECT 1 FROM #cuts c LEFT JOIN #truncated t USING (stream) WHERE c.first <> ifnull(t.first, 0))`
	err = db.Each(Statement{id, complete}, note)
	return can, err
}

// OnTablesOf returns a layout that continues the build with an id.
func (l *Layout) OnTablesOf(id string) *Layout {
	continued := *l.Plan
	continued.ID = id
	return NewLayout(&continued, l.Version, l.DefinedAt)
}
