package writer

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// noteTruncated records in #truncated why a stream has its cut.
func (b *build) noteTruncated(s engine.Sight, stream string, first firn.Revision, v engine.Visible) error {
	isTruncated, isKnown := first > v.Deleted, false
	err := b.db.Each(b.Statement("SELECT first, position NOT NULL FROM #truncated WHERE stream = ?"), func(stmt *sqlite3.Stmt) {
		isKnown = firn.Revision(stmt.ColumnInt64(0)) == first && stmt.ColumnBool(1) == isTruncated
	}, stream)
	if err != nil || isKnown {
		return err
	}
	var firstLost any
	for position, err := range s.Positions(stream, v.Deleted, min(first, v.Deleted+1), s.Head()) {
		if err != nil {
			return err
		}
		firstLost = position
	}
	if first == 0 {
		err = b.db.Run(b.Statement("DELETE FROM #truncated WHERE stream = ?"), stream)
	} else {
		err = b.db.Run(b.Statement("REPLACE INTO #truncated VALUES (?, ?, ?)"), stream, first, firstLost)
	}
	if err != nil {
		return err
	}
	b.changes++
	b.cutsStored += b.db.Changes()
	return b.findFirstTruncated()
}

func (b *build) findFirstTruncated() (err error) {
	b.FirstTruncated, err = b.FirstTruncatedAt(b.db, math.MaxInt64)
	return err
}
