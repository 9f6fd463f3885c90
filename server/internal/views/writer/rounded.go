package writer

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
)

// In a lenient view, a decimal column refuses a quotient that a key, each or remember has left. Folding
// a row again does not compute those, so the events at which they have lost digits are stored.

// removeMark removes a key that release 0.6 may have stored, because an erasure must leave no copy of it.
func (b *build) removeMark(key string) error {
	if !b.MayRound {
		return nil
	}
	return b.db.Run(b.Statement("DELETE FROM #rounded WHERE row_key = ?"), key)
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
