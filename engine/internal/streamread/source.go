package streamread

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Source returns the events of one stream. It needs one seek for each
// layer that contains the stream; the stream's events in a layer are adjacent.
type Source struct {
	stream     string
	backwards  bool
	next, last uint64 // the remaining revisions: next … last, or backwards last … next; both included
	done       bool

	runs   []lookup.Run // only forwards: the layers of the next revisions; the last run only marks the end of the one before it
	warmed uint64       // so many of the next events are before the last run that was fetched ahead; see cold.go
	alone  bool         // only one goroutine reads it; see halves.go
}

// New returns nil if the stream can be read but the result is
// empty.
func New(l *lookup.Reader, q *firn.Query, b lookup.Bound) (*Source, error) {
	st, err := l.Status(q.Stream, b)
	if err != nil {
		return nil, err
	}
	if err := st.Refusal(q.Stream); err != nil {
		return nil, err
	}
	first, end := st.First, st.Next // end is not included
	if q.From.Kind() == firn.PointRevision {
		if revision := uint64(q.From.Revision()); !q.Backwards {
			first = max(first, revision)
		} else if revision < end {
			end = revision + 1
		}
	} else if !q.From.IsZero() {
		p, err := l.RangeFrom(q.From, q.Backwards, b.Position)
		if err != nil || p.From > p.To {
			return nil, err
		}
		at := p.From - 1
		if q.Backwards {
			at = p.To
		}
		next, err := l.NextAt(q.Stream, at)
		if err != nil {
			return nil, err
		}
		if q.Backwards {
			end = min(end, next)
		} else {
			first = max(first, next)
		}
	}
	if first >= end {
		return nil, nil
	}
	if q.Backwards {
		return &Source{stream: q.Stream, backwards: true, next: end - 1, last: first}, nil
	}
	return Forward(l, q.Stream, first, end-1), nil
}

// read returns the next events, reading layer after layer.
func (src *Source) read(l *lookup.Reader, want int) ([]lookup.Event, error) {
	it, err := l.Iterator()
	if err != nil {
		return nil, err
	}
	if src.backwards {
		want = int(min(uint64(want), src.next-src.last+1))
	} else {
		want = int(min(uint64(want), src.last-src.next+1))
	}
	if err := src.warm(l, want); err != nil {
		return nil, err
	}
	b := batch{events: make([]lookup.Event, 0, want), want: want}
	for !src.done && !b.full() {
		at, err := src.run(l, it)
		if err != nil {
			return nil, err
		}
		if v := l.InMemory(at.Layer); v != nil {
			err = src.fillFromMemory(v, &b)
		} else {
			err = src.fillFromTable(l, &b, at)
		}
		if err != nil {
			return nil, err
		}
	}
	src.warmed -= min(src.warmed, uint64(len(b.events)))
	return b.events, nil
}

// fillFromTable adds a run's events from the next revision on, in either direction.
func (src *Source) fillFromTable(l *lookup.Reader, b *batch, at lookup.Run) error {
	if !src.backwards {
		if added, err := src.fillDirectly(l, b, at.Layer); added || err != nil {
			return err
		}
	}
	it, err := l.EventsOf(at.Layer, src.stream)
	if err != nil {
		return err
	}
	if src.backwards {
		return src.fillBackwards(l, it, b, at.Layer, at.First)
	}
	return src.fillForwards(l, it, b, at.Layer)
}

// run returns the run that contains the next revision.
func (src *Source) run(l *lookup.Reader, it pebbledb.Iterator) (lookup.Run, error) {
	for len(src.runs) > 1 && src.runs[1].First <= src.next {
		src.runs = src.runs[1:]
	}
	if len(src.runs) > 1 {
		return src.runs[0], nil
	}
	at, err := l.RunOf(src.stream, src.next)
	if err == nil && at == lookup.NoRun {
		err = keys.MissingEvent(src.stream, src.next, "no layer is known to hold it")
	}
	if err == nil && !src.backwards {
		err = src.lookAhead(l, it, at)
	}
	return at, err
}

// lookAhead looks up the runs that follow one.
func (src *Source) lookAhead(l *lookup.Reader, it pebbledb.Iterator, at lookup.Run) error {
	runs, err := lookup.RunsFrom(it, l.Buf, src.stream, src.next+1)
	if err != nil {
		return err
	}
	src.runs = append([]lookup.Run{at}, runs...)
	if len(runs) < lookup.RunsMax || runs[lookup.RunsMax-1].First > src.last {
		src.runs = append(src.runs[:1+lookup.RunAt(src.runs, src.last)], lookup.Run{First: src.last + 1})
	}
	return nil
}

// fillFromMemory adds a layer's events from the next revision on, in either direction.
func (src *Source) fillFromMemory(v *layers.View, b *batch) error {
	places, first := v.Places(src.stream)
	hasNext := func() bool { return src.next >= first && src.next-first < uint64(len(places)) }
	if !hasNext() {
		return keys.MissingEvent(src.stream, src.next, "its layer %d does not hold it", v.Layer)
	}
	for ; !src.done && !b.full() && hasNext(); src.advance() {
		if err := b.add(src.stream, v.BytesOf(&v.Records[places[src.next-first]])); err != nil {
			return err
		}
	}
	return nil
}

