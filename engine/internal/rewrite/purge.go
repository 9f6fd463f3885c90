package rewrite

import (
	"context"
	"slices"

	"github.com/firndb/firn/engine/internal/image"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Purge makes sure that no file of the store holds what was erased, or what Sweep has removed, so it
// is called after it. A removed event would otherwise stay in the files in these cases:
//
//   - Sweep was interrupted before it compacted a layer, or removed too little for that.
//   - Repair has excised a layer out of a table, which is a mark on its file.
//   - A table was replaced, and a reader or Verify still uses it.
//   - The index of ids was built before, and has a part of the hashes of its ids.
//   - A table of an interrupted image was kept.
//   - Cut has removed its layer, and Pebble has not compacted that yet.
//   - MoveLayers has written a layer's outline, and not removed its events yet.
//   - A page of a replaced object is cached.
func (rw *Rewriter) Purge(ctx context.Context) error {
	rw.purging.Lock()
	defer rw.purging.Unlock()
	rw.Purging.Store(true)
	defer rw.Purging.Store(false)
	if err := image.DropKept(rw.FS, rw.Dir); err != nil {
		return err
	}
	scope, err := rw.beginPurge()
	if err != nil {
		return err
	}
	if err := rw.completeDrop(ctx); err != nil {
		return err
	}
	if err := rw.redact(ctx, scope); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := rw.Archive.CleanCache(); err != nil {
		return err
	}
	if err := rw.IDIndex.Update(ctx, func(int) error { pebbledb.Yield(); return nil }); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := rw.rewriteTables(ctx, scope); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := rw.compactCutLayers(ctx); err != nil {
		return pebbledb.WrapDamage(err)
	}
	if err := rw.awaitOldTables(ctx); err != nil {
		return err
	}
	return rw.WhileOpen(func() error { return rw.notePurged(scope.swept) })
}

// compactCutLayers removes the tables of the layers that a cut has deleted.
func (rw *Rewriter) compactCutLayers(ctx context.Context) error {
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixEvent, rw.State().Progress.Layer), []byte{keys.PrefixEvent + 1}
	var tables []pebbledb.Table
	err := rw.WhileOpen(func() (err error) {
		tables, err = rw.DB.Tables(pebbledb.TableQuery{Overlapping: pebbledb.KeyRange{Start: lower, End: upper}, CountDeletions: true})
		return err
	})
	hasDeletions := func(t pebbledb.Table) bool { return t.Deletions > 0 }
	if err != nil || !slices.ContainsFunc(tables, hasDeletions) {
		return err
	}
	return rw.compact(ctx, lower, upper)
}

// rewriteTables rewrites every table that may hold removed content.
func (rw *Rewriter) rewriteTables(ctx context.Context, scope *purgeScope) error {
	if err := rw.WhileOpen(rw.Flush); err != nil {
		return err
	}
	ranges, err := rw.rangesToPurge(scope)
	if err != nil {
		return err
	}
	for _, r := range ranges { // all of them before the first compaction, which flushes them
		if err := rw.touch(r.Start); err != nil {
			return err
		}
	}
	for _, r := range ranges {
		if err := rw.compact(ctx, r.Start, r.End); err != nil {
			return err
		}
	}
	return nil
}

// touch writes a key as it is. Pebble compacts the lowest level only together
// with a table above it, which this makes.
func (rw *Rewriter) touch(key []byte) error {
	write := func() error {
		value, err := pebbledb.Get(rw.DB, key)
		if err != nil {
			return err
		}
		if value == nil {
			return rw.DB.Delete(key)
		}
		return rw.DB.Set(key, value)
	}
	return rw.withChangeLock(func() error { return rw.Writer.Exclusively(write) })
}

// awaitOldTables waits until the files of tables that were replaced are removed.
func (rw *Rewriter) awaitOldTables(ctx context.Context) error {
	old, err := rw.oldTables()
	if err != nil {
		return err
	}
	return rw.Poll(ctx, func() (bool, error) {
		now, err := rw.oldTables()
		old = slices.DeleteFunc(old, func(name string) bool { return !slices.Contains(now, name) })
		return len(old) == 0, err
	})
}

// oldTables returns the names of tables that are not in use, or not yet.
func (rw *Rewriter) oldTables() ([]string, error) {
	if err := rw.Enter(); err != nil {
		return nil, err
	}
	defer rw.Leave()
	names, err := rw.FS.List(rw.DataDir)
	if err != nil {
		return nil, err
	}
	tables, err := rw.DB.Tables(pebbledb.TableQuery{})
	used := pebbledb.FileNames(tables)
	return slices.DeleteFunc(names, func(name string) bool {
		return !pebbledb.IsTable(name) || slices.Contains(used, name)
	}), err
}
