package lookup

import (
	"sort"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Reader answers single questions about the store as one State describes it. It
// is used by one goroutine while the store is open, and must then be closed.
type Reader struct {
	DB    pebbledb.Reader
	State *State
	it    pebbledb.Iterator // over all keys; created when first needed, so never older than State
	Buf   []byte            // for building keys; any call may overwrite it

	dropped   uint32            // the number of oldest layers of which it has only the outline
	cold      pebbledb.Iterator // over the events in the object of coldLayer
	coldLayer uint32

	Direct pebbledb.Direct       // of DB; nil: all events are read through Pebble
	direct pebbledb.DirectReader // created when first needed

	stream string // the stream of the last RunOf
	runs   []Run  // the first runs of that stream

	unsaved      []*layers.View // see noteUnsaved
	knowsUnsaved bool

	moments map[int64]firn.Position // what PositionAt has searched; streams with the same max age ask for the same

	Pending   []*layers.Tail              // layers of State that the current batch has sealed
	Steps     *atomic.Uint64              // counts the work of Apply; nil for other readers
	Readers   *atomic.Int32               // counts the engine's reading goroutines; nil: this goroutine reads alone
	LastChunk *atomic.Pointer[keys.Chunk] // the engine's, for callers that ask for consecutive positions; nil: nothing is reused
}

// Step counts work that reads nothing through DB, if the reader is Apply's.
func (l *Reader) Step() {
	if l.Steps != nil {
		l.Steps.Add(1)
	}
}

// Iterator returns the reader's iterator over all keys. Any other call may move it.
func (l *Reader) Iterator() (pebbledb.Iterator, error) {
	if l.it == nil {
		l.noteUnsaved()
		it, dropped, err := archive.NewLocalIter(l.DB)
		if err != nil {
			return nil, err
		}
		l.it, l.dropped = it, dropped
	}
	return l.it, nil
}

func (l *Reader) Close() {
	l.closeCold()
	if l.direct != nil {
		l.direct.Close()
		l.direct = nil
	}
	if l.it != nil {
		l.it.Close()
		l.it = nil
	}
}

// Event is an event that was found by its position.
type Event struct {
	Stream string
	Node   record.Node
	Stored []byte // the whole record; nil: the event was removed, and node has what is still known
	Client []byte // client part of the record
}

// At returns the event at a position from 1 to the head.
func (l *Reader) At(p firn.Position) (Event, error) {
	if p >= l.State.Tail.First {
		return eventInView(l.State.Tail, p)
	}
	s, ok := layers.Find(l.State.Sealed, p)
	if !ok {
		return Event{}, firn.Errorf(firn.ErrDamaged, "no layer holds position %d; restore this node from another replica or a backup", p)
	}
	if v := l.InMemory(s.Number); v != nil {
		return eventInView(v, p)
	}
	c, err := l.chunk(s, p)
	if err != nil {
		return Event{}, err
	}
	stream, revision := c.At(p)
	return l.Event(s.Number, stream, revision, p)
}

// chunk returns the chunk of a sealed layer that covers a position.
func (l *Reader) chunk(s *keys.Layer, p firn.Position) (*keys.Chunk, error) {
	if l.LastChunk == nil {
		return layers.ReadChunk(l.DB, s, p)
	}
	if c := l.LastChunk.Load(); c != nil && c.Covers(p) {
		return c, nil
	}
	c, err := layers.ReadChunk(l.DB, s, p)
	if err == nil {
		l.LastChunk.Store(c)
	}
	return c, err
}

// eventInView returns the event at a position. The view must be a whole layer that
// contains it.
func eventInView(v *layers.View, p firn.Position) (Event, error) {
	r := &v.Records[p-v.First]
	return locate(v.Streams[r.Stream], v.BytesOf(r), p)
}

// Event returns the event with a stream and revision from a layer. It must have
// the position p.
func (l *Reader) Event(layer uint32, stream string, revision uint64, p firn.Position) (Event, error) {
	stored, err := l.record(l.DB, layer, stream, revision)
	if err != nil {
		return Event{}, err
	}
	if stored == nil {
		r, err := layers.ReadRemoved(l.DB, layer, stream)
		if err == nil && (!r.Has(revision) || r.Node(revision).Position != p) {
			err = keys.MissingEvent(stream, revision, "its layer %d does not hold it, and it should be at position %d", layer, p)
		}
		if err != nil {
			return Event{}, err
		}
		return Event{Stream: stream, Node: r.Node(revision)}, nil
	}
	return locate(stream, stored, p)
}

func locate(stream string, stored []byte, p firn.Position) (Event, error) {
	n, client, err := record.ParseNode(stream, stored)
	if err == nil && n.Position != p {
		err = firn.Errorf(firn.ErrDamaged, "at position %d (stream %q, revision %d) lies the event of position %d; restore this node from another replica or a backup",
			p, stream, n.Revision, n.Position)
	}
	return Event{Stream: stream, Node: n, Stored: stored, Client: client}, err
}

// NextAt returns the stream's next revision as of a position.
func (l *Reader) NextAt(stream string, p firn.Position) (uint64, error) {
	p = min(p, l.State.Progress.Head)
	for below := keys.MaxRevision; ; {
		at, err := l.RunOf(stream, below)
		if err != nil || at == NoRun {
			return 0, err
		}
		if from, ok := l.State.firstOf(at.Layer); ok && from <= p {
			next, err := l.nextWithin(stream, at, below, p)
			if err != nil || next > at.First {
				return next, err
			}
		}
		if at.First == 0 {
			return 0, nil
		}
		below = at.First - 1
	}
}

// nextWithin is NextAt for a single run. It ignores revisions above below.
func (l *Reader) nextWithin(stream string, at Run, below uint64, p firn.Position) (uint64, error) {
	if v := l.InMemory(at.Layer); v != nil {
		places, _ := v.Places(stream)
		return at.First + uint64(sort.Search(len(places), func(i int) bool {
			return at.First+uint64(i) > below || v.First+firn.Position(places[i]) > p
		})), nil
	}
	db, err := l.localForm(at.Layer)
	if err != nil {
		return 0, err
	}
	if db == nil {
		return l.outlinedNext(stream, at, below, p)
	}
	last, stored, err := l.lastOfRun(stream, at, below)
	if err != nil {
		return 0, err
	}
	var n record.Node
	if stored != nil {
		n, _, err = record.ParseNode(stream, stored)
	} else {
		var r *keys.Removed
		if r, err = layers.ReadRemoved(db, at.Layer, stream); err == nil && !r.Has(at.First) {
			err = keys.MissingEvent(stream, at.First, "its layer %d should hold it", at.Layer)
		}
		if err == nil {
			last = min(r.End()-1, below)
			n = r.Node(last)
		}
	}
	if err != nil {
		return 0, err
	}
	if n.Position <= p {
		return last + 1, nil
	}
	// Positions grow with revisions: find the first event after p.
	ahead := sort.Search(int(last-at.First), func(i int) bool {
		if err != nil {
			return true
		}
		n, err = l.nodeOf(at.Layer, stream, at.First+uint64(i))
		return err == nil && n.Position > p
	})
	return at.First + uint64(ahead), err
}

const momentsMax = 64

// PositionAt returns the last position whose time is not after a moment in µs,
// or 0 if there is none.
func (l *Reader) PositionAt(moment int64) (firn.Position, error) {
	s := l.State
	if s.Progress.Head == 0 {
		return 0, nil
	}
	if s.Progress.Time <= moment {
		return s.Progress.Head, nil
	}
	if recs := s.Tail.Records; len(recs) > 0 && recs[0].Time <= moment {
		n := sort.Search(len(recs), func(i int) bool { return recs[i].Time > moment })
		return s.Tail.First + firn.Position(n) - 1, nil
	}
	i := sort.Search(len(s.Sealed), func(i int) bool { return s.Sealed[i].FirstTime > moment })
	if i == 0 {
		return 0, nil
	}
	layer := &s.Sealed[i-1]
	if layer.LastTime <= moment {
		return layer.Last, nil
	}
	if p, known := l.moments[moment]; known {
		return p, nil
	}
	if l.LastChunk == nil { // the last ten steps are within one chunk
		l.LastChunk = new(atomic.Pointer[keys.Chunk])
	}
	var err error
	n := sort.Search(layer.Count(), func(i int) bool {
		if err != nil {
			return true
		}
		var at int64
		at, err = l.cachedTimeOf(layer.First + firn.Position(i))
		return err != nil || at > moment
	})
	if err != nil {
		return 0, err
	}
	if l.moments == nil || len(l.moments) == momentsMax {
		l.moments = map[int64]firn.Position{}
	}
	l.moments[moment] = layer.First + firn.Position(n) - 1
	return l.moments[moment], nil
}

// TimeAt returns the time of the event at a position in µs, or 0 for position
// 0.
func (l *Reader) TimeAt(p firn.Position) (int64, error) {
	if p == 0 {
		return 0, nil
	}
	if p == l.State.Progress.Head {
		return l.State.Progress.Time, nil
	}
	return l.timeOf(p)
}

// Node returns the node part of an event, or what is still known of it if it
// was removed or archived. The stream must have the revision.
func (l *Reader) Node(stream string, revision uint64) (record.Node, error) {
	at, err := l.RunOf(stream, revision)
	if err == nil && at == NoRun {
		err = keys.MissingEvent(stream, revision, "no layer is known to hold it")
	}
	if err != nil {
		return record.Node{}, err
	}
	return l.nodeOf(at.Layer, stream, revision)
}

// nodeOf is node for an event whose layer is known.
func (l *Reader) nodeOf(layer uint32, stream string, revision uint64) (n record.Node, err error) {
	db, err := l.localForm(layer)
	if err != nil {
		return n, err
	}
	if db == nil {
		return l.outlinedNode(layer, stream, revision)
	}
	stored, err := l.record(db, layer, stream, revision)
	if err != nil {
		return n, err
	}
	if stored != nil {
		n, _, err = record.ParseNode(stream, stored)
		return n, err
	}
	r, err := layers.ReadRemoved(db, layer, stream)
	if err == nil && !r.Has(revision) {
		err = keys.MissingEvent(stream, revision, "its layer %d does not hold it", layer)
	}
	if err != nil {
		return n, err
	}
	return r.Node(revision), nil
}
