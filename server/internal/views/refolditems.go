package views

import (
	"context"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// With each, the rows that are folded again often share their events. One row after the other, they
// would read an event once for each of its items. So their sources are first queued in #pending, and
// then folded in the order of the log, as a build does. No row is reset before that queue is empty.
const createPending = `
CREATE TABLE #pending (source INTEGER PRIMARY KEY, key TEXT, stream TEXT, revision INTEGER);`

const (
	rowsQueuedAtOnce    = 64
	sourcesFoldedAtOnce = 8 * itemsMax
)

// refoldItems is refold for a view with each.
func (b *build) refoldItems(ctx context.Context, s engine.Sight) error {
	if queued, err := b.queueSources(); queued || err != nil {
		return err
	}
	var sources []source
	var keys []string
	events := 0
	err := b.db.eachWhile(b.statement("SELECT source, key, stream, revision FROM #pending ORDER BY source LIMIT ?"), func(stmt *sqlite3.Stmt) bool {
		src := source{sourceID(stmt.ColumnInt64(0)), stmt.ColumnText(2), firn.Revision(stmt.ColumnInt64(3))}
		if len(sources) == 0 || !src.sameEvent(sources[len(sources)-1]) {
			events++
		}
		sources, keys = append(sources, src), append(keys, stmt.ColumnText(1))
		return events <= b.stride // the budget ends before any further one
	}, sourcesFoldedAtOnce)
	if b.refolds = len(sources) > 0; err != nil || !b.refolds {
		return err
	}
	left := budget{events: b.stride, bytes: stepBytesMax}
	begun, cold := time.Now(), b.mayBeCold()
	var routes []route
	done := 0
	for slow := false; done < len(sources) && !left.spent() && !slow; slow = cold && time.Since(begun) > stepLasts {
		r, n, err := b.storedRoute(ctx, s, sources[done:], keys[done:], &left)
		if err != nil {
			return err
		}
		routes, done = append(routes, r), done+n
	}
	if err := b.db.exec(b.statement("DELETE FROM #pending WHERE source <= ?"), sources[done-1].id); err != nil {
		return err
	}
	return b.timed(len(routes), func() error { return b.foldRows(ctx, b.workOf(routes)) })
}

// queueSources moves some rows from #refolds to #pending, and reports whether there were any.
func (b *build) queueSources() (queued bool, _ error) {
	const next = "(SELECT key FROM #refolds ORDER BY key LIMIT ?)"
	err := b.db.exec(b.statement("INSERT INTO #pending SELECT position, key, stream, revision FROM #sources WHERE key IN "+next), rowsQueuedAtOnce)
	if err == nil {
		err = b.db.exec(b.statement("DELETE FROM #refolds WHERE key IN "+next), rowsQueuedAtOnce)
	}
	return b.db.Changes() > 0, err
}

// storedRoute reads the event of the first source, and returns its targets and how many of the
// sources are its own. An event that is gone has no targets.
func (b *build) storedRoute(ctx context.Context, s engine.Sight, sources []source, keys []string, left *budget) (r route, n int, _ error) {
	first := sources[0]
	for n < len(sources) && sources[n].sameEvent(first) {
		n++
	}
	t, err := b.sourceEvent(ctx, s, first, left)
	if t == nil || err != nil {
		return r, n, err
	}
	t.forRule = new(ruleEvent)
	for i, src := range sources[:n] {
		t.key, t.ordinal = keys[i], int(src.id-b.sourceAt(t.Position))
		if t.items, err = b.storedItems(src.id); err != nil {
			return r, n, err
		}
		r.targets, left.bytes = append(r.targets, *t), left.bytes-len(t.items)
	}
	return r, n, nil
}
