package engine

import (
	"math"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// A sealed layer is sorted by stream. To read it in order of position, a scan either
// decodes all of it that is in scope, or reads the events singly, which costs a block each.
// Most readers want one page, and do not say so. So every scan begins singly, and decodes
// layers once it has spent a share of what one costs.
//
// Costs are in bytes of records that could be decoded in the same time.

const (
	// seekCost is what a single read costs besides its record.
	seekCost = 5 << 10

	// coldSeeks single reads of an archived layer cost as much as all of it.
	coldSeeks = 8

	// A scan checks whether it was cancelled after stepEvents single reads, and ends its batch
	// after pageEvents.
	stepEvents = 64
	pageEvents = 128

	// A part of a layer is about as cheap as a page if the layer is smallPart times as large.
	smallPart = 32
)

// singles is what a scan keeps while it reads one layer singly.
type singles struct {
	layer   uint32
	ranks   lookup.Ranks
	fetcher tagindex.Fetcher
	chunk   *keys.Chunk // the last one that was read
	share   float64     // of the chunk's events that are in scope
	large   bool        // the part in scope is not small, whatever the chunks suggest
	next    []keys.Posting
}

// readSingly reads the next few events of a layer, unless it is better to decode the layer.
// left are its remaining positions. It reports whether the scan has advanced.
func (src *scanSource) readSingly(l *lookup.Reader, s *keys.Layer, left lookup.Positions, want int) (bool, error) {
	page, byType := src.wantsPage(s, left), src.findsTypes(s)
	seek := int64(seekCost)
	if l.IsCold(s.Number) { // a request costs about as much as a good part of the object
		seek, page = max(seek, int64(s.Bytes)/coldSeeks), src.limit > 0 && src.limit < coldSeeks && src.spent == 0
	}
	if !page && !byType && src.mayDecode() {
		return false, nil
	}
	if src.singles == nil || src.singles.layer != s.Number {
		src.singles = &singles{
			layer: s.Number, share: 1, ranks: lookup.Ranks{Bound: src.bound},
			fetcher: tagindex.Fetcher{Index: src.engine.store.TagIndex, Singly: true},
		}
	}
	one, list := src.singles, src.listInOrder
	if byType {
		list = src.listByType
	}
	one.next = one.next[:0]
	passed, err := list(l, s, left, min(want-len(src.out), src.pageSize()-src.fetched, stepEvents))
	if err != nil {
		return false, err
	}
	src.dense = 2*one.share > 1

	size := int64(s.Bytes) / int64(s.Count())
	cost := int64(len(one.next))*(seek+size) + seekCost
	decodingPays := float64(cost) >= float64(int64(passed.Count())*size)*one.share
	switch {
	case !page && decodingPays && src.mayDecode():
		return false, nil
	case page && src.heads != nil && one.share*smallPart <= 1 && !one.large && src.mayDecode():
		return true, src.openSmallPart(l, s, left)
	case decodingPays && src.dense && !src.follows && src.engine.store.Cache.PagedThrough(s, passed.From, cost):
		return false, nil
	}
	src.spent += cost
	return true, src.fetch(l, passed)
}

// wantsPage reports whether the scan may well end before decoding a layer has paid off.
func (src *scanSource) wantsPage(s *keys.Layer, left lookup.Positions) bool {
	layer := int64(s.Bytes)
	affordable := uint64(layer / 2 / (seekCost + layer/int64(s.Count())))
	if src.limit > 0 && src.limit <= affordable && src.spent <= layer/2 {
		return true
	}
	return uint64(left.Count()) <= affordable || src.spent <= layer/8 // about 1,000 events
}

// mayDecode reports whether the scan may hold a layer. A follower that may keeps the permit.
func (src *scanSource) mayDecode() bool { return !src.follows || src.permit.acquire(src.engine) }

// findsTypes reports whether the index can say where a layer has the wanted types.
func (src *scanSource) findsTypes(s *keys.Layer) bool {
	return len(src.types.names) > 0 && len(src.types.prefixes) == 0 && src.engine.store.TagIndex.Through() >= s.Last
}

// pageSize is the number of single reads after which a batch ends.
func (src *scanSource) pageSize() int {
	if src.limit > 0 && src.limit < pageEvents {
		return int(src.limit)
	}
	return pageEvents
}

// listInOrder lists up to n events of one chunk, and returns the positions that it has passed.
func (src *scanSource) listInOrder(l *lookup.Reader, s *keys.Layer, left lookup.Positions, n int) (lookup.Positions, error) {
	for p := left.Start(src.backwards); ; p = lookup.Step(p, src.backwards) {
		if err := src.list(l, s, p); err != nil {
			return left, err
		}
		next := lookup.Step(p, src.backwards)
		if len(src.singles.next) == n || !left.Has(next) || !src.singles.chunk.Covers(next) {
			return left.Through(p, src.backwards), nil
		}
	}
}

// listByType is listInOrder for the next n events that the index names.
func (src *scanSource) listByType(l *lookup.Reader, s *keys.Layer, left lookup.Positions, n int) (lookup.Positions, error) {
	items := withChanges([]match.Item{{StoredTypes: src.types.names}}, &src.scope)
	search := tagindex.Search{Index: src.engine.store.TagIndex, Items: items, Left: left, Backwards: src.backwards}
	passed := left
	err := search.Next(l, func(p keys.Posting) (bool, error) {
		n--
		if n == 0 {
			passed = left.Through(p.Position, src.backwards)
		}
		return n > 0, src.list(l, s, p.Position)
	})
	return passed, err
}

// list adds the event at a position to the next ones, if it is in scope and visible.
func (src *scanSource) list(l *lookup.Reader, s *keys.Layer, p firn.Position) error {
	one := src.singles
	if one.chunk == nil || !one.chunk.Covers(p) {
		chunk, err := layers.ReadChunk(l.DB, s, p)
		if err != nil {
			return err
		}
		one.chunk, one.fetcher.Scattered = chunk, chunk.Interleaved()
		if src.heads != nil {
			one.share = chunk.Share(src.scope.wants)
		}
	}
	name, revision := one.chunk.At(p)
	if !src.scope.wants(name) {
		return nil
	}
	if !src.scope.isChange(name) {
		if hidden, err := one.ranks.HidesAt(l, name, revision, p); err != nil || hidden {
			return err
		}
	}
	one.next = append(one.next, keys.Posting{Position: p, Stream: name, Revision: revision})
	return nil
}

// openSmallPart starts to read the part of a layer that is in scope, if it really is small.
// One chunk is only a sample.
func (src *scanSource) openSmallPart(l *lookup.Reader, s *keys.Layer, left lookup.Positions) (err error) {
	v := l.InMemory(s.Number)
	if v == nil {
		v, err = layers.ReadPart(l.DB, s, src.heads, 2*s.Bytes/smallPart)
	}
	if v == nil {
		src.singles.large = true
		return err
	}
	src.claim(left)
	src.open(v)
	return nil
}

// fetch reads the listed events, or as many as fit into a batch.
func (src *scanSource) fetch(l *lookup.Reader, passed lookup.Positions) error {
	next := src.singles.next
	if err := src.engine.store.TagIndex.Warm(l, next); err != nil {
		return err
	}
	events, err := src.singles.fetcher.Events(l, next, batchBytes)
	if err != nil {
		return err
	}
	if len(events) < len(next) {
		passed = passed.Through(next[len(events)-1].Position, src.backwards)
	}
	src.claim(passed)
	src.inScope = int(math.Ceil(src.singles.share * float64(passed.Count())))
	for _, found := range events {
		src.addFetched(found)
	}
	return nil
}

// addFetched adds an event that was read singly, unless it was removed since this read began.
func (src *scanSource) addFetched(found lookup.Event) {
	if found.Stored != nil {
		src.out = append(src.out, found)
		src.bytes += len(found.Stored)
		src.fetched++
	}
}
