package engine

import (
	"context"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Purge makes sure that no file of the store holds what was erased, or what Sweep has
// removed, so it is called after it. A removed event stays in the files in these cases:
//
//   - Sweep was interrupted before it compacted a layer, or removed too little for that.
//   - Mend has cut a layer out of a table, which is a mark on its file.
//   - A table was replaced, and a reader or Verify still uses it.
//   - The index of ids was built before, and has a part of the hashes of its ids.
//   - A table of an interrupted image was kept.
//   - [Cut] has removed its layer, and Pebble has not compacted that yet.
//   - MoveLayers has written a layer's outline, and not removed its events yet.
//   - A page of a replaced object is cached.
//
// It never waits for the bucket; see [Engine.AwaitArchive].
func (e *Engine) Purge(ctx context.Context) error {
	e.purges.turn.Lock()
	defer e.purges.turn.Unlock()
	e.purges.running.Store(true)
	defer e.purges.running.Store(false)
	if err := DropKeptTables(e.fs, e.fs.PathDir(e.data)); err != nil {
		return err
	}
	scope, err := e.beginPurge()
	if err != nil {
		return err
	}
	if err := e.whileOpen(func() error { return e.removeDropped(ctx) }); err != nil {
		return err
	}
	if err := e.clean(ctx, scope); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := e.store.CleanCache(); err != nil {
		return err
	}
	if err := e.UpdateIndexes(ctx, func(int) error { pebbledb.Yield(); return nil }); err != nil {
		return err
	}
	if err := e.rewrite(ctx, scope); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := e.compactCutLayers(ctx); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := e.awaitOldTables(ctx); err != nil {
		return err
	}
	return e.whileOpen(func() error { return e.notePurged(scope.swept) })
}

// compactCutLayers removes the tables of the layers that a cut has deleted.
func (e *Engine) compactCutLayers(ctx context.Context) error {
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixEvent, e.published.Load().Progress.Layer), []byte{keys.PrefixEvent + 1}
	var levels [][]pebble.SSTableInfo
	err := e.whileOpen(func() (err error) {
		levels, err = e.db.SSTables(pebble.WithProperties(), pebble.WithKeyRangeFilter(lower, upper))
		return err
	})
	hasDeletions := func(t pebble.SSTableInfo) bool { return t.Properties.NumDeletions > 0 }
	if err != nil || !slices.ContainsFunc(slices.Concat(levels...), hasDeletions) {
		return err
	}
	return e.compact(ctx, lower, upper)
}

// rewrite rewrites every table that may hold removed content.
func (e *Engine) rewrite(ctx context.Context, scope *purgeScope) error {
	if _, _, err := e.Flush(); err != nil {
		return err
	}
	ranges, err := e.rangesToPurge(scope)
	if err != nil {
		return err
	}
	for _, r := range ranges { // all of them before the first compaction, which flushes them
		if err := e.touch(r.Start); err != nil {
			return err
		}
	}
	for _, r := range ranges {
		if err := e.compact(ctx, r.Start, r.End); err != nil {
			return err
		}
	}
	return nil
}

// touch writes a key as it is. Pebble compacts the lowest level only together
// with a table above it, which this makes.
func (e *Engine) touch(key []byte) error {
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	e.rewriting.Lock()
	defer e.rewriting.Unlock()
	return e.writer.Exclusively(func() error {
		value, err := pebbledb.Get(e.db, key)
		if err != nil {
			return err
		}
		if value == nil {
			return e.db.Delete(key, pebble.NoSync)
		}
		return e.db.Set(key, value, pebble.NoSync)
	})
}

// awaitOldTables waits until the files of tables that were replaced are removed.
func (e *Engine) awaitOldTables(ctx context.Context) error {
	old, err := e.oldTables()
	if err != nil {
		return err
	}
	return e.poll(ctx, func() (bool, error) {
		now, err := e.oldTables()
		old = slices.DeleteFunc(old, func(name string) bool { return !slices.Contains(now, name) })
		return len(old) == 0, err
	})
}

// oldTables returns the names of tables that are not in use, or not yet.
func (e *Engine) oldTables() ([]string, error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	names, err := e.fs.List(e.data)
	if err != nil {
		return nil, err
	}
	tables, err := pebbledb.Tables(e.db)
	used := pebbledb.FileNames(tables)
	return slices.DeleteFunc(names, func(name string) bool {
		return !pebbledb.IsTable(name) || slices.Contains(used, name)
	}), err
}

// pollEvery is how often Purge looks whether what it waits for has ended.
const pollEvery = 20 * time.Millisecond

func (e *Engine) poll(ctx context.Context, done func() (bool, error)) error {
	look := time.NewTicker(pollEvery)
	defer look.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-look.C:
		case <-e.closed:
			return errClosed()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
