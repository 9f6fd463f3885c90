package writer

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// reset removes a row with its past, and has it folded again from a revision or source on.
func (b *build) reset(key string, next int64) error {
	r, err := b.cachedOrStored(key)
	if err != nil {
		return err
	}
	return b.resetRow(r, next)
}

func (b *build) resetRow(r *row, next int64) error {
	key := r.key
	delete(b.cache.rows, key)
	r.dirty, b.Refolds = false, true
	if err := b.past.Remove(&r.trail, b.Horizon); err != nil {
		return err
	}
	if err := b.indexSources(r); err != nil {
		return err
	}
	if err := b.removeWords(r); err != nil {
		return err
	}
	if err := b.unstore(key, r.stored); err != nil {
		return err
	}
	if err := b.db.Run(b.Statement("DELETE FROM #partials WHERE key = ?"), key); err != nil {
		return err
	}
	if err := b.removeMark(key); err != nil {
		return err
	}
	if err := b.dropFailures("DELETE FROM #failures WHERE key = ?", key); err != nil {
		return err
	}
	return b.db.Run(b.Statement("REPLACE INTO #refolds VALUES (?, ?)"), key, next)
}

func (b *build) cachedOrStored(key string) (*row, error) {
	if r := b.cache.rows[key]; r != nil {
		return r, nil
	}
	return b.loadRow(key, false)
}

// refold folds the next events of the rows that were reset.
func (b *build) refold(ctx context.Context, s engine.Sight) error {
	b.GathersUntil = 0 // no cut may move while a row is half folded
	if b.HasEach() {
		return b.refoldItems(ctx, s)
	}
	var work []rowWork
	var starts []int64
	err := b.db.Each(b.Statement("SELECT key, next FROM #refolds LIMIT ?"), func(stmt *sqlite3.Stmt) {
		work, starts = append(work, rowWork{key: stmt.ColumnText(0)}), append(starts, stmt.ColumnInt64(1))
	}, int64(b.stride/4))
	left := budget{events: b.stride, bytes: stepBytesMax}
	begun, cold := time.Now(), b.mayBeCold()
	for i := 0; i < len(work) && err == nil && !left.spent(); i++ {
		if cold && i > 0 && time.Since(begun) > stepLasts {
			break
		}
		var next int64
		if work[i].targets, next, err = b.eventsOf(ctx, s, work[i].key, starts[i], &left); err != nil {
			break
		}
		if left.spent() {
			err = b.db.Run(b.Statement("UPDATE #refolds SET next = ? WHERE key = ?"), next, work[i].key)
		} else {
			err = b.db.Run(b.Statement("DELETE FROM #refolds WHERE key = ?"), work[i].key)
		}
	}
	if b.Refolds = len(work) > 0; err != nil {
		return err
	}
	work = slices.DeleteFunc(work, func(w rowWork) bool { return len(w.targets) == 0 })
	return b.timed(b.stride-left.events, func() error { return b.foldRows(ctx, work) })
}

// budget is how much a step may still read.
type budget struct{ events, bytes int }

func (b *budget) spent() bool { return b.events <= 0 || b.bytes <= 0 }

// eventsOf returns a row's events, upcast, from a revision or source on, and where to continue. They
// are all that are left unless the budget is spent.
func (b *build) eventsOf(ctx context.Context, s engine.Sight, key string, start int64, left *budget) (targets []*definition.Target, next int64, err error) {
	if !b.HasKey() {
		targets, err = b.appendKept(ctx, s, nil, key, firn.Revision(start), math.MaxInt64, left)
		if len(targets) > 0 {
			next = int64(targets[len(targets)-1].Revision) + 1
		}
		return slices.DeleteFunc(targets, func(t *definition.Target) bool { return b.PassesOver(t.Entry) }), next, err
	}
	sources, err := b.sourcesOf(key, schema.SourceID(start), left.events)
	if err != nil {
		return nil, 0, err
	}
	return b.sourceEvents(ctx, s, sources, left)
}

// sourceEvents is eventsOf for some sources. It reads consecutive revisions of a stream together.
func (b *build) sourceEvents(ctx context.Context, s engine.Sight, sources []source, left *budget) (targets []*definition.Target, next int64, _ error) {
	const runMax = 32 // what is read ahead is lost if the budget ends first
	type event struct {
		stream   string
		revision firn.Revision
	}
	wanted, read := make(map[event]bool, len(sources)), make(map[event]*definition.Target, len(sources))
	for _, src := range sources {
		wanted[event{src.stream, src.revision}] = true
	}
	for _, src := range sources {
		first := event{src.stream, src.revision}
		if read[first] == nil {
			if left.spent() {
				break
			}
			end := first
			for wanted[end] && end.revision < first.revision+runMax {
				end.revision++
			}
			run, err := b.sourceRun(ctx, s, src, end.revision, left)
			if err != nil {
				return nil, 0, err
			}
			for _, t := range run {
				read[event{t.Stream, t.Revision}] = t
			}
		}
		if t := read[first]; t != nil {
			targets = append(targets, t)
		}
		next = int64(src.id) + 1
	}
	return targets, next, nil
}

// sourceRun returns a stream's events from a source to before a revision, with what their rules need of
// the memory. It returns none if the source is gone, and fewer if the budget is spent.
func (b *build) sourceRun(ctx context.Context, s engine.Sight, src source, end firn.Revision, left *budget) ([]*definition.Target, error) {
	run, err := b.appendKept(ctx, s, nil, src.stream, src.revision, end, left)
	if len(run) == 0 || run[0].Revision != src.revision {
		left.events-- // it counts against the number of sources
		return nil, err
	}
	if !b.Remembers() {
		return run, nil
	}
	for _, t := range run {
		if t.Memory = (&definition.Memory{}); b.RuleRemembers(&t.Event) {
			if t.Memory, err = b.memoryAt(t.Stream, t.Revision); err != nil {
				return nil, err
			}
		}
		left.bytes -= len(t.Memory.State)
	}
	return run, nil
}

// appendKept appends events of a stream until the budget is spent.
func (b *build) appendKept(ctx context.Context, s engine.Sight, targets []*definition.Target, stream string, from, end firn.Revision, left *budget) ([]*definition.Target, error) {
	c, err := b.cutOf(stream)
	if err != nil {
		return nil, err
	}
	for stored, err := range b.kept(ctx, s, stream, from, end) {
		e := &definition.Entry{Partial: c.first > 0}
		if err == nil {
			e.Event, err = b.decoder.Stored(&stored)
		}
		if err == nil {
			err = b.Upcast(ctx, e)
		}
		if err == nil {
			err = b.loadRouteMark(e)
		}
		if err != nil {
			return nil, err
		}
		targets = append(targets, &definition.Target{Entry: e})
		if left.events, left.bytes = left.events-1, left.bytes-len(stored.Bytes); left.spent() {
			break
		}
	}
	return targets, nil
}