// fillDirectly tries fillForwards past Pebble's cache, and reports whether it has added an event.
func (src *Source) fillDirectly(l *lookup.Reader, b *batch, layer uint32) (added bool, err error) {
	last := min(src.last, src.next+uint64(b.want-len(b.events))-1)
	if len(src.runs) > 1 {
		last = min(last, src.runs[1].First-1)
	}
	l.TryRange(layer, src.stream, src.next, last, func(key, stored []byte) bool {
		if !src.isNext(key) {
			return false
		}
		added, err = true, src.addRecord(layer, stored, b)
		return err == nil && !src.done && !b.full()
	})
	return added, err
}

// fillForwards adds a layer's events from the next revision on.
func (src *Source) fillForwards(l *lookup.Reader, it pebbledb.Iterator, b *batch, layer uint32) error {
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, src.stream, src.next)
	start := src.next
	for ok := it.SeekPrefixGE(l.Buf); ok; ok = it.Next() {
		if src.next == start && !src.isNext(it.Key()) {
			break
		}
		if err := src.addEvent(it, b); err != nil {
			return err
		}
		// A step past the end of the run may read the next block.
		if src.done || b.full() || len(src.runs) > 1 && src.next == src.runs[1].First {
			return nil
		}
	}
	if err := it.Error(); err != nil {
		return err
	}
	if src.next == start {
		return src.skipRemoved(l, layer)
	}
	return nil
}

// skipRemoved skips events that were removed since the read began. Only hidden events
// are removed, so all events before them are hidden too. If the next event is
// missing for another reason, pass returns an error.
func (src *Source) skipRemoved(l *lookup.Reader, layer uint32) error {
	r, err := layers.ReadRemoved(l.DB, layer, src.stream)
	if err == nil && !r.Has(src.next) {
		err = keys.MissingEvent(src.stream, src.next, "its layer %d does not hold it", layer)
	}
	if err != nil {
		return err
	}
	src.done = src.backwards || r.End() > src.last
	src.next = r.End()
	return nil
}

// fillBackwards adds a layer's events from the next revision down to the first
// one in the layer.
func (src *Source) fillBackwards(l *lookup.Reader, it pebbledb.Iterator, b *batch, layer uint32, first uint64) error {
	l.Buf = keys.AppendEventKey(l.Buf[:0], layer, src.stream, src.next)
	for ok := it.SeekLT(append(l.Buf, 0)); ; ok = it.Prev() {
		if !ok || !src.isNext(it.Key()) {
			if err := it.Error(); err != nil {
				return err
			}
			return src.skipRemoved(l, layer)
		}
		reached := src.next == first
		if err := src.addEvent(it, b); err != nil {
			return err
		}
		if reached || src.done || b.full() {
			return nil
		}
	}
}

// isNext reports whether a key is that of the next event.
func (src *Source) isNext(key []byte) bool {
	_, name, revision, ok := keys.ParseEventKey(key)
	return ok && string(name) == src.stream && revision == src.next
}

// addEvent adds the record at the iterator's position, which must be the next
// event.
func (src *Source) addEvent(it pebbledb.Iterator, b *batch) error {
	layer, name, revision, ok := keys.ParseEventKey(it.Key())
	if !ok || string(name) != src.stream || revision != src.next {
		return keys.MissingEvent(src.stream, src.next, "after its neighbour comes the key %q", it.Key())
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return err
	}
	return src.addRecord(layer, value, b)
}

// addRecord adds a copy of the record under the next event's key.
func (src *Source) addRecord(layer uint32, value []byte, b *batch) error {
	if err := b.add(src.stream, b.copyOf(value)); err != nil {
		return err
	}
	if n := &b.events[len(b.events)-1].Node; uint64(n.Revision) != src.next {
		return firn.Errorf(firn.ErrDamaged, "the key of stream %q, revision %d in layer %d holds the event of revision %d (position %d); restore this node from another replica or a backup",
			src.stream, src.next, layer, n.Revision, n.Position)
	}
	src.advance()
	return nil
}

func (src *Source) advance() {
	switch {
	case src.next == src.last:
		src.done = true
	case src.backwards:
		src.next--
	default:
		src.next++
	}
}

// BatchBytes is about the most that one call of Fill returns.
const BatchBytes = 64 << 10

// batch collects events, with records that stay valid.
type batch struct {
	events []lookup.Event
	want   int
	bytes  int
	arena  []byte // the unused rest
}

func (b *batch) full() bool { return len(b.events) >= b.want || b.bytes >= BatchBytes }

// copyOf copies a record from Pebble. Those of a layer in memory never change, and need no copy.
func (b *batch) copyOf(value []byte) []byte {
	if len(value) > len(b.arena) {
		// The size is an estimate for the remaining events, based on this record.
		b.arena = make([]byte, max(len(value), min(BatchBytes-b.bytes, (b.want-len(b.events))*(len(value)+16))))
	}
	stored := b.arena[:len(value):len(value)]
	b.arena = b.arena[copy(stored, value):]
	return stored
}

func (b *batch) add(stream string, stored []byte) error {
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		return err
	}
	b.bytes += len(stored)
	b.events = append(b.events, lookup.Event{Stream: stream, Node: n, Stored: stored, Client: client})
	return nil
}

// Forward returns a source for a stream's events between two revisions.
func Forward(l *lookup.Reader, stream string, first, last uint64) *Source {
	return &Source{stream: stream, next: first, last: last, runs: l.KnownRuns(stream, first, last)}
}
