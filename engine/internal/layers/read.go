package layers

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// ReadSealed reads a sealed layer in one scan. It verifies every record's node
// part against its key, and that no position is missing, except those of
// removed events.
func ReadSealed(db pebbledb.Reader, s *keys.Layer) (*View, error) {
	if store, ok := db.(interface{ WholeLayer(uint32) pebbledb.Reader }); ok { // see package archive
		db = store.WholeLayer(s.Number)
	}
	return readSealed(scanOf(db), db, s)
}

// ReadDirect is ReadSealed from the layer that table uses. If the table ends early, positions are
// missing. So only ReadSealed can say what an error means.
func ReadDirect(table pebbledb.DirectReader, db pebbledb.Reader, s *keys.Layer) (*View, error) {
	each := func(lower, upper []byte, visit func(key, stored []byte) error) (err error) {
		read := 0
		table.Each(lower, upper, func(key, stored []byte) bool {
			if read++; read%pebbledb.YieldEvents == 0 {
				pebbledb.Yield()
			}
			err = visit(key, stored)
			return err == nil
		})
		return err
	}
	return readSealed(each, db, s)
}

// scan visits the events between two keys.
type scan func(lower, upper []byte, visit func(key, stored []byte) error) error

func scanOf(db pebbledb.Reader) scan {
	return func(lower, upper []byte, visit func(key, stored []byte) error) error {
		return pebbledb.Each(db, lower, upper, visit)
	}
}

func readSealed(each scan, db pebbledb.Reader, s *keys.Layer) (*View, error) {
	v, err := readRecords(each, s.Number, s.First, s.Count(), nil)
	if err != nil || v.firstMissing() < 0 {
		return v, err
	}
	// An event that was removed between the two reads is in both.
	err = EachRemoved(db, s.Number, func(_ string, r *keys.Removed) error {
		for i := range r.Events {
			place := r.Events[i].Position - s.First
			if place < firn.Position(s.Count()) && v.Records[place].Size == 0 {
				v.Records[place].Size = WasRemoved
			}
		}
		return nil
	})
	if err == nil {
		err = v.complete()
	}
	v.Records = slices.DeleteFunc(v.Records, func(r Record) bool { return r.Size == WasRemoved })
	return v, err
}

// WasRemoved marks the place of a removed event while a layer is read.
const WasRemoved = 1<<32 - 1

// firstMissing returns the first place without a record, or -1.
func (v *View) firstMissing() int {
	return slices.IndexFunc(v.Records, func(r Record) bool { return r.Size == 0 })
}

func (v *View) complete() error {
	if place := v.firstMissing(); place >= 0 {
		return firn.Errorf(firn.ErrDamaged, "layer %d lacks the event at position %d; restore this node from another replica or a backup", v.Layer, v.First+firn.Position(place))
	}
	return nil
}

// ReadOpen reads the open layer, which has count events. Events are never
// removed from it. ahead reports that there are later events, which a crash has left.
func ReadOpen(db pebbledb.Reader, layer uint32, first firn.Position, count int) (v *View, ahead bool, err error) {
	if v, err = readRecords(scanOf(db), layer, first, count, &ahead); err != nil {
		return nil, false, err
	}
	later, err := db.NewIter(&pebbledb.IterOptions{LowerBound: keys.AppendLayerKey(nil, keys.PrefixEvent, layer+1), UpperBound: []byte{keys.PrefixEvent + 1}})
	if err != nil {
		return nil, false, err
	}
	ahead = ahead || later.First()
	if err := later.Close(); err != nil {
		return v, ahead, err
	}
	return v, ahead, v.complete()
}

// readRecords reads the records of a layer, each to its place. Records after count are
// damage, unless ahead is given: then they set it.
func readRecords(each scan, layer uint32, first firn.Position, count int, ahead *bool) (*View, error) {
	v, placed := &View{Layer: layer, First: first, Sorted: true}, make([]Record, count)
	lower, upper := keys.AppendLayerKey(nil, keys.PrefixEvent, layer), keys.AppendLayerKey(nil, keys.PrefixEvent, layer+1)
	err := each(lower, upper, func(key, stored []byte) error {
		err := v.addRecord(key, stored, count, ahead)
		if err == nil && len(v.Records) == PrefetchRecords {
			err = v.moveRecords(placed)
		}
		return err
	})
	if err == nil {
		err = v.moveRecords(placed)
	}
	v.Records = placed
	return v, err
}

