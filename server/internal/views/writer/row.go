package writer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/snapshot"
)

const (
	// cacheBytes bounds the rows that all builds keep in memory, counted as JSON. As Go
	// values they take several times as much.
	cacheBytes  = 32 << 20
	rowOverhead = 256

	versionsBytesMax = 512 << 10 // of ended versions that a build collects before it writes them
)

// row is the state of one key.
type row struct {
	key     string
	state   snapshot.Row // nil: it has failed
	partial bool         // one of its streams has hidden events
	version version
	trail   past.Trail

	lastSource schema.SourceID

	stored        place
	storedSince   firn.Position
	storedPartial bool
	storedValues  []any // only in a view with a search index
	dirty         bool
	bytes         int // about those of the state
}

// version is the values of a row's columns from a position on.
type version struct {
	values  []any // nil: the view has no such row
	partial bool
	since   firn.Position
}

// partialRows is what the version adds to the view's count of partial rows.
func (v *version) partialRows() int64 { return schema.Bool(v.partial && v.values != nil) }

// place is the table that has a key.
type place uint8

const (
	nowhere place = iota
	inRows
	inAbsent
)

// rowCache has the rows that were used last. Their states need not be decoded again.
type rowCache struct {
	rows  map[string]*row
	dirty []*row
	bytes int
}

func newRowCache() rowCache { return rowCache{rows: map[string]*row{}} }

// rowWork is events for one row, in order.
type rowWork struct {
	key     string
	isNew   bool // the key is known to be in no table
	targets []*definition.Target
}

// foldRows folds rows, on several cores if there are many.
func (b *build) foldRows(ctx context.Context, work []rowWork) error {
	return b.inParallel(len(work), func(i int) error {
		r, err := b.changeRow(&work[i])
		for _, t := range work[i].targets {
			if err == nil && r.state != nil {
				err = b.foldEvent(ctx, r, t)
			}
		}
		if err == nil {
			b.measure(r)
		}
		return err
	})
}

// changeRow returns the row for some work, which the next flush will write.
func (b *build) changeRow(w *rowWork) (r *row, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r = b.cache.rows[w.key]; r == nil {
		if r, err = b.loadRow(w.key, w.isNew); err != nil {
			return nil, err
		}
		b.cache.rows[w.key] = r
		b.cache.bytes += rowOverhead + r.bytes
	}
	if changes := r.state != nil || b.HasKey(); changes && !r.dirty {
		r.dirty, b.cache.dirty = true, append(b.cache.dirty, r)
	}
	return r, nil
}

// measure brings the size of the cache up to date after a row has changed.
func (b *build) measure(r *row) {
	bytes := snapshot.RowBytes(r.state) + r.trail.Ledger.Bytes()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cache.bytes, r.bytes = b.cache.bytes+bytes-r.bytes, bytes
}

// evict writes the changed rows, and keeps as many of those that changed last as fill half the cache.
func (b *build) evict() error {
	changed := b.cache.dirty
	if err := b.flush(); err != nil {
		return err
	}
	slices.SortFunc(changed, func(x, y *row) int { return cmp.Compare(y.version.since, x.version.since) })
	kept := newRowCache()
	for _, r := range changed {
		if bytes := kept.bytes + rowOverhead + r.bytes; bytes <= b.cacheBytesMax/2 && b.cache.rows[r.key] == r {
			kept.rows[r.key], kept.bytes = r, bytes
		}
	}
	b.cache = kept
	return nil
}

func (b *build) loadRow(key string, isNew bool) (r *row, err error) {
	r = &row{key: key}
	var state, trail []byte
	failed := false
	if !isNew {
		err = b.db.Each(b.sql.Load, func(stmt *sqlite3.Stmt) {
			r.version = version{since: firn.Position(stmt.ColumnInt64(1)), partial: stmt.ColumnBool(2), values: make([]any, len(b.Columns))}
			for i := range b.Columns {
				r.version.values[i] = schema.PlainValue(stmt, 3+i)
			}
			state, trail = stmt.ColumnBlob(3+len(b.Columns), nil), stmt.ColumnBlob(4+len(b.Columns), nil)
			r.lastSource = schema.SourceID(stmt.ColumnInt64(5 + len(b.Columns)))
			r.stored, r.storedSince, r.partial, r.bytes = inRows, r.version.since, r.version.partial, len(state)
			if r.storedPartial = r.version.partial; b.Search != nil {
				r.storedValues = r.version.values
			}
		}, key)
	}
	if !isNew && err == nil && r.stored == nowhere {
		err = b.db.Each(b.Statement("SELECT failed, partial, trail, last_source FROM #absent WHERE key = ?"), func(stmt *sqlite3.Stmt) {
			state, r.stored, failed, r.partial = []byte("null"), inAbsent, stmt.ColumnBool(0), stmt.ColumnBool(1)
			trail, r.lastSource = stmt.ColumnBlob(2, nil), schema.SourceID(stmt.ColumnInt64(3))
		}, key)
	}
	if err == nil {
		r.trail, err = past.ParseTrail(trail)
	}
	if err != nil || failed {
		return r, err
	}
	if r.state, err = b.StartRow(state); err != nil {
		return nil, fmt.Errorf("%w: %w", schema.ErrStale, err)
	}
	return r, nil
}

