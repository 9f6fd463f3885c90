package writer

import (
	"context"
	"fmt"
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

const latestRevision firn.Revision = math.MaxInt64

// remember upcasts the next events of some streams, and gives each its memory.
func (b *build) remember(ctx context.Context, entries []*definition.Entry) error {
	var streams [][]*definition.Entry
	var stored []*definition.Memory
	places := map[string]int{}
	for _, e := range entries {
		place, found := places[e.Stream]
		if !found {
			m, err := b.memoryAt(e.Stream, latestRevision)
			if err != nil {
				return err
			}
			place, places[e.Stream] = len(streams), len(streams)
			streams, stored = append(streams, nil), append(stored, m)
		}
		streams[place] = append(streams[place], e)
	}
	err := b.inParallel(len(streams), func(i int) (err error) {
		m := stored[i]
		for _, e := range streams[i] {
			if err := b.Upcast(ctx, e); err != nil {
				return err
			}
			if m, err = b.MemoryAfter(ctx, m, e); err != nil {
				return err
			}
			e.Memory = m
		}
		return nil
	})
	for i := 0; i < len(streams) && err == nil; i++ {
		err = b.storeMemories(stored[i], streams[i])
	}
	return err
}

// memoryAt returns the last stored memory of a stream up to a revision.
func (b *build) memoryAt(stream string, revision firn.Revision) (*definition.Memory, error) {
	m := &definition.Memory{}
	sql := b.Statement("SELECT revision, state, failure FROM #remembered WHERE stream = ? AND key <= ? ORDER BY key DESC LIMIT 1")
	err := b.db.Each(sql, func(stmt *sqlite3.Stmt) {
		m.Revision, m.State, m.Failure = firn.Revision(stmt.ColumnInt64(0)), stmt.ColumnBlob(1, nil), stmt.ColumnText(2)
		m.Erased = stmt.ColumnType(2) == sqlite3.NULL
	}, stream, int64(revision))
	if err != nil || len(m.State) == 0 {
		return m, err
	}
	if m.Value, err = jq.Decode(m.State); err != nil {
		return nil, fmt.Errorf("%w: %w", schema.ErrStale, err)
	}
	return m, nil
}

// storeMemories takes the new events of one stream, and its memory before them.
func (b *build) storeMemories(before *definition.Memory, entries []*definition.Entry) error {
	store := func(conflict string, key firn.Revision, e *definition.Entry) error {
		sql := b.Statement("INSERT OR " + conflict + " INTO #remembered VALUES (?, ?, ?, ?, ?)")
		var failure any = e.Memory.Failure
		if e.Memory.Erased {
			failure = nil
		}
		return b.db.Run(sql, e.Stream, int64(key), int64(e.Memory.Revision), e.Memory.State, failure)
	}
	var kept *definition.Memory
	for _, e := range entries {
		if e.Memory == kept || e.Memory.State == nil || !b.RuleRemembers(&e.Event) {
			continue
		}
		if err := store("IGNORE", e.Memory.Revision, e); err != nil {
			return err
		}
		kept = e.Memory
	}
	if last := entries[len(entries)-1]; last.Memory != before {
		return store("REPLACE", latestRevision, last)
	}
	return nil
}

// forget removes what the routes of a stream's next events depend on.
func (b *build) forget(stream string) error {
	if b.Replaces() {
		if err := b.storeList(stream, nil); err != nil {
			return err
		}
	}
	if !b.Remembers() {
		return nil
	}
	return b.db.Run(b.Statement("DELETE FROM #remembered WHERE stream = ?"), stream)
}

// rerouteStream computes the memories, list and routes of a stream again, and revises its old and its
// new rows. The build had folded the stream from one revision on, and is to fold it from another.
func (b *build) rerouteStream(ctx context.Context, s engine.Sight, stream string, from, to firn.Revision) error {
	if err := b.reviseRowsOf(s, stream, from, math.MaxInt64, math.MaxInt64); err != nil {
		return err
	}
	if err := b.dropRoutes(stream, 0, math.MaxInt64); err != nil {
		return err
	}
	if err := b.forget(stream); err != nil {
		return err
	}
	if err := b.addSources(ctx, s, stream, to, math.MaxInt64); err != nil {
		return err
	}
	return b.reviseRowsOf(s, stream, to, math.MaxInt64, to)
}
