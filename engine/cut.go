package engine

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/record"
)

// Cut takes the store in a directory back to the time when a position was its
// head. It removes all later events and every key that was written because of
// them. The result is, byte for byte, what the store would hold if its log had
// ended there. Cut is for a copy of a store that no replica uses. Some things
// do not follow from events:
//
//   - The applied index stays, and the hash chain gets a new value, because it
//     is not known which entries the log had up to the position.
//   - Consumer groups get the progress that saved contains, see [Groups].
//   - Events that a later scavenge has removed from this copy do not come back.
//     If they would be visible at the position, Cut refuses it.
//   - Events that were erased after the position stay erased.
//   - Snapshots of revisions that still exist stay, unless they may be
//     incomplete. Snapshots that were removed since, alone or with their
//     stream, do not come back.
//
// An interrupted Cut leaves an unusable store, which the caller must delete.
// Errors: ErrInvalid for a position that is not the end of an append, is after
// the head, needs [BringBack] first, or would need events that were scavenged and removed.
func Cut(dir string, o Options, to firn.Position, saved *Groups) (err error) {
	e, err := Open(dir, o)
	if err != nil {
		return err
	}
	defer func() {
		if closing := e.Close(); err == nil {
			err = closing
		}
	}()
	c := &cutter{db: e.db, before: e.published.Load(), applier: e.applier, to: to, progress: e.applier.progress}
	if to == 0 || to > c.progress.Head {
		return firn.Errorf(firn.ErrInvalid, "a store of positions 1 to %d cannot be cut at position %d", c.progress.Head, to)
	}
	if to == c.progress.Head && saved == nil {
		return nil
	}
	if err := e.forgetPurged(); err != nil {
		return err
	}
	return pebbledb.WrapDamage(c.cut(saved))
}

// cutter takes a store back to a position.
type cutter struct {
	db       *pebble.DB
	before   *lookup.State // the store before the cut
	applier  *applier      // writes the changed keys
	to       firn.Position
	progress keys.Progress // after the cut
}

func (c *cutter) cut(saved *Groups) error {
	c.applier.batch = c.db.NewBatch()
	defer c.applier.release()
	if c.to < c.progress.Head {
		if err := c.log(); err != nil {
			return err
		}
	}
	if err := c.groups(saved); err != nil {
		return err
	}
	// The chain must differ from that of every replica, because no log leads to
	// this store.
	var mark [16]byte
	binary.BigEndian.PutUint64(mark[:], c.progress.Chain)
	binary.BigEndian.PutUint64(mark[8:], uint64(c.to))
	c.progress.Chain = xxhash.Sum64(mark[:])
	chains := append(keys.Meta(keys.MetaChain), keys.NameEnd)
	if err := c.applier.batch.DeleteRange(chains, keys.PrefixEnd(chains), nil); err != nil {
		return err
	}
	if err := c.applier.set(keys.Meta(keys.MetaApplied), c.progress.Append(nil)); err != nil {
		return err
	}
	return c.applier.batch.Commit(pebble.NoSync)
}

// log removes the later events and everything that follows from them.
func (c *cutter) log() error {
	if err := c.archive(); err != nil {
		return err
	}
	l := c.applier.readerOf(c.before)
	defer l.Close()
	last, err := l.At(c.to)
	if err != nil {
		return err
	}
	if last.Node.Index+1 < last.Node.Count {
		first := c.to - firn.Position(last.Node.Index)
		return firn.Errorf(firn.ErrInvalid, "position %d is inside of the append of positions %d to %d, which is there whole or not at all; give %d or %d",
			c.to, first, first+firn.Position(last.Node.Count)-1, first-1, first+firn.Position(last.Node.Count)-1)
	}
	if err := schedules.Cut(c.db, c.to, c.applier.engine.commitBeside); err != nil {
		return err
	}
	if len(c.before.Erased) > 0 {
		if err := erased.Cut(c.db, c.applier.batch, c.to); err != nil {
			return err
		}
	}
	c.progress.Head, c.progress.Time = c.to, last.Node.Time
	if err := c.events(); err != nil {
		return err
	}
	if err := c.layers(); err != nil {
		return err
	}
	if err := c.applier.engine.tagIndex.Cut(c.progress.First - 1); err != nil {
		return err
	}
	if err := c.scavenges(l); err != nil {
		return err
	}
	w := snapshots.Writer{DB: c.db, Batch: c.applier.batch, Progress: &c.progress}
	return w.Cut(l, c.to)
}

// events removes, layer by layer, what follows from each event after the
// position, and subtracts the events from the totals. The layer of the position
// becomes the open one, unless the position is its last.
func (c *cutter) events() error {
	open := keys.Layer{Number: c.before.Progress.Layer, First: c.before.Progress.First, Last: c.before.Progress.Head}
	for _, s := range append(c.before.Sealed[:len(c.before.Sealed):len(c.before.Sealed)], open) {
		if s.Last <= c.to {
			c.progress.Layer, c.progress.First = s.Number+1, s.Last+1
			continue
		}
		if s.First <= c.to {
			c.progress.Layer, c.progress.First = s.Number, s.First
		}
		if err := c.layer(&s); err != nil {
			return err
		}
	}
	return nil
}

