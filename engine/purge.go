package engine

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Purge makes sure that no file of the store holds what Sweep has removed, so it
// is called after it. A removed event stays in the files in these cases:
//
//   - Sweep was interrupted before it compacted a layer, or removed too little for that.
//   - Mend has cut a layer out of a table, which is a mark on its file.
//   - A table was replaced, and a reader or Verify still uses it.
//   - The index of ids was built before, and has a part of the hashes of its ids.
//   - A table of an interrupted image was kept.
func (e *Engine) Purge(ctx context.Context) error {
	if err := DropKeptTables(e.fs, e.fs.PathDir(e.data)); err != nil {
		return err
	}
	if err := e.UpdateIndexes(ctx, func(int) error { pebbledb.Yield(); return nil }); err != nil {
		return err
	}
	if err := e.rewrite(ctx); err != nil {
		return pebbledb.WrapDamage(err)
	}
	return e.awaitOldTables(ctx)
}

// rewrite rewrites every table that may hold removed content.
func (e *Engine) rewrite(ctx context.Context) error {
	if _, _, err := e.Flush(); err != nil {
		return err
	}
	ranges, err := e.rangesToPurge()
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

// rangesToPurge returns the ranges of keys whose tables may hold removed content. Content
// is in events, snapshots, schedules, and the reasons of groups. The first three are
// deleted, so their tables have deletions, or are only a part of their file.
// The rest is overwritten, which leaves no mark: reasons, and the hashes of content in
// the indexes, in remnants, in the digests of layers and in the chain.
func (e *Engine) rangesToPurge() (ranges []pebble.KeyRange, err error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	// Events are removed from sealed layers only, and no others may be touched.
	open := keys.AppendLayerKey(nil, keys.PrefixEvent, e.published.Load().Progress.Layer)
	if err := e.writer.SaveSealed(); err != nil {
		return nil, err
	}
	levels, err := e.db.SSTables(pebble.WithProperties())
	if err != nil {
		return nil, err
	}
	deleted := []byte{keys.PrefixEvent, keys.PrefixSnapshot, keys.PrefixSchedule}
	overwritten := []byte{keys.PrefixGroup, keys.PrefixTerm, keys.PrefixIDs, keys.PrefixRemoved, keys.PrefixLayer, keys.PrefixMeta}
	for _, t := range slices.Concat(levels...) {
		for _, prefix := range slices.Concat(deleted, overwritten) {
			if slices.Contains(deleted, prefix) && !t.Virtual && t.Properties.NumDeletions == 0 {
				continue
			}
			r := pebble.KeyRange{Start: []byte{prefix}, End: []byte{prefix + 1}}
			if prefix == keys.PrefixEvent {
				r.End = open
			}
			if bytes.Compare(t.Smallest.UserKey, r.Start) > 0 {
				r.Start = t.Smallest.UserKey
			}
			if bytes.Compare(t.Largest.UserKey, r.End) < 0 {
				r.End = append(bytes.Clone(t.Largest.UserKey), 0)
			}
			if bytes.Compare(r.Start, r.End) < 0 {
				ranges = append(ranges, r)
			}
		}
	}
	return ranges, nil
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

// forgetReasons removes the reasons that consumers gave for failures with events
// that are gone, because a reason often quotes the event. Apply never reads them.
func (e *Engine) forgetReasons(ctx context.Context) error {
	for _, g := range e.published.Load().Groups {
		prefix := keys.AppendGroupPrefix(nil, g.Name)
		for from := prefix; from != nil; {
			if err := e.interrupted(ctx); err != nil {
				return err
			}
			var err error
			if from, err = e.forgetSomeReasons(from, keys.PrefixEnd(prefix)); err != nil {
				return err
			}
		}
	}
	return nil
}

// reasonsAtOnce is the number of keys that forgetSomeReasons looks at, since an
// iterator keeps old tables.
const reasonsAtOnce = 256

// forgetSomeReasons returns where to continue, nil at the end.
func (e *Engine) forgetSomeReasons(from, end []byte) (next []byte, err error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	it, err := e.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: end})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	l := &lookup.Reader{DB: e.db, State: e.published.Load()}
	defer l.Close()
	left := reasonsAtOnce
	for ok := it.First(); ok; ok = it.Next() {
		if left--; left < 0 {
			return bytes.Clone(it.Key()), nil
		}
		if _, rest, ok := keys.ParseGroupKey(it.Key()); !ok || len(rest) == 0 || rest[0] != keys.GroupKindAside {
			continue
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		a, err := keys.ParseAside(it.Key(), value)
		if err != nil {
			return nil, err
		}
		if len(a.Reason) == 0 {
			continue
		}
		stream := string(a.Stream)
		_, newest, err := l.Life(stream, l.State.Progress.Head)
		if err != nil {
			return nil, err
		}
		if end, err := l.Gone(stream, newest); err != nil {
			return nil, err
		} else if a.Revision >= end {
			continue
		}
		if err := e.forgetReason(it.Key()); err != nil {
			return nil, err
		}
	}
	return nil, it.Error()
}

// forgetReason removes the reason of an aside, unless Apply has just removed the
// aside.
func (e *Engine) forgetReason(key []byte) error {
	return e.writer.Exclusively(func() error {
		value, err := pebbledb.Get(e.db, key)
		if err != nil || value == nil {
			return err
		}
		a, err := keys.ParseAside(key, value)
		if err != nil {
			return err
		}
		a.Reason = nil
		return e.db.Set(key, keys.AppendAside(nil, &a), pebble.NoSync)
	})
}
