package schema

import (
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Progress is how far a build has come. It is stored with the rows.
type Progress struct {
	Serving  bool          // it answers the queries of its view
	Position firn.Position // up to which it has folded
	Refolds  bool          // rows are being folded again, so it cannot answer
	Due      int64         // when a limit may next hide events, in µs; 0: never
	Outdated bool          // it was begun when its definition gave other rows; see upgrade.go
	Horizon  firn.Position // see definition/retention.go
	Deferred firn.Position // how far its rows in the file are before position; see writer/deferred.go
	Rows     int64

	// During a sorted pass; see writer/sorted.go.
	Ahead      firn.Position // the work that it has done, as a distance from position; not stored
	Incomplete bool          // its tables need temporary files. It is stored as outdated, so every release begins it again

	Failed, Partial, Keyless int64 // see [firn.ViewGaps]
	FirstKeyless             string
	FirstTruncated           string // not stored; see [Layout.FirstTruncatedAt]

	Began  firn.Position // the head when it was made; it has judged no stream before that
	Review Review

	GathersUntil int64 // the streams that are due by then are examined before rows are folded again; not stored
}

// Review is a pass over all streams of a build, after a category's limits have changed.
type Review struct {
	Due   int64  // 0: there is none
	After string // the last stream that was examined
}

// LimitsGrace is how late a build may be with the limits of streams; see writer/limits.go.
const LimitsGrace = 5 * time.Second

// Overdue reports whether limits may have hidden events for longer than a query may see them.
func (p *Progress) Overdue(now time.Time) bool {
	return p.Due != 0 && p.Due < now.Add(-LimitsGrace).UnixMicro()
}

// Answers reports whether a build can answer a query that must see a position.
func (p *Progress) Answers(position firn.Position, now time.Time) bool {
	return p.Serving && p.Position >= position && !p.Refolds && !p.Overdue(now)
}

// progressIn reads a row of _firn_builds.
func progressIn(stmt *sqlite3.Stmt) Progress {
	return Progress{
		Serving: stmt.ColumnBool(3), Position: firn.Position(stmt.ColumnInt64(4)), Refolds: stmt.ColumnBool(5),
		Due: stmt.ColumnInt64(6), Rows: stmt.ColumnInt64(7), Failed: stmt.ColumnInt64(8),
		Began: firn.Position(stmt.ColumnInt64(9)), Review: Review{stmt.ColumnInt64(10), stmt.ColumnText(11)},
		Partial: stmt.ColumnInt64(12), Keyless: stmt.ColumnInt64(13), FirstKeyless: stmt.ColumnText(14), Outdated: stmt.ColumnBool(15),
		Horizon: firn.Position(stmt.ColumnInt64(17)),
	}
}

// LoadProgress returns the progress of a build, or the zero value if the file has no such build.
func (c *DB) LoadProgress(id string) (p Progress, err error) {
	err = c.Each(Statement{SQL: "SELECT * FROM _firn_builds WHERE id = ?"}, func(stmt *sqlite3.Stmt) { p = progressIn(stmt) }, id)
	return p, err
}

// SaveProgress stores the progress of a build. Call it in the transaction that writes the rows.
func (c *DB) SaveProgress(l *Layout, p *Progress) error {
	return c.Run(Statement{SQL: "REPLACE INTO _firn_builds VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"},
		l.ID, l.Name, l.DefinedAt, p.Serving, p.Position-p.Deferred, p.Refolds, p.Due, p.Rows, p.Failed, p.Began, p.Review.Due, p.Review.After,
		p.Partial, p.Keyless, p.FirstKeyless, p.Outdated || p.Incomplete, false, p.Horizon)
}

// StoredBuild is a row of _firn_builds.
type StoredBuild struct {
	ID, Name  string
	DefinedAt firn.Position
	Progress
}

// Builds returns all builds in the file.
func (c *DB) Builds() (all []StoredBuild, err error) {
	err = c.Each(Statement{SQL: "SELECT * FROM _firn_builds"}, func(stmt *sqlite3.Stmt) {
		all = append(all, StoredBuild{stmt.ColumnText(0), stmt.ColumnText(1), firn.Position(stmt.ColumnInt64(2)), progressIn(stmt)})
	})
	return all, err
}
