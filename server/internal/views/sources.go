package views

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// A view with a key records which events went into which row, so that hiding an event costs only
// that row. Indexes by key and by stream would each be written at a random place for every event,
// and most rows never need them. So new events go to the end of #source_log:
//
//   - A row has the position of its last entry, and each entry that of the row's previous one.
//   - The entries of a stream are found by their positions, which the engine never forgets.
//
// When a row is reset, its entries move to #sources, which has the indexes.
const createSourceLog = `
CREATE TABLE #source_log (position INTEGER PRIMARY KEY, previous INTEGER, key TEXT, stream TEXT, revision INTEGER);`

// logSources records new events after they were folded.
func (b *build) logSources(entries []*entry, keys []rowKey) error {
	insert := b.statement("INSERT INTO #source_log VALUES (?, ?, ?, ?, ?)")
	for i, e := range entries {
		if keys[i].skip {
			continue
		}
		r := b.cache.rows[keys[i].text]
		if err := b.db.exec(insert, e.Position, r.lastSource, r.key, e.Stream, int64(e.Revision)); err != nil {
			return err
		}
		r.lastSource = e.Position
		b.sourcesLogged++
	}
	return nil
}

// addSource records an old event for the next refold of a row.
func (b *build) addSource(key string, e *firn.Event) error {
	return b.db.exec(b.statement("INSERT INTO #sources VALUES (?, ?, ?, ?)"), key, e.Position, e.Stream, int64(e.Revision))
}

// indexSources moves the entries of a row from the log to #sources.
func (b *build) indexSources(r *row) error {
	for r.lastSource != 0 {
		e := firn.Event{Position: r.lastSource}
		err := b.db.each(b.statement("SELECT previous, stream, revision FROM #source_log WHERE position = ?"), func(stmt *sqlite3.Stmt) {
			r.lastSource, e.Stream, e.Revision = firn.Position(stmt.ColumnInt64(0)), stmt.ColumnText(1), firn.Revision(stmt.ColumnInt64(2))
		}, e.Position)
		if err != nil {
			return err
		}
		if r.lastSource >= e.Position {
			return fmt.Errorf("%w: the view %s has lost the source of a row at position %d", errStale, b.Name, e.Position)
		}
		if err := b.db.exec(b.statement("DELETE FROM #source_log WHERE position = ?"), e.Position); err != nil {
			return err
		}
		if err := b.addSource(r.key, &e); err != nil {
			return err
		}
	}
	return nil
}

// resetRowsOf resets the rows into which some revisions of a stream went. After that, all their
// entries are in #sources.
func (b *build) resetRowsOf(s engine.Sight, stream string, from, end firn.Revision) error {
	keys := map[string]bool{}
	add := func(stmt *sqlite3.Stmt) { keys[stmt.ColumnText(0)] = true }
	err := b.db.each(b.statement("SELECT key FROM #sources WHERE stream = ? AND revision >= ? AND revision < ?"), add, stream, int64(from), int64(end))
	if err != nil {
		return err
	}
	for position, err := range s.Positions(stream, from, end, b.position) {
		if err == nil {
			err = b.db.each(b.statement("SELECT key FROM #source_log WHERE position = ?"), add, position)
		}
		if err != nil {
			return err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if err := b.reset(key, 0); err != nil {
			return err
		}
	}
	return nil
}
