package writer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// A view with a key records which events went into which row, so that hiding an event costs only
// that row. Indexes by key and by stream would each be written at a random place for every event,
// and most rows never need them. So new events go to the end of #source_log:
//
//   - A row has the position of its last entry, and each entry that of the row's previous one.
//   - The entries of a stream are found by their positions, which the engine never forgets.
//
// When a row is reset, its entries move to #sources, which has the indexes.

// source is an event that went into a row.
type source struct {
	id       schema.SourceID
	stream   string
	revision firn.Revision
}

func (s source) sameEvent(other source) bool {
	return s.stream == other.stream && s.revision == other.revision
}

// storeItems returns the source of a target, and stores its items if it has any.
func (b *build) storeItems(t *definition.Target) (source, error) {
	src := source{b.SourceAt(t.Position) + schema.SourceID(t.Ordinal), t.Stream, t.Revision}
	if !b.HasEach() {
		return src, nil
	}
	b.sourcesLogged++
	return src, b.db.Run(b.Statement("INSERT INTO #items VALUES (?, ?)"), src.id, t.Items)
}

func (b *build) storedItems(id schema.SourceID) (items []byte, err error) {
	err = b.db.Each(b.Statement("SELECT items FROM #items WHERE source = ?"), func(stmt *sqlite3.Stmt) { items = stmt.ColumnBlob(0, nil) }, id)
	if err == nil && items == nil {
		err = b.errLostSource(id)
	}
	return items, err
}

func (b *build) errLostSource(id schema.SourceID) error {
	return fmt.Errorf("%w: the view %s has lost source %d of a row", schema.ErrStale, b.Name, id)
}

// logSources records new events after they were folded.
func (b *build) logSources(routes []definition.Route) error {
	insert := b.Statement("INSERT INTO #source_log VALUES (?, ?, ?, ?, ?)")
	for _, route := range routes {
		for i := range route.Targets {
			r := b.cache.rows[route.Targets[i].Key]
			src, err := b.storeItems(&route.Targets[i])
			if err == nil {
				err = b.db.Run(insert, src.id, r.lastSource, r.key, src.stream, int64(src.revision))
			}
			if err != nil {
				return err
			}
			r.lastSource = src.id
			b.sourcesLogged++
		}
	}
	return nil
}

// restoreSource records the keys of an old event. The caller must reset their rows.
func (b *build) restoreSource(ctx context.Context, e *definition.Entry) error {
	routes, err := b.routesOf(ctx, []*definition.Entry{e})
	if err != nil {
		return err
	}
	for _, t := range routes[0].Targets {
		src, err := b.storeItems(&t)
		if err == nil {
			err = b.addSource(t.Key, src)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addSource records an old event for the next refold of a row.
func (b *build) addSource(key string, src source) error {
	return b.db.Run(b.Statement("INSERT INTO #sources VALUES (?, ?, ?, ?)"), key, src.id, src.stream, int64(src.revision))
}

// sourcesOf returns the next sources of a row that was reset.
func (b *build) sourcesOf(key string, from schema.SourceID, limit int) (all []source, err error) {
	err = b.db.Each(b.Statement("SELECT position, stream, revision FROM #sources WHERE key = ? AND position >= ? ORDER BY position LIMIT ?"), func(stmt *sqlite3.Stmt) {
		all = append(all, source{schema.SourceID(stmt.ColumnInt64(0)), stmt.ColumnText(1), firn.Revision(stmt.ColumnInt64(2))})
	}, key, from, int64(limit))
	return all, err
}

// indexSources moves the entries of a row from the log to #sources.
func (b *build) indexSources(r *row) error {
	for r.lastSource != 0 {
		src := source{id: r.lastSource}
		err := b.db.Each(b.Statement("SELECT previous, stream, revision FROM #source_log WHERE position = ?"), func(stmt *sqlite3.Stmt) {
			r.lastSource, src.stream, src.revision = schema.SourceID(stmt.ColumnInt64(0)), stmt.ColumnText(1), firn.Revision(stmt.ColumnInt64(2))
		}, src.id)
		if err != nil {
			return err
		}
		if r.lastSource >= src.id {
			return b.errLostSource(src.id)
		}
		if err := b.db.Run(b.Statement("DELETE FROM #source_log WHERE position = ?"), src.id); err != nil {
			return err
		}
		if err := b.addSource(r.key, src); err != nil {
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
	err := b.db.Each(b.Statement("SELECT key FROM #sources WHERE stream = ? AND revision >= ? AND revision < ?"), add, stream, int64(from), int64(end))
	if err != nil {
		return err
	}
	for position, err := range s.Positions(stream, from, end, b.Position) {
		if err == nil {
			err = b.db.Each(b.Statement("SELECT key FROM #source_log WHERE position >= ? AND position < ?"), add, b.SourceAt(position), b.SourceAt(position+1))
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
