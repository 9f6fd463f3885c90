package writer

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/past"
)

// Writing a row costs more than folding an event, and in one slice of interleaved streams nearly each
// event has another row. So a build that answers no query yet keeps its changed rows in memory over
// several transactions. These commit only its versions and sources, with the position of the rows in
// the file. A build that loses its memory removes all that is later, and continues from there.
// Cuts are committed too: one that changes no row is as right for the earlier position.

// deferMax is how much work can be lost in this way.
const deferMax = 3 * time.Second

// otherChanges counts the writes to all tables but the cuts and those that truncatePast shortens.
func (b *build) otherChanges() int64 {
	return b.db.TotalChanges() - b.blobs.Changes - b.sourcesLogged - b.cutsStored
}

// hidesNothingFolded reports whether a cut moves forwards in a stream that has no row yet, in a view
// without a key.
func (b *build) hidesNothingFolded(stream string, from, to firn.Revision) (bool, error) {
	if to <= from || b.Refolds || b.cache.rows[stream] != nil {
		return false, nil
	}
	r, err := b.loadRow(stream, false)
	return err == nil && r.stored == nowhere, err
}

// mayDefer reports whether a slice may end without writing the rows, given otherChanges at its start.
func (b *build) mayDefer(s engine.Sight, changesBefore int64) bool {
	hasReaders := b.Serving || b.cold.wake == nil || b.Position >= s.Head()
	return !hasReaders && b.otherChanges() == changesBefore && time.Since(b.flushedAt) < deferMax
}

// forgetDeferred returns to what the file has.
func (b *build) forgetDeferred() {
	if b.pass == nil || b.pass.folding != nil { // collecting changes no table, so it can continue
		b.closePass()
		b.Ahead, b.Outdated = 0, b.Outdated || b.Incomplete
	}
	b.Position, b.Deferred, b.words = b.Position-b.Deferred, 0, nil
	b.cache, b.past, b.truncated = newRowCache(), past.NewWriter(b.blobs.Tables(b.Layout)), false
}

// truncatePast must precede the first work after forgetDeferred.
func (b *build) truncatePast() error {
	if b.truncated {
		return nil
	}
	b.truncated = true
	if err := b.db.Run(b.Statement("DELETE FROM #source_log WHERE position >= ?"), b.SourceAt(b.Position+1)); err != nil {
		return err
	}
	if b.HasEach() {
		if err := b.db.Run(b.Statement("DELETE FROM #items WHERE source >= ?"), b.SourceAt(b.Position+1)); err != nil {
			return err
		}
	}
	if err := b.past.Truncate(b.Position); err != nil {
		return err
	}
	return b.past.Flush()
}