// moveRecords moves the view's records to their places in placed. Each is a cache miss
// where streams are interleaved. In this loop the misses overlap.
func (v *View) moveRecords(placed []Record) error {
	for i := range v.Records {
		r := &v.Records[i]
		if placed[r.Place].Size > 0 {
			return firn.Errorf(firn.ErrDamaged, "layer %d holds position %d twice (stream %q, revision %d); restore this node from another replica or a backup",
				v.Layer, v.Position(r), v.Streams[r.Stream], r.Revision)
		}
		placed[r.Place] = *r
	}
	v.Records = v.Records[:0]
	return nil
}

// ReadPart reads only the streams of a layer whose names begin with one of
// heads. Each head is one range of keys, so heads must be sorted, and none may
// begin with another. It returns nil as soon as their records exceed bytesMax.
func ReadPart(db pebbledb.Reader, s *keys.Layer, heads []string, bytesMax uint64) (*View, error) {
	v := &View{Layer: s.Number, First: s.First, Sorted: true}
	it, err := pebbledb.LayerIter(db, keys.PrefixEvent, s.Number)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	var prefix []byte
	for _, head := range heads {
		prefix = append(keys.AppendLayerKey(prefix[:0], keys.PrefixEvent, s.Number), head...)
		for ok := it.SeekGE(prefix); ok && bytes.HasPrefix(it.Key(), prefix); ok = it.Next() {
			stored, err := it.ValueAndErr()
			if err != nil {
				return nil, err
			}
			if err := v.addRecord(it.Key(), stored, s.Count(), nil); err != nil || uint64(v.Bytes) > bytesMax {
				return nil, err
			}
		}
		if err := it.Error(); err != nil {
			return nil, err
		}
	}
	v.Records = byPlace(v.Records, s.Count())
	return v, nil
}

// byPlace returns the records in order of place. No two may have the same
// place. If they are a large part of the layer, it uses an array of all places,
// which is cheaper than sorting.
func byPlace(recs []Record, count int) []Record {
	if len(recs) < count/16 {
		slices.SortFunc(recs, func(a, b Record) int { return cmp.Compare(a.Place, b.Place) })
		return recs
	}
	at := make([]uint32, count) // 1 + index in Records
	for i := range recs {
		at[recs[i].Place] = uint32(i) + 1
	}
	sorted := make([]Record, 0, len(recs))
	for _, i := range at {
		if i > 0 {
			sorted = append(sorted, recs[i-1])
		}
	}
	return sorted
}

// addRecord appends a copy of a record to the view's records.
func (v *View) addRecord(key, stored []byte, count int, ahead *bool) error {
	_, name, revision, ok := keys.ParseEventKey(key)
	if !ok {
		return firn.Errorf(firn.ErrDamaged, "the key %q in layer %d is not an event key; restore this node from another replica or a backup", key, v.Layer)
	}
	n, _, err := record.ParseNode(name, stored)
	if err != nil {
		return err
	}
	if ahead != nil && n.Position >= v.First+firn.Position(count) {
		*ahead = true
		return nil
	}
	last := len(v.Streams) - 1
	if last < 0 || v.Streams[last] != string(name) {
		v.Streams = append(v.Streams, string(name))
		last++
	}
	place := uint64(n.Position - v.First)
	if uint64(n.Revision) != revision || place >= uint64(count) {
		return firn.Errorf(firn.ErrDamaged, "the key of stream %q, revision %d in layer %d holds the event of position %d, revision %d; restore this node from another replica or a backup",
			name, revision, v.Layer, n.Position, n.Revision)
	}
	r := Record{Revision: revision, Time: n.Time, Place: uint32(place), Stream: uint32(last), Size: uint32(len(stored))}
	r.Block, r.Offset = v.Store(stored)
	v.Records = append(v.Records, r)
	return nil
}
