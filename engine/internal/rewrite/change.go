package rewrite

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// change is one edit of a sealed layer.
type change struct {
	// Set by changeLayer.
	layer  *keys.Layer
	db     pebbledb.Reader
	reader *lookup.Reader // of the newest state; it cannot reach the bucket
	batch  pebbledb.Batch

	// Set by the edit.
	table         *eventTable              // replaces all of the layer's events, before the batch is committed
	before, after []lookup.Event           // all versions of the events that change, and those that stay
	digests       map[uint32]record.Digest // the new ones, by place in the layer
	growth        int64                    // of the records' bytes, with these digests
	move          move
	idIndex       idIndexAction
	scope         *purgeScope // of the purge that makes the change, or nil
}

// move says where a layer is read from after a change.
type move uint8

const (
	stays move = iota
	toBucket
	toDisk
)

// idIndexAction says what becomes of the file of the id index that covers a layer. The file has
// hashes of the layer's ids and of its digest. The default is always right, and the most expensive.
type idIndexAction uint8

const (
	rebuildIDIndex idIndexAction = iota
	restampIDIndex               // only the digest has changed
	keepIDIndex
)

// changeLayer is the only function that changes a sealed layer of a store in use. It calls edit
// while no other change runs, and stops at the first error. If edit fails, nothing has changed.
//
// The edit's keys, the layer's digest and the tag index change in one batch, so a crash leaves all
// of them or none. The id index follows. Open discards a file of it whose digest is outdated.
//
// The caller must not be between Enter and Leave.
func (rw *Rewriter) changeLayer(ctx context.Context, layer *keys.Layer, edit func(*change) error) error {
	c := &change{layer: layer, db: rw.DB, digests: map[uint32]record.Digest{}}
	err := rw.withChangeLock(func() error {
		c.batch = rw.DB.NewBatch()
		defer c.batch.Close()
		c.reader = rw.LocalReader(rw.State())
		defer c.reader.Close()

		if err := edit(c); err != nil {
			return err
		}
		if err := c.updateDigest(); err != nil {
			return err
		}
		defer rw.Cache.Forget(layer.Number) // also if no key changes: a dropped layer may have a new object
		committed := rw.Direct.Suspend(layer.Number)
		defer committed()
		if err := rw.ingest(ctx, c); err != nil {
			return err
		}
		return rw.commitWithPostings(c)
	})
	if err != nil {
		return err
	}
	switch c.idIndex {
	case rebuildIDIndex:
		return rw.IDIndex.Forget(ctx, layer.Number)
	case restampIDIndex:
		return rw.IDIndex.Restamp(ctx, layer.Number)
	}
	return nil
}

// ingest replaces the layer's events by those of the change's table, in one durable step.
func (rw *Rewriter) ingest(ctx context.Context, c *change) error {
	if c.table == nil {
		return nil
	}
	var span pebbledb.KeyRange
	span.Start, span.End = layerRange(keys.PrefixEvent, c.layer.Number, c.layer.Number)
	return rw.Failure.Guard(func() error {
		if c.table.empty {
			return rw.DB.Excise(ctx, span)
		}
		_, err := rw.DB.IngestAndExcise(ctx, []string{c.table.path}, span)
		return err
	})
}

func (rw *Rewriter) commitWithPostings(c *change) error {
	if len(c.before) == 0 {
		return rw.commitBatch(c)
	}
	l := rw.LocalReader(rw.State()) // the rules for tags may have changed during the edit
	defer l.Close()
	return rw.TagIndex.CommitReplacement(l, c.batch, c.layer, c.before, c.after, func() error { return rw.commitBatch(c) })
}

// commitBatch commits the complete batch. If the layer moves, readers switch while the node has both
// its events and its outline: after the outline is written, or before it is deleted.
func (rw *Rewriter) commitBatch(c *change) error {
	if c.batch.Empty() {
		return nil
	}
	if err := c.scope.addKeysOf(c.batch); err != nil { // first: Pebble empties a large batch when it commits it
		return err
	}
	number := c.layer.Number
	if c.move == toDisk {
		rw.Archive.SetDropped(number)
	}
	if err := rw.Commit(c.batch); err != nil {
		if c.move == toDisk {
			rw.Archive.SetDropped(number + 1)
		}
		return err
	}
	if c.move == toBucket {
		rw.Archive.SetDropped(number + 1)
	}
	return nil
}

// place returns the place of a position in the layer.
func (c *change) place(p firn.Position) uint32 { return uint32(p - c.layer.First) }

func (c *change) set(key, value []byte) error { return c.batch.Set(key, value) }

// deleteAll deletes the layer's keys with some prefixes.
func (c *change) deleteAll(prefixes ...byte) error {
	for _, prefix := range prefixes {
		lower, upper := layerRange(prefix, c.layer.Number, c.layer.Number)
		if err := c.batch.DeleteRange(lower, upper); err != nil {
			return err
		}
	}
	return nil
}

// deleteIDs takes some entries out of the layer's table of ids.
func (c *change) deleteIDs(unwanted func(keys.IDEntry) bool) error {
	lower, upper := layerRange(keys.PrefixIDs, c.layer.Number, c.layer.Number)
	return pebbledb.Each(c.db, lower, upper, func(key, value []byte) error {
		entries, err := keys.ParseIDs(nil, key, value)
		if err != nil {
			return err
		}
		kept := slices.DeleteFunc(entries, unwanted)
		if len(kept) == len(entries) {
			return nil
		}
		return c.set(key, keys.AppendIDs(nil, kept))
	})
}
