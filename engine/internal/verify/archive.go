package verify

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// objects checks the b keys, and that only archived layers have a keys (20).
func (v *verifier) objects(ctx context.Context) (err error) {
	if v.state.Archive, err = archive.Load(v.db); err == nil {
		_, err = archive.Retired(v.db)
	}
	if err == nil {
		v.store, err = archive.Local(v.db)
	}
	if stopped := v.stopped(); stopped != nil {
		return stopped
	}
	if err = pebbledb.WrapDamage(err); errors.Is(err, firn.ErrDamaged) {
		v.report.Add(Fault{Invariant: 20, Key: []byte{keys.PrefixObject}, Text: err.Error()})
		return errEnoughFaults // which layers are local is not known
	} else if err != nil {
		return err
	}
	v.dropped = archive.Dropped(v.store)
	if boundary := v.state.Archive.Boundary; v.dropped > boundary || boundary > v.state.Progress.Layer {
		v.report.Add(Fault{Invariant: 20, Key: keys.Meta(keys.MetaArchive), Text: "a layer is dropped but not archived, or archived but not sealed"})
		return errEnoughFaults
	}
	return v.each(ctx, keys.AppendLayerKey(nil, keys.PrefixOutline, v.dropped), []byte{keys.PrefixOutline + 1}, func(key, _ []byte) error {
		return v.fault(20, key, "", 0, "a key of a layer stub, but the layer is local")
	})
}

// isDropped reports whether a position is in a layer of which the store has only the outline.
func (v *verifier) isDropped(p firn.Position) bool {
	return v.dropped > 0 && int(v.dropped) <= len(v.state.Sealed) && p <= v.state.Sealed[v.dropped-1].Last
}

// outline checks what a node keeps of a dropped layer (20). Its postings are checked with its
// object, since that takes its events.
func (v *verifier) outline(ctx context.Context, s *keys.Layer) error {
	view := &layers.View{Layer: s.Number, First: s.First, Records: make([]layers.Record, s.Count())}
	var stated keys.Outline
	var times []int64
	removed := 0
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixOutline, s.Number), keys.AppendLayerKey(nil, keys.PrefixOutline, s.Number+1)
	err := v.each(ctx, lower, upper, func(key, value []byte) (err error) {
		switch _, of, rest, ok := keys.ParseOutlineKey(key); {
		case ok && of == keys.OutlineOfLayer:
			stated, err = keys.ParseOutline(key, value)
		case ok && of == keys.OutlineOfTimes && bytes.Equal(key, keys.TimesKey(s.Number, s.First+firn.Position(len(times)))):
			var some []int64
			some, err = keys.ParseTimes(key, value)
			times = append(times, some...)
		case ok && of == keys.OutlineOfStream:
			var run *keys.OutlinedRun
			if run, err = keys.ParseOutlinedRun(key, value); err == nil {
				removed += run.Removed
				return v.outlinedRun(s, view, string(rest), run)
			}
		default:
			err = keys.DamagedKey(key)
		}
		if err != nil {
			return v.fault(20, key, "", s.First, "%v", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	v.report.Layers, v.report.Events, v.counted.Bytes = v.report.Layers+1, v.report.Events+uint64(s.Count()), v.counted.Bytes+s.Bytes
	timesFit := len(times) == s.Count() && slices.IsSorted(times) && v.lastTime <= times[0] && times[0] == s.FirstTime && times[len(times)-1] == s.LastTime
	complete := !slices.ContainsFunc(view.Records, func(r layers.Record) bool { return r.Size == 0 })
	if v.lastTime = s.LastTime; !timesFit || !complete || removed != int(stated.Removed) {
		return v.fault(20, lower, "", s.First, "the stub of layer %d lacks an event, or its times or its count are wrong", s.Number)
	}
	err = v.each(ctx, keys.AppendLayerKey(nil, keys.PrefixIDs, s.Number), keys.AppendLayerKey(nil, keys.PrefixIDs, s.Number+1), func(key, value []byte) error {
		entries, err := keys.ParseIDs(nil, key, value)
		for _, id := range entries {
			if id.Kind() == keys.IDAlone {
				removed++
			}
		}
		if err != nil {
			return v.fault(5, key, "", s.First, "%v", err)
		}
		return nil
	})
	if err == nil && (removed < s.Count() || removed > s.Count() && !stated.Unpruned) {
		err = v.fault(5, keys.AppendIDsKey(nil, s.Number, 0), "", s.First, "the table of ids does not have one id for each event")
	}
	if err != nil {
		return err
	}
	return v.tagIndex.Layer(view)
}

// outlinedRun places a stream's events in a view, as records without bytes.
func (v *verifier) outlinedRun(s *keys.Layer, view *layers.View, stream string, run *keys.OutlinedRun) error {
	for i, place := range run.Places {
		p := s.First + firn.Position(place)
		if int(place) >= len(view.Records) || view.Records[place].Size > 0 {
			return v.fault(1, keys.RunKey(s.Number, stream), stream, p, "a position that is there twice or outside of the layer")
		}
		view.Records[place] = layers.Record{Place: place, Size: layers.WasRemoved}
		if !keys.StaysLocal(stream) {
			continue
		}
		key := keys.AppendEventKey(nil, s.Number, stream, run.First+uint64(i))
		stored, err := pebbledb.Get(v.db, key)
		if err != nil {
			return v.unreadable(key, err)
		}
		if n, client, err := record.ParseNode(stream, stored); err != nil || n.Position != p || n.Digest != record.DigestOf(client) {
			return v.fault(10, key, stream, p, "an event that stays local is missing or corrupt")
		}
	}
	if firn.IsSystem(stream) {
		v.counted.SystemEvents += uint64(len(run.Places))
	}
	return v.indexed(s.Number, stream, run.First, s.First+firn.Position(run.Places[0]))
}

// reader returns a reader that knows outlines. It cannot read objects.
func (v *verifier) reader() *lookup.Reader { return &lookup.Reader{DB: v.store, State: v.state} }

// systemEvent returns the event at a position, which should be of a stream that stays local.
func (v *verifier) systemEvent(l *lookup.Reader, stream string, p firn.Position) (lookup.Event, error) {
	if !v.isDropped(p) {
		return l.At(p)
	}
	return l.StreamEventAt(stream, p)
}
