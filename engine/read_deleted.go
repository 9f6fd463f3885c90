package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// KurrentDB's clients expect $all to keep soft-deleted and expired events until a
// scavenge. The methods "with deleted" show these, and never tombstoned or truncated
// ones. Their queries must be for all streams.

// RecordsWithDeleted is like Records.
func (e *Engine) RecordsWithDeleted(ctx context.Context, q firn.Query, now time.Time) iter.Seq2[record.Stored, error] {
	return checkedRecords(func(visit visitor) error { return e.read(ctx, &q, now, alsoDeleted, visit) })
}

// FollowWithDeleted is like Follow.
func (e *Engine) FollowWithDeleted(q firn.Query) (*Follower, error) {
	f, err := e.Follow(q)
	f.withDeleted = true
	return f, err
}

// HiddenWithDeleted is like Hidden.
func (e *Engine) HiddenWithDeleted(events []Place) ([]bool, error) {
	s := e.store.State()
	return e.hiddenAsOf(s, removedAsOf(s), events)
}

// DeletedBefore returns the revision below which a stream's last delete hides all
// events, or 0 if it was never deleted.
func (e *Engine) DeletedBefore(stream string) (firn.Revision, error) {
	life, err := e.newestLife(stream)
	return firn.Revision(life.Deleted), err
}
