package verify

import (
	"bytes"
	"context"
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/record"
)

// removed reads what is still known of the events that were removed from a
// layer (16).
func (v *verifier) removed(ctx context.Context, s *keys.Layer) (map[string]*keys.Removed, error) {
	var left map[string]*keys.Removed
	err := v.each(ctx, keys.AppendLayerKey(nil, keys.PrefixRemoved, s.Number), keys.AppendLayerKey(nil, keys.PrefixRemoved, s.Number+1), func(key, value []byte) error {
		_, raw, ok := keys.ParseRemovedKey(key)
		r, err := keys.ParseRemoved(key, value)
		if !ok || err != nil {
			return v.fault(16, key, "", 0, "the removal markers are corrupt: %v", err)
		}
		if left == nil {
			left = map[string]*keys.Removed{}
		}
		stream := string(raw)
		if left[stream] = r; !keys.Removable(stream) {
			return v.fault(16, key, stream, r.Events[0].Position, "events of this system stream are never removed")
		}
		return v.indexed(s.Number, stream, r.First, r.Events[0].Position)
	})
	return left, err
}

// placeRemoved adds the removed events to the view, as records without bytes.
func (v *verifier) placeRemoved(s *keys.Layer, view *layers.View, left map[string]*keys.Removed) error {
	for _, stream := range slices.Sorted(maps.Keys(left)) {
		r := left[stream]
		view.Streams = append(view.Streams, stream)
		for i := range r.Events {
			e := &r.Events[i]
			if e.Position < s.First || e.Position > s.Last || view.Records[e.Position-s.First].Size > 0 {
				return v.fault(1, keys.AppendRemovedKey(nil, s.Number, stream), stream, e.Position, "a position that is there twice or lies outside of the layer, which holds %d to %d", s.First, s.Last)
			}
			view.Records[e.Position-s.First] = layers.Record{Revision: r.First + uint64(i), Time: e.Time, Place: uint32(e.Position - s.First), Stream: uint32(len(view.Streams) - 1), Size: layers.WasRemoved}
		}
		if firn.IsSystem(stream) {
			v.counted.SystemEvents += uint64(len(r.Events))
		}
		v.counted.Bytes += r.Bytes
	}
	return nil
}

// partial checks a layer from which events were removed. For the summary it can
// only check that it contains the names of the remaining events.
func (v *verifier) partial(ctx context.Context, s *keys.Layer, view *layers.View, left map[string]*keys.Removed, stated []byte) error {
	if err := v.times(view); err != nil {
		return err
	}
	if err := v.chunks(ctx, s, view, true); err != nil {
		return err
	}
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, s.Number)
	_, digest, sum, err := keys.ParseLayer(key, stated)
	if err != nil {
		return err
	}
	kept, total, all := layers.NewTail(s.Number, s.First), uint64(0), sha256.New()
	for i := range view.Records {
		r := &view.Records[i]
		name := view.Streams[r.Stream]
		if r.Size == layers.WasRemoved {
			gone := left[name]
			at := r.Revision - gone.First
			all.Write(gone.Events[at].Digest[:])
			if gone.Hashes != nil {
				kept.IDs = append(kept.IDs, keys.NewIDEntry(keys.IDInStream, gone.Hashes[at], r.Place))
			}
			continue
		}
		n, draft, err := record.ParseNode(name, view.BytesOf(r))
		if err != nil {
			return err
		}
		d, err := record.ParseDraft(draft)
		if err != nil {
			return err
		}
		all.Write(n.Digest[:])
		total += uint64(r.Size)
		kept.AddIDs(name, r.Place, &d)
		if category := firn.Category(name); category != "" && !sum.Categories.Has(category) || !sum.Types.Has(string(d.Type)) {
			return v.fault(6, key, name, n.Position, "the layer's summary does not name the event's category or type %q", d.Type)
		}
	}
	for _, r := range left {
		total += r.Bytes
	}
	if err := v.ids(ctx, s, kept.IDs); err != nil {
		return err
	}
	made := keys.Layer{
		Number: s.Number, First: s.First, Last: s.Last, Bytes: total, Parts: s.Parts,
		FirstTime: view.Records[0].Time, LastTime: view.Records[len(view.Records)-1].Time,
	}
	if want := made.Append(nil, [32]byte(all.Sum(nil)), &sum); !bytes.Equal(stated, want) {
		return v.fault(6, key, "", s.First, "the layer's bounds, bytes or digest %x are not those of its records and removal markers: %x, should be %x", digest, stated, want)
	}
	return nil
}
