package layers

import (
	"slices"
	"strings"
	"sync"
)

// streamIndex finds the records of a stream in a layer that Apply has filled. All views of
// the layer share it, so it may know more records than a view has.
type streamIndex struct {
	mu      sync.Mutex        // the applier, which is the only writer, reads without it
	numbers map[string]uint32 // name → place in View.Streams
	places  [][]uint32        // by stream; only appended to

	ids idChains
}

// Indexed reports whether the view comes from a [Tail]. Only then Places and Find work.
func (v *View) Indexed() bool { return v.index != nil }

// Places returns the places of a stream's records, and the revision of the first one. Within
// a layer, revisions are consecutive.
func (v *View) Places(stream string) (places []uint32, first uint64) {
	v.index.mu.Lock()
	if s, ok := v.index.numbers[stream]; ok {
		places = v.index.places[s]
	}
	v.index.mu.Unlock()
	n, _ := slices.BinarySearch(places, uint32(len(v.Records)))
	if n == 0 {
		return nil, 0
	}
	return places[:n:n], v.Records[places[0]].Revision
}

// Find returns the record of a stream's revision, or nil if the view does not contain it.
func (v *View) Find(stream string, revision uint64) []byte {
	places, first := v.Places(stream)
	if revision < first || revision-first >= uint64(len(places)) {
		return nil
	}
	return v.BytesOf(&v.Records[places[revision-first]])
}

// KeyOrder returns the places from one on, sorted by stream and revision. The view must
// have no gaps.
func (v *View) KeyOrder(from int) []uint32 {
	records := v.Records[from:]
	next := make([]uint32, len(v.Streams)) // first a stream's count, then where its next place goes
	var streams []uint32
	for i := range records {
		s := records[i].Stream
		if next[s]++; next[s] == 1 {
			streams = append(streams, s)
		}
	}
	slices.SortFunc(streams, func(a, b uint32) int { return strings.Compare(v.Streams[a], v.Streams[b]) })
	total := uint32(0)
	for _, s := range streams {
		next[s], total = total, total+next[s]
	}
	order := make([]uint32, len(records))
	for i := range records {
		r := &records[i]
		order[next[r.Stream]] = r.Place
		next[r.Stream]++
	}
	return order
}