func (c *cutter) layer(s *keys.Layer) error {
	b := c.db.NewBatch()
	defer b.Close()
	v, err := layers.ReadSealed(c.db, s)
	if err != nil {
		return err
	}
	gone := map[string]bool{} // streams whose first events in the layer were removed
	err = layers.EachRemoved(c.db, s.Number, func(stream string, r *keys.Removed) error {
		if s.First <= c.to {
			return c.removedSince(stream, r)
		}
		gone[stream] = true
		c.progress.Totals.Bytes -= r.Bytes
		if firn.IsSystem(stream) {
			c.progress.Totals.SystemEvents -= uint64(len(r.Events))
		}
		return c.run(b, stream, r.First)
	})
	if err != nil {
		return err
	}
	touched := make([]bool, len(v.Streams))
	var key []byte
	for i := range v.Records {
		r := &v.Records[i]
		name := v.Streams[r.Stream]
		begins := !touched[r.Stream] && !gone[name] // the stream's first event in the layer
		touched[r.Stream] = true
		p := s.First + firn.Position(r.Place)
		if p <= c.to {
			continue
		}
		if begins {
			err = c.run(b, name, r.Revision)
		}
		if err == nil && s.First <= c.to {
			key = keys.AppendEventKey(key[:0], s.Number, name, r.Revision)
			err = b.Delete(key, nil)
		}
		if err == nil {
			err = c.event(b, name, r, v.BytesOf(r), p)
		}
		if err != nil {
			return err
		}
	}
	return c.applier.engine.commitBeside(b)
}

// run removes a run from the index, and with a stream's first run the stream from the
// totals.
func (c *cutter) run(b *pebble.Batch, stream string, first uint64) error {
	it, err := c.applier.iterator() // it sees the runs that were removed since
	if err != nil {
		return err
	}
	key := keys.AppendIndexKey(nil, stream, first)
	if first == 0 || it.SeekPrefixGE(keys.AppendIndexKey(nil, stream, 0)) && string(it.Key()) == string(key) {
		if firn.IsSystem(stream) {
			c.progress.Totals.SystemStreams--
		} else {
			c.progress.Totals.Streams--
		}
	}
	return errors.Join(it.Error(), b.Delete(key, nil))
}

// event removes the keys that one event has written outside its layer.
func (c *cutter) event(b *pebble.Batch, stream string, r *layers.Record, stored []byte, p firn.Position) error {
	t := &c.progress.Totals
	t.Bytes -= uint64(r.Size)
	if !firn.IsSystem(stream) {
		return nil
	}
	t.SystemEvents--
	switch {
	case stream == firn.DefinitionsStream:
		of, err := recorded(stream, stored)
		if err != nil {
			return err
		}
		for _, class := range command.Classes() {
			if class.String() == of.Class {
				return b.Delete(keys.AppendDefinedKey(nil, class, of.Name, p), nil)
			}
		}
		return firn.Errorf(firn.ErrUnsupported, "the event at position %d records a definition of class %.40q, which this release does not know; use a later one", p, of.Class)
	case stream == firn.CategoriesStream:
		of, err := recorded(stream, stored)
		if err != nil {
			return err
		}
		t.Shared--
		return b.Delete(keys.AppendLifeKey(nil, keys.CategoryLimit+of.Category, p), nil)
	case strings.HasPrefix(stream, keys.LifeStream("")):
		t.Changes--
		return b.Delete(keys.AppendLifeKey(nil, strings.TrimPrefix(stream, keys.LifeStream("")), p), nil)
	}
	return nil
}

// recordedChange is what an event of a system stream records about a change.
type recordedChange struct {
	Class    string `json:"class"`
	Name     string `json:"name"`
	Category string `json:"category"`
}

func recorded(stream string, stored []byte) (of recordedChange, err error) {
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		return of, err
	}
	d, err := record.ParseDraft(client)
	if err == nil {
		err = json.Unmarshal(d.Data, &of)
	}
	if err != nil {
		return of, keys.DamagedRecord(&n, stream, err)
	}
	return of, nil
}

// layers removes the layers after the position. From the layer that is open
// again, it removes the keys that only a sealed layer has.
func (c *cutter) layers() error {
	var errs []error
	remove := func(from, to []byte) { errs = append(errs, c.applier.batch.DeleteRange(from, to, nil)) }
	after := c.progress.Layer + 1
	if c.progress.First > c.to {
		after-- // the open layer has no events
	}
	end := c.before.Progress.Layer + 1 // not the end of the prefix, because each layer in a range gets a table
	for _, p := range keys.Prefixes {
		if p.Layer != keys.NotByLayer && after < end {
			remove(keys.AppendLayerKey(nil, p.Byte, after), keys.AppendLayerKey(nil, p.Byte, end))
		}
	}
	for _, p := range keys.Prefixes {
		if p.Layer == keys.LayerSealing { // a layer that was swept is not opened again; see removedSince
			remove(keys.AppendLayerKey(nil, p.Byte, c.progress.Layer), keys.AppendLayerKey(nil, p.Byte, c.progress.Layer+1))
		}
	}
	whole := firn.Position(keys.ChunkEvents) * ((c.to + 1 - c.progress.First) / keys.ChunkEvents) // number of events in its complete o values
	remove(keys.AppendChunkKey(nil, c.progress.Layer, c.progress.First+whole), keys.AppendLayerKey(nil, keys.PrefixChunk, c.progress.Layer+1))
	return errors.Join(errs...)
}
