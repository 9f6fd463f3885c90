package tagindex

import (
	"runtime"
	"sort"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// A layer is read as a whole after denseRun candidates that were on average at most
// denseGap positions apart.
const (
	denseRun = 1024
	denseGap = 16
)

// A chunk is worth reading after nearRunMin postings that were each at most nearGap positions apart.
const (
	nearRunMin = 4
	nearGap    = keys.ChunkEvents / 8
)

// Fetcher reads the events of a search's candidates. It holds no layer of its own.
type Fetcher struct {
	Index *Index
	// Singly says that the caller decides when to read a whole layer. Its postings name their
	// streams, and may be in different blocks although their positions are adjacent.
	Singly bool
	// Scattered says that few of the events share a block.
	Scattered bool

	alone   bool // the events are so large that a helper's would be thrown away
	chunk   *keys.Chunk
	byStart startFinder
	layer   uint32
	began   firn.Position // the first candidate in the layer
	count   int           // of the candidates in the layer

	previous firn.Position // of WithStream
	nearRun  int
}

// splitMin is the number of scattered events for which another goroutine is worthwhile.
const splitMin = 32

// Events returns the events of the first postings, at least one. Scattered events cost a
// block each, so idle cores share the work. Each stops after about bytesMax.
func (f *Fetcher) Events(l *lookup.Reader, postings []keys.Posting, bytesMax int) ([]lookup.Event, error) {
	events := make([]lookup.Event, len(postings))
	n, err := f.fetch(l, postings, events, bytesMax)
	f.alone = f.alone || n < len(postings)
	return events[:n], err
}

func (f *Fetcher) fetch(l *lookup.Reader, postings []keys.Posting, events []lookup.Event, bytesMax int) (n int, err error) {
	if !f.shouldSplit(l, postings) {
		for bytes := 0; n < len(postings) && bytes < bytesMax && err == nil; n++ {
			events[n], err = f.Event(l, postings[n])
			bytes += len(events[n].Stored)
		}
		return n, err
	}
	half, later, laterErr := len(postings)/2, 0, error(nil)
	var helper sync.WaitGroup
	l.Readers.Add(1)
	helper.Go(func() {
		defer l.Readers.Add(-1)
		own := lookup.Reader{DB: l.DB, State: l.State, Readers: l.Readers, Direct: l.Direct}
		defer own.Close()
		later, laterErr = (&Fetcher{Index: f.Index, Singly: f.Singly, Scattered: f.Scattered}).fetch(&own, postings[half:], events[half:], bytesMax)
	})
	n, err = f.fetch(l, postings[:half], events, bytesMax)
	if helper.Wait(); n < half || err != nil {
		return n, err
	}
	return half + later, laterErr
}

func (f *Fetcher) shouldSplit(l *lookup.Reader, postings []keys.Posting) bool {
	if f.alone || len(postings) < splitMin || l.Readers == nil || int(l.Readers.Load()) >= runtime.GOMAXPROCS(0) {
		return false
	}
	if f.Singly {
		return postings[0].Stream != postings[splitMin/2].Stream
	}
	a, b := postings[0].Position, postings[len(postings)-1].Position
	return a < l.State.Tail.First && int(max(a, b)-min(a, b)) > denseGap*len(postings)
}

// Event returns the event of a posting. Its Stored is nil if it was removed.
func (f *Fetcher) Event(l *lookup.Reader, p keys.Posting) (e lookup.Event, err error) {
	layer := layerAt(l.State, p.Position)
	v := f.Index.inMemory(l, layer.Number)
	if v == nil && !f.Singly && f.becomesDense(layer.Number, p.Position) && f.Index.cache.ShouldPrefetch(&layer) {
		if v, err = l.Cached(f.Index.cache, &layer); err != nil {
			return e, err
		}
	}
	if v != nil {
		return eventIn(v, p.Position)
	}
	if p.StreamStart != "" {
		if e, err = f.byStart.find(l, layer.Number, p); e.Stored != nil || err != nil {
			return e, err
		}
	}
	if p.Stream == "" {
		if p, err = f.named(l, &layer, p); err != nil {
			return e, err
		}
	}
	if f.Scattered {
		return l.ScatteredEvent(layer.Number, p.Stream, p.Revision, p.Position)
	}
	return l.SeekEvent(layer.Number, p.Stream, p.Revision, p.Position)
}

// WithStream adds the whole name of its stream to a posting, if that is cheaper than reading the event.
// That is so where many postings are in one chunk of the layer's list of events.
func (f *Fetcher) WithStream(l *lookup.Reader, p keys.Posting) (keys.Posting, error) {
	if p.Stream != "" {
		return p, nil
	}
	if f.nearRun++; distance(f.previous, p.Position) > nearGap {
		f.nearRun = 0
	}
	f.previous = p.Position
	hasChunk := f.chunk != nil && f.chunk.Covers(p.Position)
	if p.StreamStart != "" && !hasChunk && f.nearRun < nearRunMin {
		return p, nil
	}
	layer := layerAt(l.State, p.Position)
	if layer.Number < l.State.Archive.Boundary || f.Index.inMemory(l, layer.Number) != nil {
		return p, nil
	}
	return f.named(l, &layer, p)
}

func (f *Fetcher) named(l *lookup.Reader, layer *keys.Layer, p keys.Posting) (_ keys.Posting, err error) {
	if f.chunk == nil || !f.chunk.Covers(p.Position) {
		if f.chunk, err = layers.ReadChunk(l.DB, layer, p.Position); err != nil {
			return p, err
		}
	}
	p.Stream, p.Revision = f.chunk.At(p.Position)
	p.StreamStart = ""
	return p, nil
}

func (f *Fetcher) becomesDense(layer uint32, p firn.Position) bool {
	if f.count == 0 || f.layer != layer {
		f.layer, f.began, f.count = layer, p, 0
	}
	f.count++
	return f.count == denseRun && max(p, f.began)-min(p, f.began) <= denseRun*denseGap
}

func eventIn(v *layers.View, p firn.Position) (e lookup.Event, err error) {
	i := int(p - v.First)
	if i >= len(v.Records) || v.Position(&v.Records[i]) != p { // events were removed
		i = sort.Search(len(v.Records), func(i int) bool { return v.Position(&v.Records[i]) >= p })
		if i == len(v.Records) || v.Position(&v.Records[i]) != p {
			return e, nil
		}
	}
	e.Stream, e.Stored = v.Streams[v.Records[i].Stream], v.BytesOf(&v.Records[i])
	e.Node, e.Client, err = record.ParseNode(e.Stream, e.Stored)
	return e, err
}
