package writer

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// A row is rounded from the first event at which it loses digits, until it is folded again. The mark
// changes no value, so a row is loaded without it, and only the earliest one is stored.

// roundingMark is what a row in memory knows of that.
type roundingMark struct {
	roundedAt  firn.Position // 0: not since it was loaded
	markStored bool
}

// storeMark must precede the rest of storeRow.
func (b *build) storeMark(r *row, to place) error {
	if !b.MayRound {
		return nil
	}
	if r.stored != nowhere && r.stored != to {
		if err := b.db.Run(b.Statement("UPDATE #rounded SET ended = ? WHERE row_key = ?"), to == inAbsent, r.key); err != nil {
			return err
		}
	}
	if r.roundedAt == 0 || r.markStored {
		return nil
	}
	r.markStored = true
	if err := b.db.Run(b.Statement("INSERT OR IGNORE INTO #rounded VALUES (?, ?, ?)"), r.key, r.roundedAt, to == inAbsent); err != nil || b.db.Changes() == 0 {
		return err
	}
	b.changes++
	return nil
}

func (b *build) removeMark(key string) error {
	if !b.MayRound {
		return nil
	}
	return b.db.Run(b.Statement("DELETE FROM #rounded WHERE row_key = ?"), key)
}

// noteRoundedRows brings the progress up to date with the stored marks.
func (b *build) noteRoundedRows() (err error) {
	b.Rounded, err = b.HasRoundedRows(b.db, schema.Present)
	return err
}

// storeRouteMarks takes events in the order of the log, after their routes were computed.
func (b *build) storeRouteMarks(entries []*definition.Entry) (err error) {
	if !b.RoutesMayRound {
		return nil
	}
	inherited := false // an earlier event may have left a rounded memory
	if b.Remembers() {
		err = b.db.Each(b.Statement("SELECT 1 FROM #rounded_routes LIMIT 1"), func(*sqlite3.Stmt) { inherited = true })
	}
	for i := 0; i < len(entries) && err == nil; i++ {
		if e := entries[i]; e.RouteRounded {
			inherited = b.Remembers()
			err = b.db.Run(b.Statement("INSERT OR IGNORE INTO #rounded_routes VALUES (?, ?)"), e.Stream, e.Revision)
		} else if inherited {
			err = b.loadRouteMark(e)
		}
	}
	return err
}

// loadRouteMark finds out whether an event's route was rounded, or the memory that it has used.
func (b *build) loadRouteMark(e *definition.Entry) error {
	if !b.RoutesMayRound {
		return nil
	}
	first := e.Revision
	if b.Remembers() {
		first = 0
	}
	sql := b.Statement("SELECT 1 FROM #rounded_routes WHERE stream = ? AND revision BETWEEN ? AND ? LIMIT 1")
	return b.db.Each(sql, func(*sqlite3.Stmt) { e.RouteRounded = true }, e.Stream, first, e.Revision)
}

func (b *build) dropRouteMarks(stream string, from, end firn.Revision) error {
	if !b.RoutesMayRound {
		return nil
	}
	return b.db.Run(b.Statement("DELETE FROM #rounded_routes WHERE stream = ? AND revision >= ? AND revision < ?"), stream, from, end)
}
