package verify

import (
	"bytes"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// listLayers reads the list of layers, and checks that no position is missing between them (1).
func (v *verifier) listLayers(ctx context.Context) error {
	next := firn.Position(1)
	err := v.each(ctx, []byte{keys.PrefixLayer}, []byte{keys.PrefixLayer + 1}, func(key, value []byte) error {
		s, _, _, err := keys.ParseLayer(key, value)
		if err != nil {
			return v.fault(6, key, "", 0, "%v", err)
		}
		if s.Number != uint32(len(v.state.Sealed)) || s.First != next {
			if err := v.fault(1, key, "", s.First, "layer %d begins at position %d; after %d layers comes position %d", s.Number, s.First, len(v.state.Sealed), next); err != nil {
				return err
			}
		}
		next = s.Last + 1
		v.state.Sealed = append(v.state.Sealed, s)
		v.stated = append(v.stated, bytes.Clone(value))
		return nil
	})
	if err != nil {
		return err
	}
	p := &v.state.Progress
	if p.Layer != uint32(len(v.state.Sealed)) || p.First != next {
		if err := v.fault(1, keys.Meta(keys.MetaApplied), "", p.First, "the open layer is number %d from position %d on; the %d sealed ones end at %d", p.Layer, p.First, len(v.state.Sealed), next-1); err != nil {
			return err
		}
	}
	// Keys of unknown layers are a fault, because no reader would find their
	// events.
	for _, prefix := range keys.Prefixes {
		if prefix.Layer == keys.NotByLayer || prefix.Byte == keys.PrefixLayer { // all l keys were read above
			continue
		}
		if v.crashed && prefix.Byte == keys.PrefixEvent {
			continue
		}
		first := p.Layer // the first layer that must have no such key
		if prefix.Layer == keys.LayerFilling {
			first++
		}
		err := v.each(ctx, keys.AppendLayerKey(nil, prefix.Byte, first), []byte{prefix.Byte + 1}, func(key, _ []byte) error {
			return v.fault(11, key, "", 0, "a key of a layer that is not sealed, or after the open layer %d", p.Layer)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// layers checks each layer: that no position is missing (1), the records (10),
// the revisions (2), the index (3) and the times (8). It also checks that the
// values written at sealing match the records: o (4), c (5) and l (6).
func (v *verifier) layers(ctx context.Context) error {
	for i := range v.state.Sealed {
		s := &v.state.Sealed[i]
		if uint64(i) < v.skip {
			v.lastTime = s.LastTime
			continue
		}
		if err := v.layer(ctx, s, v.stated[i]); err != nil {
			return err
		}
		if err := v.reach(uint64(i) + 1); err != nil {
			return err
		}
	}
	p := &v.state.Progress
	return v.layer(ctx, &keys.Layer{Number: p.Layer, First: p.First, Last: p.Head}, nil)
}

// layer checks one layer. stated is its l value, or nil for the open layer.
func (v *verifier) layer(ctx context.Context, s *keys.Layer, stated []byte) error {
	if err := v.interrupted(ctx); err != nil {
		return err
	}
	if s.Number < v.dropped {
		return v.outline(ctx, s)
	}
	known := len(v.report.Faults)
	left, err := v.removed(ctx, s)
	if err != nil {
		return err
	}
	v.within = s
	view, err := v.records(ctx, s, left)
	v.within = nil
	if err != nil {
		return err
	}
	v.report.Layers++
	v.report.Events += uint64(s.Count())
	v.reportProgress()
	if len(v.report.Faults) > known {
		return nil // after damaged records, further faults would mean nothing
	}
	if err := v.tagIndex.Layer(view); err != nil {
		return err
	}
	if len(left) > 0 {
		return v.partial(ctx, s, view, left, stated)
	}
	t, err := layers.TailOf(view)
	if err != nil {
		return err
	}
	if err := v.times(&t.View); err != nil {
		return err
	}
	if err := v.chunks(ctx, s, &t.View, stated != nil); err != nil || stated == nil {
		return err
	}
	if err := v.ids(ctx, s, t.IDs); err != nil {
		return err
	}
	made := keys.Layer{
		Number: s.Number, First: s.First, Last: s.Last, Bytes: uint64(t.Bytes), Parts: s.Parts, // erased events may have lost ids
		FirstTime: t.FirstTime, LastTime: t.Records[len(t.Records)-1].Time,
	}
	if want := made.Append(nil, [32]byte(t.Digest.Sum(nil)), &t.Summary); !bytes.Equal(stated, want) {
		key := keys.AppendLayerKey(nil, keys.PrefixLayer, s.Number)
		return v.fault(6, key, "", s.First, "the layer's bounds, bytes, digest or summary are not those of its records: %x, should be %x", stated, want)
	}
	return nil
}

// records reads and checks a layer's records. It also checks that each position
// has a record or a removed event.
func (v *verifier) records(ctx context.Context, s *keys.Layer, left map[string]*keys.Removed) (*layers.View, error) {
	view := &layers.View{Layer: s.Number, First: s.First, Sorted: true, Records: make([]layers.Record, s.Count())}
	if err := v.placeRemoved(s, view, left); err != nil {
		return nil, err
	}
	var lastStream string
	var at uint32 // the stream's place in held.streams
	var next uint64
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixEvent, s.Number), keys.AppendLayerKey(nil, keys.PrefixEvent, s.Number+1)
	err := v.each(ctx, lower, upper, func(key, value []byte) error {
		_, raw, revision, ok := keys.ParseEventKey(key)
		if !ok {
			return v.fault(11, key, "", 0, "a key with the prefix e is not an event key")
		}
		stream := string(raw)
		n, draft, err := record.ParseNode(stream, value)
		if err == nil {
			_, err = record.ParseDraft(draft)
		}
		if err == nil && record.DigestOf(draft) != n.Digest {
			err = firn.Errorf(firn.ErrDamaged, "its digest is not that of its client part")
		}
		if err != nil {
			return v.fault(10, key, stream, n.Position, "revision %d: %v", revision, err)
		}
		if uint64(n.Revision) != revision {
			return v.fault(10, key, stream, n.Position, "the key of revision %d holds the record of revision %d", revision, n.Revision)
		}
		if v.crashed && s.Number == v.state.Progress.Layer && n.Position > s.Last {
			return nil
		}
		if stream != lastStream {
			if r := left[stream]; r == nil {
				at = uint32(len(view.Streams))
				view.Streams = append(view.Streams, stream)
				if err := v.indexed(s.Number, stream, revision, n.Position); err != nil {
					return err
				}
			} else if at = uint32(slices.Index(view.Streams, stream)); revision != r.End() {
				if err := v.fault(2, key, stream, n.Position, "what was removed ends with revision %d; then comes revision %d", r.End()-1, revision); err != nil {
					return err
				}
			}
		} else if revision != next {
			if err := v.fault(2, key, stream, n.Position, "after revision %d comes revision %d", next-1, revision); err != nil {
				return err
			}
		}
		lastStream, next = stream, revision+1
		if firn.IsSystem(stream) {
			v.counted.SystemEvents++
		}
		v.counted.Bytes += uint64(len(value))
		if n.Position < s.First || n.Position > s.Last {
			return v.fault(1, key, stream, n.Position, "a position outside of the layer, which holds %d to %d", s.First, s.Last)
		}
		r := &view.Records[n.Position-s.First]
		if r.Size != 0 {
			return v.fault(1, key, stream, n.Position, "the position is there twice, also as revision %d of stream %q", r.Revision, view.Streams[r.Stream])
		}
		*r = layers.Record{Revision: revision, Time: n.Time, Place: uint32(n.Position - s.First), Stream: at, Size: uint32(len(value))}
		r.Block, r.Offset = view.Store(value)
		return nil
	})
	for i := range view.Records {
		if err == nil && view.Records[i].Size == 0 {
			err = v.fault(1, lower, "", s.First+firn.Position(i), "no event is at the position")
		}
	}
	return view, err
}

// indexed checks that the stream's first event in a layer is in the index (3).
func (v *verifier) indexed(layer uint32, stream string, first uint64, p firn.Position) error {
	key := keys.AppendIndexKey(nil, stream, first)
	value, err := pebbledb.Get(v.db, key)
	if err != nil {
		return v.unreadable(key, err)
	}
	if value == nil {
		return v.fault(3, key, stream, p, "layer %d holds the stream from revision %d on, the index does not say so", layer, first)
	}
	if number, err := keys.ParseNumber(key, value); err != nil || number != uint64(layer) {
		return v.fault(3, key, stream, p, "layer %d holds the stream from revision %d on, the index says layer %d (%v)", layer, first, number, err)
	}
	return nil
}

func (v *verifier) times(t *layers.View) error {
	for i := range t.Records {
		if r := &t.Records[i]; r.Time < v.lastTime {
			name := t.Streams[r.Stream]
			err := v.fault(8, keys.AppendEventKey(nil, t.Layer, name, r.Revision), name, t.Position(r), "its time is %d, that of the event before it %d (µs)", r.Time, v.lastTime)
			if err != nil {
				return err
			}
		}
		v.lastTime = t.Records[i].Time
	}
	return nil
}

// chunks checks a layer's o values. The open layer has only complete ones.
func (v *verifier) chunks(ctx context.Context, s *keys.Layer, t *layers.View, complete bool) error {
	from, end := 0, len(t.Records)
	if !complete {
		end -= end % keys.ChunkEvents
	}
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixChunk, s.Number), keys.AppendLayerKey(nil, keys.PrefixChunk, s.Number+1)
	err := v.each(ctx, lower, upper, func(key, value []byte) error {
		want := keys.AppendChunkKey(nil, s.Number, s.First+firn.Position(from))
		if !bytes.Equal(key, want) || from >= end {
			return v.fault(4, key, "", s.First+firn.Position(from), "the next list of events should be at key %q, up to position %d", want, s.First+firn.Position(end)-1)
		}
		to := min(from+keys.ChunkEvents, end)
		if !bytes.Equal(value, t.Chunk(from, to).Append(nil)) {
			return v.fault(4, key, "", s.First+firn.Position(from), "the list of events is not that of the records")
		}
		from = to
		return nil
	})
	if err == nil && from < end {
		err = v.fault(4, keys.AppendChunkKey(nil, s.Number, s.First+firn.Position(from)), "", s.First+firn.Position(from), "the list of events is missing")
	}
	return err
}

// ids checks a layer's c values.
func (v *verifier) ids(ctx context.Context, s *keys.Layer, entries []keys.IDEntry) error {
	parts := keys.PartitionIDs(entries, s.Parts)
	next := 0
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixIDs, s.Number), keys.AppendLayerKey(nil, keys.PrefixIDs, s.Number+1)
	err := v.each(ctx, lower, upper, func(key, value []byte) error {
		if next >= len(parts) || !bytes.Equal(key, keys.AppendIDsKey(nil, s.Number, uint16(next))) {
			return v.fault(5, key, "", s.First, "the next part of the table of ids should be %d of %d", next, len(parts))
		}
		if !bytes.Equal(value, keys.AppendIDs(nil, parts[next])) {
			return v.fault(5, key, "", s.First, "the part of the table of ids is not that of the records")
		}
		next++
		return nil
	})
	if err == nil && next < len(parts) {
		err = v.fault(5, keys.AppendIDsKey(nil, s.Number, uint16(next)), "", s.First, "a part of the table of ids is missing")
	}
	return err
}
