package query

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// firstTruncated returns [firn.ViewGaps].FirstTruncated for the caller's part of a view at a position.
func (t *table) firstTruncated(db *schema.DB, at firn.Position) (stream string, err error) {
	at = min(at, t.Position)
	if stream, err = t.FirstTruncatedAt(db, at); stream == "" || err != nil || t.permitted == nil {
		return stream, err
	}
	stream, first := "", int64(math.MaxInt64)
	sql := "SELECT stream, position FROM #truncated WHERE stream >= ?1 AND stream < ?2 AND +position <= ?3 ORDER BY +position LIMIT 1"
	err = t.eachIn(db, t.permitted.streams, sql, func(stmt *sqlite3.Stmt) {
		if position := stmt.ColumnInt64(1); position < first {
			stream, first = stmt.ColumnText(0), position
		}
	}, at)
	return stream, err
}
