package rewrite

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/record"
)

// Cut takes the store back to the time when a position was its head. Nobody else may use the store,
// and it must be closed afterwards.
func (rw *Rewriter) Cut(to firn.Position, saved *groups.Saved) error {
	before := rw.State()
	head := before.Progress.Head
	if err := checkInStore(to, head); err != nil {
		return err
	}
	if to == head && saved == nil {
		return nil
	}
	if err := rw.forgetPurged(); err != nil {
		return err
	}
	c := &cutter{rw: rw, db: rw.DB, batch: rw.DB.NewBatch(), before: before, runs: rw.LocalReader(before), to: to, progress: before.Progress}
	defer c.batch.Close()
	defer c.runs.Close()
	return c.cut(saved)
}

// cutter takes a store back to a position.
type cutter struct {
	rw       *Rewriter
	db       pebbledb.DB
	before   *lookup.State  // the store before the cut
	runs     *lookup.Reader // still sees the runs that the cut has removed
	batch    pebbledb.Batch // is committed last
	to       firn.Position
	progress keys.Progress // after the cut
}

func (c *cutter) set(key, value []byte) error { return c.batch.Set(key, value) }

func (c *cutter) cut(saved *groups.Saved) error {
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
	if err := c.batch.DeleteRange(chains, keys.PrefixEnd(chains)); err != nil {
		return err
	}
	if err := c.set(keys.Meta(keys.MetaApplied), c.progress.Append(nil)); err != nil {
		return err
	}
	return c.batch.Commit()
}

// log removes the later events and everything that follows from them.
func (c *cutter) log() error {
	if err := c.archive(); err != nil {
		return err
	}
	l := c.rw.LocalReader(c.before)
	defer l.Close()
	last, err := endOfAppend(l, c.to)
	if err != nil {
		return err
	}
	if err := schedules.Cut(c.db, c.to, c.rw.Commit); err != nil {
		return err
	}
	if len(c.before.Erased) > 0 {
		if err := erased.Cut(c.db, c.batch, c.to); err != nil {
			return err
		}
	}
	c.progress.Head, c.progress.Time = c.to, last.Node.Time
	if s, isSealed := layers.Find(c.before.Sealed, c.to+1); isSealed { // it becomes the open one
		c.progress.Layer, c.progress.First = s.Number, s.First
	}
	if err := c.scavenges(); err != nil { // first, because the age limits of later scavenges read later events
		return err
	}
	if err := c.holds(); err != nil {
		return err
	}
	if err := c.events(); err != nil {
		return err
	}
	if err := c.layers(); err != nil {
		return err
	}
	if err := c.rw.TagIndex.Cut(c.progress.First - 1); err != nil {
		return err
	}
	w := snapshots.Writer{DB: c.db, Batch: c.batch, Progress: &c.progress}
	return w.Cut(l, c.to)
}

// events removes, layer by layer, what follows from each event after the
// position, and subtracts the events from the totals.
func (c *cutter) events() error {
	open := keys.Layer{Number: c.before.Progress.Layer, First: c.before.Progress.First, Last: c.before.Progress.Head}
	for _, s := range append(c.before.Sealed[:len(c.before.Sealed):len(c.before.Sealed)], open) {
		if s.Last <= c.to {
			continue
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
			if err := c.run(b, name, r.Revision); err != nil {
				return err
			}
		}
		if s.First <= c.to {
			key = keys.AppendEventKey(key[:0], s.Number, name, r.Revision)
			if err := b.Delete(key); err != nil {
				return err
			}
		}
		if err := c.event(b, name, r, v.BytesOf(r), p); err != nil {
			return err
		}
	}
	return c.rw.Commit(b)
}

// run removes a run from the index, and with a stream's first run the stream from the
// totals.
func (c *cutter) run(b pebbledb.Batch, stream string, first uint64) error {
	it, err := c.runs.Iterator()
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
	return errors.Join(it.Error(), b.Delete(key))
}

// event removes the keys that one event has written outside its layer.
func (c *cutter) event(b pebbledb.Batch, stream string, r *layers.Record, stored []byte, p firn.Position) error {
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
				return b.Delete(keys.AppendDefinedKey(nil, class, of.Name, p))
			}
		}
		return firn.Errorf(firn.ErrUnsupported, "the event at position %d records a definition of class %.40q, which this release does not support; use a later one", p, of.Class)
	case stream == firn.CategoriesStream:
		of, err := recorded(stream, stored)
		if err != nil {
			return err
		}
		t.Shared--
		return b.Delete(keys.AppendLifeKey(nil, keys.CategoryLimit+of.Category, p))
	case strings.HasPrefix(stream, keys.LifeStream("")):
		t.Changes--
		return b.Delete(keys.AppendLifeKey(nil, strings.TrimPrefix(stream, keys.LifeStream("")), p))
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
	remove := func(from, to []byte) { errs = append(errs, c.batch.DeleteRange(from, to)) }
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
