package lookup

import (
	"sort"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// ArchivedThrough returns the last position that Apply must not read, or 0.
func (s *State) ArchivedThrough() firn.Position { return s.Archive.Through(s.Sealed) }

// IsCold reports whether reading a layer's events may take requests to the bucket.
func (l *Reader) IsCold(layer uint32) bool { return layer < archive.Dropped(l.DB) }

// Cached returns all of a sealed layer through a cache.
func (l *Reader) Cached(cache *layers.Cache, s *keys.Layer) (*layers.View, error) {
	ctx, endWait, err := archive.BeginWait(l.DB, s.Number)
	if err != nil {
		return nil, err
	}
	defer endWait()
	return cache.Get(ctx, s.Number, func() (*layers.View, error) { return l.readSealed(s) })
}

// localForm says what the node has of a layer: its events in db, or its outline in the reader's
// iterator if db is nil. Neither is lost if the layer moves meanwhile.
func (l *Reader) localForm(layer uint32) (db pebbledb.Reader, err error) {
	if layer >= l.State.Archive.Boundary && layer >= l.dropped {
		return l.DB, nil
	}
	it, err := l.Iterator()
	if err != nil || layer < l.dropped {
		return nil, err
	}
	return pebbledb.Through(it), nil
}

// outlinedNext is nextWithin for a layer of which the node has the outline.
func (l *Reader) outlinedNext(stream string, at Run, below uint64, p firn.Position) (uint64, error) {
	run, err := archive.ReadRun(l.it, at.Layer, stream)
	if err != nil {
		return 0, err
	}
	first := l.State.Sealed[at.Layer].First
	return run.First + uint64(sort.Search(len(run.Places), func(i int) bool {
		return run.First+uint64(i) > below || first+firn.Position(run.Places[i]) > p
	})), nil
}

// outlinedNode is nodeOf for a layer of which the node has the outline.
func (l *Reader) outlinedNode(layer uint32, stream string, revision uint64) (n record.Node, err error) {
	run, err := archive.ReadRun(l.it, layer, stream)
	if err != nil {
		return n, err
	}
	if revision < run.First || revision >= run.End() {
		return n, keys.MissingEvent(stream, revision, "its layer %d does not hold it", layer)
	}
	s := &l.State.Sealed[layer]
	n = record.Node{Position: s.First + firn.Position(run.Places[revision-run.First]), Revision: firn.Revision(revision), Count: 1}
	n.Time, err = archive.ReadTime(l.it, s, n.Position)
	return n, err
}

// timeOf returns the time of the event at a position from 1 to the head.
func (l *Reader) timeOf(p firn.Position) (int64, error) {
	s, sealed := layers.Find(l.State.Sealed, p)
	if !sealed || s.Number >= l.State.Archive.Boundary {
		found, err := l.At(p)
		return found.Node.Time, err
	}
	db, err := l.localForm(s.Number)
	if err != nil {
		return 0, err
	}
	if db == nil {
		return archive.ReadTime(l.it, s, p)
	}
	if v := l.InMemory(s.Number); v != nil {
		return v.Records[p-v.First].Time, nil
	}
	c, err := layers.ReadChunk(db, s, p)
	if err != nil {
		return 0, err
	}
	stream, revision := c.At(p)
	n, err := l.nodeOf(s.Number, stream, revision)
	return n.Time, err
}

// RevisionAt returns the revision that a stream has at a position, if the event there is its own.
// It reads no event of a dropped layer.
func (l *Reader) RevisionAt(stream string, p firn.Position) (revision uint64, ok bool, err error) {
	next, err := l.NextAt(stream, p)
	if next == 0 || err != nil {
		return 0, false, err
	}
	n, err := l.Node(stream, next-1)
	return next - 1, n.Position == p, err
}

// StreamEventAt is At for an event of a known stream. For a stream that stays local it needs no
// network. The result is zero if the event at the position is not that stream's.
func (l *Reader) StreamEventAt(stream string, p firn.Position) (Event, error) {
	revision, ok, err := l.RevisionAt(stream, p)
	if !ok || err != nil {
		return Event{}, err
	}
	at, err := l.RunOf(stream, revision)
	if err != nil {
		return Event{}, err
	}
	return l.Event(at.Layer, stream, revision, p)
}

// EventsOf returns an iterator that has a stream's events in a layer. Any other call may move it.
func (l *Reader) EventsOf(layer uint32, stream string) (pebbledb.Iterator, error) {
	it, err := l.Iterator()
	if err != nil || layer >= l.dropped || keys.StaysLocal(stream) {
		return it, err
	}
	if l.cold == nil || l.coldLayer != layer {
		l.closeCold()
		l.coldLayer = layer
		l.cold, err = pebbledb.LayerIter(l.DB, keys.PrefixEvent, layer)
	}
	return l.cold, err
}

func (l *Reader) closeCold() {
	if l.cold != nil {
		_ = l.cold.Close() // its errors were reported where they happened
		l.cold = nil
	}
}

// WarmMax is the number of goroutines with which one read waits for the bucket.
const WarmMax = 16

// Warm makes n reads side by side, so that their pages are cached when the caller makes them
// in order. It returns the first error, since the caller would only wait for it again.
func (l *Reader) Warm(n int, read func(own *Reader, i int) error) error {
	var next atomic.Int32
	var failed atomic.Pointer[error]
	var all sync.WaitGroup
	for range min(n, WarmMax) {
		all.Go(func() {
			own := Reader{DB: l.DB, State: l.State}
			defer own.Close()
			for i := int(next.Add(1)) - 1; i < n && failed.Load() == nil; i = int(next.Add(1)) - 1 {
				if err := read(&own, i); err != nil {
					failed.CompareAndSwap(nil, &err)
				}
			}
		})
	}
	if all.Wait(); failed.Load() != nil {
		return *failed.Load()
	}
	return nil
}
