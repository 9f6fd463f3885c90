package count

import (
	"bytes"
	"sort"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// visitor takes an event. The stream's name may be a part of a much longer string.
type visitor func(p firn.Position, stream string, revision uint64) error

// layerAt returns the layer with a position, which may be the open one.
func layerAt(s *lookup.State, p firn.Position) keys.Layer {
	if sealed, ok := layers.Find(s.Sealed, p); ok {
		return *sealed
	}
	return keys.Layer{Number: s.Tail.Layer, First: s.Tail.First, Last: s.Progress.Head}
}

// list visits the events at some positions of a layer in any order, also hidden and removed ones.
// It never needs the bucket.
func list(l *lookup.Reader, layer *keys.Layer, within lookup.Positions, visit visitor) error {
	if v := l.InMemory(layer.Number); v != nil {
		return listView(v, within, visit)
	}
	it, dropped, err := archive.NewLocalIter(l.DB) // visit may move that of the reader
	if err != nil {
		return err
	}
	defer it.Close()
	if layer.Number < dropped {
		return listOutline(it, layer, within, visit)
	}
	return listChunks(pebbledb.Through(it), layer, within, visit)
}

func listView(v *layers.View, within lookup.Positions, visit visitor) error {
	first, _ := search(v, within.From)
	for i := first; i < len(v.Records) && v.Position(&v.Records[i]) <= within.To; i++ {
		r := &v.Records[i]
		if err := visit(v.Position(r), v.Streams[r.Stream], r.Revision); err != nil {
			return err
		}
	}
	return nil
}

func listChunks(db pebbledb.Reader, layer *keys.Layer, within lookup.Positions, visit visitor) error {
	for p := within.From; p <= within.To; {
		chunk, err := layers.ReadChunk(db, layer, p)
		if err != nil {
			return err
		}
		for ; p <= within.To && chunk.Covers(p); p++ {
			stream, revision := chunk.At(p)
			if err := visit(p, stream, revision); err != nil {
				return err
			}
		}
		pebbledb.Yield()
	}
	return nil
}

func listOutline(it pebbledb.Iterator, layer *keys.Layer, within lookup.Positions, visit visitor) error {
	prefix, listed := keys.OutlineKey(layer.Number, keys.OutlineOfStream), 0
	for ok := it.SeekGE(prefix); ok && bytes.HasPrefix(it.Key(), prefix); ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		run, err := keys.ParseOutlinedRun(it.Key(), value)
		if err != nil {
			return err
		}
		stream := string(it.Key()[len(prefix):])
		listed += len(run.Places)
		for i, place := range run.Places {
			p := layer.First + firn.Position(place)
			if !within.Has(p) {
				continue
			}
			if err := visit(p, stream, run.First+uint64(i)); err != nil {
				return err
			}
		}
	}
	if err := it.Error(); err != nil || listed == layer.Count() {
		return err
	}
	return firn.Errorf(firn.ErrDamaged, "the stub of layer %d has %d events instead of %d; restore this node from another replica or a backup", layer.Number, listed, layer.Count())
}

// search returns the index of a view's first record at or after a position.
func search(v *layers.View, p firn.Position) (i int, found bool) {
	if i = int(p - v.First); i < len(v.Records) && v.Position(&v.Records[i]) == p {
		return i, true
	}
	i = sort.Search(len(v.Records), func(i int) bool { return v.Position(&v.Records[i]) >= p })
	return i, i < len(v.Records) && v.Position(&v.Records[i]) == p
}
