package lookup

import (
	"sort"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Ranks holds the first visible revision of each stream in a layer, as of a
// bound. If no stream was ever changed and no category has limits, it costs
// nothing. Otherwise it looks up a stream when it is first needed.
type Ranks struct {
	Bound  Bound
	first  []uint64          // by place in View.Streams; unranked: not known yet. nil: everything is visible
	byName map[string]uint64 // used instead of first if there is no view
}

const unranked = keys.MaxRevision

// NewRanks returns the ranks of a layer.
func NewRanks(l *Reader, v *layers.View, b Bound) (*Ranks, error) {
	r := &Ranks{Bound: b}
	if !l.State.MayHide() {
		return r, nil
	}
	r.first = make([]uint64, len(v.Streams))
	for i := range r.first {
		r.first[i] = unranked
	}
	if l.State.Progress.Totals.Shared > 0 || !v.Sorted {
		return r, nil
	}
	for i := range r.first {
		r.first[i] = 0
	}
	return r, r.mark(l, v)
}

// mark marks the streams of a sealed layer that have a state of life. It goes
// through the layer's names and the s keys side by side: one seek for each name
// in both, and at most two for each name that is only in one of them.
func (r *Ranks) mark(l *Reader, v *layers.View) error {
	it, err := pebbledb.PrefixIter(l.DB, keys.PrefixLife)
	if err != nil {
		return err
	}
	defer it.Close()
	for i := 0; i < len(v.Streams); {
		l.Buf = keys.AppendLifePrefix(l.Buf[:0], v.Streams[i])
		if !it.SeekGE(l.Buf) {
			break
		}
		name, _, ok := keys.ParseNamed(it.Key()[1:])
		if !ok {
			return keys.DamagedKey(it.Key())
		}
		i += sort.Search(len(v.Streams)-i, func(j int) bool { return v.Streams[i+j] >= string(name) })
		if i < len(v.Streams) && v.Streams[i] == string(name) {
			r.first[i] = unranked
			i++
		}
	}
	return it.Error()
}

// OfPlace returns the first visible revision of a stream of the view.
func (r *Ranks) OfPlace(l *Reader, v *layers.View, stream uint32) (uint64, error) {
	if r.first == nil {
		return 0, nil
	}
	if r.first[stream] != unranked {
		return r.first[stream], nil
	}
	first, err := l.FirstVisible(v.Streams[stream], r.Bound)
	r.first[stream] = first
	return first, err
}

// OfName is OfPlace for use without a view.
func (r *Ranks) OfName(l *Reader, stream string) (uint64, error) {
	if !l.State.MayHide() {
		return 0, nil
	}
	if first, ok := r.byName[stream]; ok {
		return first, nil
	}
	if r.byName == nil {
		r.byName = make(map[string]uint64)
	}
	first, err := l.FirstVisible(stream, r.Bound)
	r.byName[stream] = first
	return first, err
}
