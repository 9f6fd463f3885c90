package archive

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

func eachOfLayer(db pebbledb.Reader, prefix byte, layer uint32, visit func(key, value []byte) error) error {
	return pebbledb.Each(db, keys.AppendLayerKey(nil, prefix, layer), keys.AppendLayerKey(nil, prefix, layer+1), visit)
}

// EachOutline visits the layers that a node has dropped, in order.
func EachOutline(db pebbledb.Reader, visit func(layer uint32, o keys.Outline) error) error {
	for layer := uint32(0); ; layer++ {
		o, found, err := ReadOutline(db, layer)
		if !found || err != nil {
			return err
		}
		if err := visit(layer, o); err != nil {
			return err
		}
	}
}

// ReadOutline returns the first value of a layer's outline.
func ReadOutline(db pebbledb.Reader, layer uint32) (o keys.Outline, found bool, err error) {
	key := keys.OutlineKey(layer, keys.OutlineOfLayer)
	value, err := pebbledb.Get(db, key)
	if value == nil || err != nil {
		return o, false, err
	}
	o, err = keys.ParseOutline(key, value)
	return o, true, err
}

// EachRun visits the streams of a dropped layer, in order.
func EachRun(db pebbledb.Reader, layer uint32, visit func(stream string, run *keys.OutlinedRun) error) error {
	lower := keys.OutlineKey(layer, keys.OutlineOfStream)
	return pebbledb.Each(db, lower, keys.PrefixEnd(lower), func(key, value []byte) error {
		run, err := keys.ParseOutlinedRun(key, value)
		if err != nil {
			return err
		}
		return visit(string(key[len(lower):]), run)
	})
}

// ReadRun returns a stream's events in a dropped layer. It moves the iterator.
func ReadRun(it pebbledb.Iterator, layer uint32, stream string) (*keys.OutlinedRun, error) {
	key := keys.RunKey(layer, stream)
	value, err := seek(it, key)
	if err != nil {
		return nil, err
	}
	return keys.ParseOutlinedRun(key, value)
}

// ReadTime returns the time of an event in a dropped layer. It moves the iterator.
func ReadTime(it pebbledb.Iterator, layer *keys.Layer, p firn.Position) (int64, error) {
	first := keys.ChunkStart(layer.First, p)
	key := keys.TimesKey(layer.Number, first)
	value, err := seek(it, key)
	if err != nil {
		return 0, err
	}
	times, err := keys.ParseTimes(key, value)
	if err != nil || int(p-first) >= len(times) {
		return 0, keys.DamagedValue(key, value)
	}
	return times[p-first], nil
}

// seek returns the value of a key that must exist.
func seek(it pebbledb.Iterator, key []byte) ([]byte, error) {
	if it.SeekPrefixGE(key) && bytes.Equal(it.Key(), key) {
		return it.ValueAndErr()
	}
	if err := it.Error(); err != nil {
		return nil, err
	}
	return nil, firn.Errorf(firn.ErrDamaged, "the stub of an archived layer lacks the key %q; restore this node from another replica or a backup", key)
}

// Outline is all that a node keeps under a of one layer.
type Outline struct {
	Layer   *keys.Layer
	Times   []int64
	Runs    map[string]*keys.OutlinedRun
	Removed uint32
}

// OutlineOf reads a layer, and checks that it has each position once. visit gets each stored event.
func OutlineOf(db pebbledb.Reader, layer *keys.Layer, visit func(key, stored []byte, stream string, n *record.Node, client []byte) error) (*Outline, error) {
	o := &Outline{Layer: layer, Times: make([]int64, layer.Count()), Runs: map[string]*keys.OutlinedRun{}}
	seen := make([]bool, layer.Count())
	add := func(stream string, revision uint64, p firn.Position, micros int64) error {
		run := o.Runs[stream]
		if run == nil {
			run = &keys.OutlinedRun{First: revision}
			o.Runs[stream] = run
		}
		if p < layer.First || p > layer.Last || seen[p-layer.First] || revision != run.End() {
			return keys.MissingEvent(stream, run.End(), "in layer %d comes revision %d at position %d instead", layer.Number, revision, p)
		}
		place := uint32(p - layer.First)
		run.Places, seen[place], o.Times[place] = append(run.Places, place), true, micros
		return nil
	}
	err := layers.EachRemoved(db, layer.Number, func(stream string, r *keys.Removed) error {
		for i := range r.Events {
			if err := add(stream, r.First+uint64(i), r.Events[i].Position, r.Events[i].Time); err != nil {
				return err
			}
		}
		o.Runs[stream].Removed, o.Removed = len(r.Events), o.Removed+uint32(len(r.Events))
		return nil
	})
	if err != nil {
		return nil, err
	}
	stream := ""
	err = eachOfLayer(db, keys.PrefixEvent, layer.Number, func(key, stored []byte) error {
		_, name, revision, ok := keys.ParseEventKey(key)
		if !ok {
			return keys.DamagedKey(key)
		}
		if string(name) != stream {
			stream = string(name)
		}
		n, client, err := record.ParseNode(stream, stored)
		if err != nil {
			return err
		}
		if uint64(n.Revision) != revision {
			return keys.DamagedValue(key, stored)
		}
		if err := add(stream, revision, n.Position, n.Time); err != nil {
			return err
		}
		return visit(key, stored, stream, &n, client)
	})
	if missing := slices.Index(seen, false); err == nil && missing >= 0 {
		err = firn.Errorf(firn.ErrDamaged, "layer %d lacks the event at position %d; restore this node from another replica or a backup", layer.Number, layer.First+firn.Position(missing))
	}
	return o, err
}

// Write writes the outline's keys, in no order.
func (o *Outline) Write(set func(key, value []byte) error) error {
	if err := set(keys.OutlineKey(o.Layer.Number, keys.OutlineOfLayer), (&keys.Outline{Removed: o.Removed}).Append(nil)); err != nil {
		return err
	}
	first := o.Layer.First
	for times := range slices.Chunk(o.Times, keys.ChunkEvents) {
		if err := set(keys.TimesKey(o.Layer.Number, first), keys.AppendTimes(nil, times)); err != nil {
			return err
		}
		first += keys.ChunkEvents
	}
	for stream, run := range o.Runs {
		if err := set(keys.RunKey(o.Layer.Number, stream), run.Append(nil)); err != nil {
			return err
		}
	}
	return nil
}
