package writer

import (
	"fmt"
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/schema"
)

// noteTruncated records in #truncated why a stream of a view with a key has its cut.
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

// loadTruncated completes #truncated after the file was opened. An earlier release may have begun the
// build, or have moved its cuts after a rollback.
func (b *build) loadTruncated(s engine.Sight) error {
	if !b.HasKey() {
		return nil
	}
	err := b.AddTruncatedTable(b.db)
	for after, more := "", true; more && err == nil; {
		after, more, err = b.completeTruncated(s, after)
	}
	if schema.IsFull(err) {
		return fmt.Errorf("%w: its conversion failed: %w", schema.ErrStale, err)
	} else if err != nil {
		return err
	}
	return b.findFirstTruncated()
}

// completeTruncated does some of the streams after one, in a transaction.
func (b *build) completeTruncated(s engine.Sight, after string) (last string, more bool, _ error) {
	const streamsMax = 4096
	var streams []string
	var cuts []firn.Revision
	err := b.db.Each(b.Statement(`SELECT stream, c.first FROM #cuts c LEFT JOIN #truncated t USING (stream)
		WHERE stream > ? AND c.first <> ifnull(t.first, 0) ORDER BY stream LIMIT ?`), func(stmt *sqlite3.Stmt) {
		streams, cuts = append(streams, stmt.ColumnText(0)), append(cuts, firn.Revision(stmt.ColumnInt64(1)))
	}, after, streamsMax)
	if err != nil || len(streams) == 0 {
		return "", false, err
	}
	visible, err := s.Visible(streams)
	if err != nil {
		return "", false, err
	}
	err = b.db.Exec("BEGIN IMMEDIATE")
	for i := 0; i < len(streams) && err == nil; i++ {
		err = b.noteTruncated(s, streams[i], cuts[i], visible[i])
	}
	if err != nil {
		return "", false, err // closing the file rolls it back
	}
	return streams[len(streams)-1], true, b.db.Exec("COMMIT")
}
