package writer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/deploy/dryrun"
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
// When a row is reset, its entries move to #sources, which has the indexes. Edits of a ledger break the
// chain of entries, so those of its events are found through the ledger.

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

// restoreSource records the keys of an old event. The caller must revise their rows.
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
		if err == nil {
			err = b.insertContribution(ctx, &t)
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
	for n := 1; r.lastSource != 0 && !b.isInLedger(r, r.lastSource); n++ {
		if n == dryrun.WideRowEvents { // a wide row may have few versions, as under a maximum
			b.announceRefold()
		}
		previous, err := b.indexSource(r.key, r.lastSource)
		if err != nil {
			return err
		}
		if previous >= r.lastSource {
			return b.errLostSource(r.lastSource)
		}
		r.lastSource = previous
	}
	return b.removeLedger(r)
}

// indexSource moves one entry. It returns the row's previous one, or id if the log has no such entry.
func (b *build) indexSource(key string, id schema.SourceID) (previous schema.SourceID, _ error) {
	src, previous := source{id: id}, id
	err := b.db.Each(b.Statement("SELECT previous, stream, revision FROM #source_log WHERE position = ?"), func(stmt *sqlite3.Stmt) {
		previous, src.stream, src.revision = schema.SourceID(stmt.ColumnInt64(0)), stmt.ColumnText(1), firn.Revision(stmt.ColumnInt64(2))
	}, id)
	if err != nil || previous == id {
		return id, err
	}
	if err := b.db.Run(b.Statement("DELETE FROM #source_log WHERE position = ?"), id); err != nil {
		return id, err
	}
	return previous, b.addSource(key, src)
}

// dropLogged removes a source from the log, if it is there.
func (b *build) dropLogged(id schema.SourceID) error {
	if err := b.db.Run(b.Statement("DELETE FROM #source_log WHERE position = ?"), id); err != nil || !b.HasEach() {
		return err
	}
	return b.db.Run(b.Statement("DELETE FROM #items WHERE source = ?"), id)
}

// reviseRowsOf edits or resets the rows into which some revisions of a stream went. Those before first
// leave their rows and the log, and the caller must drop their routes.
func (b *build) reviseRowsOf(s engine.Sight, stream string, from, end, first firn.Revision) error {
	const revisionsAtOnce = 4096
	for more := true; more && from < end; from += revisionsAtOnce {
		byKey, revisions, err := b.sourcesIn(s, stream, from, min(end, from+revisionsAtOnce))
		if err != nil {
			return err
		}
		for _, key := range slices.Sorted(maps.Keys(byKey)) {
			if err := b.reviseRow(key, byKey[key], first); err != nil {
				return err
			}
		}
		more = revisions == revisionsAtOnce
	}
	return nil
}

// sourcesIn returns the sources among some revisions of a stream, and how many of these the build has passed.
func (b *build) sourcesIn(s engine.Sight, stream string, from, end firn.Revision) (byKey map[string][]source, revisions int, _ error) {
	byKey = map[string][]source{}
	add := func(stmt *sqlite3.Stmt) {
		key := stmt.ColumnText(0)
		byKey[key] = append(byKey[key], source{schema.SourceID(stmt.ColumnInt64(1)), stream, firn.Revision(stmt.ColumnInt64(2))})
	}
	revisions, err := b.EachSource(b.db, s.Positions(stream, from, end, b.Position), stream, from, end, add)
	return byKey, revisions, err
}
