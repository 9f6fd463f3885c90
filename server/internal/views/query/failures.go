package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Failures returns a page of the events at which a view has failed. The engine must have reached
// the query's consistency.
func (x *Executor) Failures(ctx context.Context, q firn.ViewFailureQuery, who Caller) (all []firn.ViewFailure, err error) {
	if q.Limit == 0 || q.Limit > firn.ViewFailuresMax {
		q.Limit = firn.ViewFailuresMax
	}
	err = x.readView(ctx, q.View, q.Consistency, who, func(db *schema.DB, t *table, _ *schema.Catalog) (err error) {
		all, err = t.failures(db, q.After, q.Limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// The failures of a range of keys, and those without a key of a range of streams.
const (
	failedRows = " FROM #failures INDEXED BY #failures_key WHERE key >= ?1 AND key < ?2 "
	failedKeys = " FROM #failures INDEXED BY #failures_key WHERE key IS NULL AND stream >= ?1 AND stream < ?2 "
)

// failures returns the caller's first failures after a position. The next page begins after a
// position too, so this one exceeds the limit rather than end within an event.
func (t *table) failures(db *schema.DB, after firn.Position, limit uint64) (all []firn.ViewFailure, _ error) {
	add := func(stmt *sqlite3.Stmt) { all = append(all, schema.ScanFailure(stmt)) }
	after, enough := min(after, schema.Present>>1), int64(limit)+definition.ItemsMax
	if t.permitted == nil {
		err := db.Each(t.Statement("SELECT * FROM #failures WHERE position > ? ORDER BY position, key LIMIT ?"), add, after, enough)
		return firstFailures(all, limit), err
	}
	for selection, ranges := range map[string]keyRanges{failedRows: t.permitted.keys, failedKeys: t.permitted.streams} {
		for i := range ranges {
			if err := t.eachIn(db, ranges[i:i+1], "SELECT *"+selection+"AND position > ?3 ORDER BY position, key LIMIT ?4", add, after, enough); err != nil {
				return nil, err
			}
			all = firstFailures(all, limit)
		}
	}
	return all, nil
}

// firstFailures sorts failures, and cuts them after the event that reaches the limit.
func firstFailures(all []firn.ViewFailure, limit uint64) []firn.ViewFailure {
	slices.SortFunc(all, func(a, b firn.ViewFailure) int {
		return cmp.Or(cmp.Compare(a.Position, b.Position), cmp.Compare(a.Key, b.Key))
	})
	end := min(len(all), int(limit))
	for end < len(all) && all[end].Position == all[end-1].Position {
		end++
	}
	return all[:end]
}