// foldEvent applies one event to a row. If the event is at fault, the row fails, not the call.
func (b *build) foldEvent(ctx context.Context, r *row, t *definition.Target) (err error) {
	values, failure, err := b.valuesAfter(ctx, r, t)
	if err != nil {
		return err
	}
	r.partial = r.partial || t.Partial
	before := r.version
	same := slices.Equal(values, before.values) && (values == nil || r.partial == before.partial)
	if !same {
		r.version = version{values, r.partial, t.Position}
	}
	endsVersion := !same && before.values != nil && b.History && !b.isEditable(r)
	morePartial := r.version.partialRows() - before.partialRows()
	if !endsVersion && morePartial == 0 && failure == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if morePartial != 0 && b.DatesPartials() {
		if err := b.addPartial(t.Position, r.key, morePartial); err != nil {
			return err
		}
	}
	if endsVersion {
		ended := past.Ended{Key: r.key, Since: before.since, Until: t.Position, Ordinal: t.Ordinal, Partial: before.partial, Values: before.values, Next: values}
		if err := b.addVersion(r, &ended); err != nil {
			return err
		}
	}
	if failure == nil {
		return nil
	}
	r.state = nil
	if err := b.storeLastValues(r.key, before); err != nil {
		return err
	}
	return b.recordFailure(r.key, &t.Event, failure)
}

// storeLastValues keeps the version that a failure ends; see schema/lastvalues.go.
func (b *build) storeLastValues(key string, v version) error {
	if v.values == nil {
		return nil
	}
	insert := b.Statement("INSERT INTO #last_values VALUES (?, ?, ?" + strings.Repeat(", ?", len(v.values)) + ")")
	return b.db.Run(insert, append([]any{key, v.since, schema.Bool(v.partial)}, v.values...)...)
}

func (b *build) addVersion(r *row, ended *past.Ended) error {
	b.past.Add(&r.trail, ended, b.Horizon)
	if b.past.Buffered() < versionsBytesMax {
		return nil
	}
	return b.flushPast()
}

// recordFailure stores why an event has failed. key is nil if computing it has failed.
func (b *build) recordFailure(key any, e *firn.Event, why error) error {
	b.Failed++
	b.changes++
	return b.db.Run(b.Statement("INSERT INTO #failures VALUES (?, ?, ?, ?, ?, ?)"), e.Position, key, e.Stream, e.Revision, e.Type, fmt.Sprintf("%.1000s", why))
}

// flush writes the rows that have changed, in the order of the table.
func (b *build) flush() error {
	if err := b.flushPast(); err != nil {
		return err
	}
	b.Deferred, b.flushedAt = 0, time.Now()
	slices.SortFunc(b.cache.dirty, func(x, y *row) int { return strings.Compare(x.key, y.key) })
	for _, r := range b.cache.dirty {
		if !r.dirty { // it was reset
			continue
		}
		if err := b.storeRow(r); err != nil {
			return err
		}
		r.dirty = false
	}
	if len(b.cache.dirty) == 0 {
		return nil
	}
	b.cache.dirty = nil
	if err := b.flushWords(); err != nil {
		return err
	}
	return b.trimChanges()
}

func (b *build) storeRow(r *row) error {
	to := inRows
	if r.version.values == nil {
		to = inAbsent
	}
	if err := b.changeWords(r, r.version.values); err != nil {
		return err
	}
	if r.stored != to {
		if err := b.unstore(r.key, r.stored); err != nil {
			return err
		}
	}
	from := r.stored
	if r.stored = to; to == inAbsent {
		b.changes++ // its past may have grown
		return b.db.Run(b.Statement("REPLACE INTO #absent VALUES (?, ?, ?, ?, ?)"), r.key, r.state == nil, r.partial, r.trail.Bytes(), r.lastSource)
	}
	state := b.stateText(r)
	if from == inRows && r.storedSince == r.version.since { // the indexes stay as they are
		return b.db.Run(b.Statement("UPDATE #rows SET state = ?, trail = ?, last_source = ? WHERE key = ?"), state, r.trail.Bytes(), r.lastSource, r.key)
	}
	if from != inRows {
		b.Rows++
	} else {
		b.Partial -= schema.Bool(r.storedPartial)
	}
	b.Partial += schema.Bool(r.version.partial)
	b.changes++
	if err := b.logChange(r.key); err != nil {
		return err
	}
	r.storedSince, r.storedPartial = r.version.since, r.version.partial
	args := append(make([]any, 0, 6+len(b.Columns)), r.key, r.version.since, schema.Bool(r.version.partial))
	return b.db.Run(b.sql.Put, append(append(args, r.version.values...), state, r.trail.Bytes(), r.lastSource)...)
}

// unstore removes a key from a table, if it is there.
func (b *build) unstore(key string, from place) error {
	switch from {
	case inAbsent:
		return b.db.Run(b.Statement("DELETE FROM #absent WHERE key = ?"), key)
	case inRows:
		err := b.db.Each(b.Statement("DELETE FROM #rows WHERE key = ? RETURNING partial"), func(stmt *sqlite3.Stmt) { b.Partial -= stmt.ColumnInt64(0) }, key)
		b.changes++
		if err != nil || b.db.Changes() == 0 {
			return err
		}
		b.Rows--
		return b.logChange(key)
	}
	return nil
}
