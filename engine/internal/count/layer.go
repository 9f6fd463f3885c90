package count

import (
	"math"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// layerReader has what the parts of one layer share.
type layerReader struct {
	keys.Layer
	asked    lookup.Positions
	expiring bool // it is counted in blocks, most of which are cached

	opened   bool
	unwanted bool          // it has no selected event
	summary  *keys.Summary // nil for the open layer
	view     *layers.View  // of the layer, or of some of its streams; nil: not read
	small    bool          // the view has all selected events, and is cheaper to list than the layer
	majority *majority     // nil: none
}

const (
	// smallBytes is about how many bytes of records are read in the time in which one position is listed.
	smallBytes = 8

	// A single read of an event costs as much as reading so many in order, on the disk and in the bucket.
	singleCost     = 32
	coldSingleCost = 16 << 10
)

// open prepares the first part that is not cached.
func (r *layerReader) open(l *lookup.Reader, c *counter) error {
	r.opened, r.view = true, l.InMemory(r.Number)
	if r.Number == l.State.Tail.Layer {
		return nil
	}
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, r.Number)
	value, err := pebbledb.Get(l.DB, key)
	if err != nil {
		return err
	}
	_, _, summary, err := keys.ParseLayer(key, value)
	if err != nil {
		return err
	}
	r.summary, r.unwanted = &summary, !c.MayHold(&summary)
	onDisk := r.view == nil && !l.IsCold(r.Number)
	if r.unwanted || r.expiring || !onDisk {
		return nil
	}
	if r.majority, err = c.findMajority(l, r); err != nil || r.majority != nil || c.Heads == nil {
		return err
	}
	r.view, err = layers.ReadPart(l.DB, &r.Layer, c.Heads, uint64(r.asked.Count())*smallBytes)
	// A scavenge is published before it removes anything. After one, the view may lack visible events.
	r.small = r.view != nil && c.Store.State().ScavengedAt() == l.State.ScavengedAt()
	return err
}

// list visits at least the visible and selected events of a part, except those of the majority.
func (r *layerReader) list(l *lookup.Reader, part lookup.Positions, visit visitor) error {
	if r.small {
		return listView(r.view, part, visit)
	}
	if r.majority == nil {
		return list(l, &r.Layer, part, visit)
	}
	for _, e := range r.majority.exceptionsIn(part) {
		if err := visit(e.position, e.stream, e.revision); err != nil {
			return err
		}
	}
	return nil
}

// times returns bounds for the times of a part's events.
func (r *layerReader) times(l *lookup.Reader, part lookup.Positions) (first, last int64, err error) {
	if r.summary != nil && !r.expiring {
		return r.FirstTime, r.LastTime, nil
	}
	if first, err = l.TimeAt(part.From); err != nil {
		return 0, 0, err
	}
	last, err = l.TimeAt(part.To)
	return first, last, err
}

// expect reads a view if that is cheaper than so many single reads for each part like this one.
func (r *layerReader) expect(l *lookup.Reader, c *counter, reads int, part lookup.Positions) (err error) {
	if r.view == nil {
		r.view = c.Store.Cache.Peek(r.Number)
	}
	if r.view != nil {
		return nil
	}
	cost := singleCost
	if l.IsCold(r.Number) {
		cost = coldSingleCost
	}
	many := reads*(r.asked.Count()/part.Count()) > r.Count()/cost
	switch heads := r.headsToRead(c); {
	case many && heads == nil:
		r.view, err = l.Cached(c.Store.Cache, &r.Layer)
	case many:
		r.view, err = layers.ReadPart(l.DB, &r.Layer, heads, math.MaxUint64)
	case heads != nil: // they may be small; finding out costs at most half of the single reads
		r.view, err = layers.ReadPart(l.DB, &r.Layer, heads, uint64(reads)*singleCost*bytesPerRead/2)
	}
	return err
}

// headsToRead returns the prefixes of the streams whose events are likely to be read; nil: any.
func (r *layerReader) headsToRead(c *counter) (heads []string) {
	isIndexed := !r.summary.Types.More && !r.summary.Categories.More && c.Store.TagIndex.Through() >= r.Last
	if c.Heads != nil || !isIndexed || len(c.upcastTypes(r.summary, "")) > 0 {
		return c.Heads
	}
	for _, category := range r.summary.Categories.List {
		if len(c.upcastTypes(r.summary, category)) > 0 {
			heads = append(heads, category+"-")
		}
	}
	slices.Sort(heads)
	return heads
}

// record returns the stream and the record at a position; no record if it was removed.
func (r *layerReader) record(l *lookup.Reader, p firn.Position) (stream string, stored []byte, err error) {
	if v := r.view; v != nil {
		if i, found := search(v, p); found {
			return v.Streams[v.Records[i].Stream], v.BytesOf(&v.Records[i]), nil
		}
	}
	found, err := l.At(p)
	return found.Stream, found.Stored, err
}
