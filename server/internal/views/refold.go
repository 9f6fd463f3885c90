package views

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// reset removes a row with its past, and has it folded again from a revision or position on.
func (b *build) reset(key string, next int64) error {
	r, err := b.cachedOrStored(key)
	if err != nil {
		return err
	}
	delete(b.cache.rows, key)
	r.dirty, b.refolds = false, true
	if err := b.removeVersions(r); err != nil {
		return err
	}
	if err := b.indexSources(r); err != nil {
		return err
	}
	if err := b.unstore(key, r.stored); err != nil {
		return err
	}
	if err := b.db.exec(b.statement("DELETE FROM #partials WHERE key = ?"), key); err != nil {
		return err
	}
	if err := b.dropFailures("DELETE FROM #failures WHERE key = ?", key); err != nil {
		return err
	}
	return b.db.exec(b.statement("REPLACE INTO #refolds VALUES (?, ?)"), key, next)
}

func (b *build) cachedOrStored(key string) (*row, error) {
	if r := b.cache.rows[key]; r != nil {
		return r, nil
	}
	return b.loadRow(key, false)
}

func (b *build) removeVersions(r *row) error {
	if b.flatPast {
		return b.removeFlatVersions(r.key)
	}
	return b.past.Remove(&r.trail, b.horizon)
}

// refold folds the next events of the rows that were reset.
func (b *build) refold(ctx context.Context, s engine.Sight) error {
	var work []rowWork
	var starts []int64
	err := b.db.each(b.statement("SELECT key, next FROM #refolds LIMIT ?"), func(stmt *sqlite3.Stmt) {
		work, starts = append(work, rowWork{key: stmt.ColumnText(0)}), append(starts, stmt.ColumnInt64(1))
	}, int64(b.stride/4))
	left := budget{events: b.stride, bytes: stepBytesMax}
	begun, cold := time.Now(), b.mayBeCold()
	for i := 0; i < len(work) && err == nil && !left.spent(); i++ {
		if cold && i > 0 && time.Since(begun) > stepLasts {
			break
		}
		var next int64
		if work[i].entries, next, err = b.eventsOf(ctx, s, work[i].key, starts[i], &left); err != nil {
			break
		}
		if left.spent() {
			err = b.db.exec(b.statement("UPDATE #refolds SET next = ? WHERE key = ?"), next, work[i].key)
		} else {
			err = b.db.exec(b.statement("DELETE FROM #refolds WHERE key = ?"), work[i].key)
		}
	}
	if b.refolds = len(work) > 0; err != nil {
		return err
	}
	work = slices.DeleteFunc(work, func(w rowWork) bool { return len(w.entries) == 0 })
	return b.timed(b.stride-left.events, func() error { return b.foldRows(ctx, work) })
}

// budget is how much a step may still read.
type budget struct{ events, bytes int }

func (b *budget) spent() bool { return b.events <= 0 || b.bytes <= 0 }

// eventsOf returns a row's events, upcast, from a revision or position on, and where to
// continue. They are all that are left unless the budget is spent.
func (b *build) eventsOf(ctx context.Context, s engine.Sight, key string, start int64, left *budget) (entries []*entry, next int64, err error) {
	type source struct {
		stream    string
		from, end firn.Revision
		position  int64
	}
	sources := []source{{stream: key, from: firn.Revision(start), end: math.MaxInt64}}
	if b.key != nil {
		sources = nil
		err = b.db.each(b.statement("SELECT stream, revision, position FROM #sources WHERE key = ? AND position >= ? ORDER BY position LIMIT ?"), func(stmt *sqlite3.Stmt) {
			revision := firn.Revision(stmt.ColumnInt64(1))
			sources = append(sources, source{stmt.ColumnText(0), revision, revision + 1, stmt.ColumnInt64(2)})
		}, key, start, int64(left.events))
	}
	for i := 0; i < len(sources) && err == nil && !left.spent(); i++ {
		src, before := sources[i], len(entries)
		entries, err = b.appendKept(ctx, s, entries, src.stream, src.from, src.end, left)
		switch {
		case b.key != nil && len(entries) == before: // it is gone, and counts against the LIMIT above
			next, left.events = src.position+1, left.events-1
		case b.key != nil:
			next = src.position + 1
		case len(entries) > before:
			next = int64(entries[len(entries)-1].Revision) + 1
		}
	}
	return entries, next, err
}

// appendKept appends events of a stream until the budget is spent.
func (b *build) appendKept(ctx context.Context, s engine.Sight, entries []*entry, stream string, from, end firn.Revision, left *budget) ([]*entry, error) {
	c, err := b.cutOf(stream)
	if err != nil {
		return nil, err
	}
	for stored, err := range b.kept(ctx, s, stream, from, end) {
		e := &entry{partial: c.first > 0}
		if err == nil {
			e.Event, err = b.decoder.Stored(&stored)
		}
		if err == nil {
			err = b.upcast(ctx, e)
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
		if left.events, left.bytes = left.events-1, left.bytes-len(stored.Bytes); left.spent() {
			break
		}
	}
	return entries, nil
}
