package writer

import (
	"context"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// With each, the rows that are folded again often share their events. One row after the other, they
// would read an event once for each of its items. So their sources are first queued in #pending, and
// then folded in the order of the log, as a build does. No row is reset before that queue is empty.

const (
	rowsQueuedAtOnce    = 64
	sourcesFoldedAtOnce = 8 * definition.ItemsMax
)

// refoldItems is refold for a view with each.
func (b *build) refoldItems(ctx context.Context, s engine.Sight) error {
	if queued, err := b.queueSources(); queued || err != nil {
		return err
	}
	var sources []source
	var keys []string
	events := 0
	err := b.db.EachWhile(b.Statement("SELECT source, key, stream, revision FROM #pending ORDER BY source LIMIT ?"), func(stmt *sqlite3.Stmt) bool {
		src := source{schema.SourceID(stmt.ColumnInt64(0)), stmt.ColumnText(2), firn.Revision(stmt.ColumnInt64(3))}
		if len(sources) == 0 || !src.sameEvent(sources[len(sources)-1]) {
			events++
		}
		sources, keys = append(sources, src), append(keys, stmt.ColumnText(1))
		return events <= b.stride // the budget ends before any further one
	}, sourcesFoldedAtOnce)
	if b.Refolds = len(sources) > 0; err != nil || !b.Refolds {
		return err
	}
	left := budget{events: b.stride, bytes: stepBytesMax}
	begun, cold := time.Now(), b.mayBeCold()
	var routes []definition.Route
	done := 0
	for slow := false; done < len(sources) && !left.spent() && !slow; slow = cold && time.Since(begun) > stepLasts {
		r, n, err := b.storedRoute(ctx, s, sources[done:], keys[done:], &left)
		if err != nil {
			return err
		}
		routes, done = append(routes, r), done+n
	}
	if err := b.db.Run(b.Statement("DELETE FROM #pending WHERE source <= ?"), sources[done-1].id); err != nil {
		return err
	}
	return b.timed(len(routes), func() error { return b.foldRows(ctx, workOf(b.Plan, routes)) })
}

// queueSources moves some rows from #refolds to #pending, and reports whether there were any.
func (b *build) queueSources() (queued bool, _ error) {
	const next = "(SELECT key FROM #refolds ORDER BY key LIMIT ?)"
	err := b.db.Run(b.Statement("INSERT INTO #pending SELECT position, key, stream, revision FROM #sources WHERE key IN "+next), rowsQueuedAtOnce)
	if err == nil {
		err = b.db.Run(b.Statement("DELETE FROM #refolds WHERE key IN "+next), rowsQueuedAtOnce)
	}
	return b.db.Changes() > 0, err
}

// storedRoute reads the event of the first source, and returns its targets and how many of the
// sources are its own. An event that is gone has no targets.
func (b *build) storedRoute(ctx context.Context, s engine.Sight, sources []source, keys []string, left *budget) (r definition.Route, n int, _ error) {
	first := sources[0]
	for n < len(sources) && sources[n].sameEvent(first) {
		n++
	}
	run, err := b.sourceRun(ctx, s, first, first.revision+1, left)
	if len(run) == 0 {
		return r, n, err
	}
	t := run[0]
	t.ShareRuleEvent()
	for i, src := range sources[:n] {
		t.Key, t.Ordinal = keys[i], int(src.id-b.SourceAt(t.Position))
		if t.Items, err = b.storedItems(src.id); err != nil {
			return r, n, err
		}
		r.Targets, left.bytes = append(r.Targets, *t), left.bytes-len(t.Items)
	}
	return r, n, nil
}
