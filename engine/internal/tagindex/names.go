package tagindex

import (
	"bytes"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// A layer's events are sorted by stream. So the start of a name leads to an event about as fast
// as the whole name does, if few streams of the layer begin with it.

const (
	// sharersMax is the most streams of a layer that begin with a posting's start.
	sharersMax = 6

	// A layer gets one sharer for so many streams. Few streams are long, so that trying the
	// wrong one would read another block.
	streamsPerSharer = 2048
)

// shortener cuts the names of one layer's streams.
type shortener struct {
	// keep has the bytes to keep, by the length of the name. Names of one length tend to be of
	// one kind.
	keep map[int]int
}

// newShortener takes the different streams of a layer, in any order.
func newShortener(streams []string) *shortener {
	streams = slices.Clone(streams)
	slices.Sort(streams)
	s := &shortener{keep: map[int]int{}}
	sharers := min(max(len(streams)/streamsPerSharer, 1), sharersMax)
	for i := 0; i+sharers < len(streams); i++ {
		tooMany := streams[i : i+sharers+1]
		needed := keys.SharedBytes(tooMany[0], tooMany[sharers]) + 1
		for _, name := range tooMany {
			if needed > s.keep[len(name)] {
				s.keep[len(name)] = needed
			}
		}
	}
	return s
}

// shorten replaces names by their starts, and returns the block. A whole name spares a seek, and
// shows whether the event is hidden. So it stays if it costs little, or a byte for each posting.
func (s *shortener) shorten(block []keys.Posting) []keys.Posting {
	const cheapBytes = 2
	for rest := block; len(rest) > 0; {
		name, run := rest[0].Stream, 1
		for run < len(rest) && rest[run].Stream == name {
			run++
		}
		if keep := max(s.keep[len(name)], 1); len(name)-keep > max(run, cheapBytes) {
			for i := range run {
				rest[i].Stream, rest[i].StreamStart = "", name[:keep]
			}
		}
		rest = rest[run:]
	}
	return block
}

const (
	stepsMax = 12                          // so many steps to the next event are cheaper than a seek
	movesMax = sharersMax * (stepsMax + 2) // steps and seeks that the shortener's starts may need
)

// startFinder finds events by the start of their stream's name.
type startFinder struct {
	start, key []byte
	stream     string // of the last event that it has found
}

// find returns the event of a posting. If its Stored is nil, the layer's list of events must decide.
func (f *startFinder) find(l *lookup.Reader, layer uint32, p keys.Posting) (e lookup.Event, err error) {
	it, err := l.EventsOf(layer, "")
	if err != nil {
		return e, err
	}
	f.start = append(keys.AppendLayerKey(f.start[:0], keys.PrefixEvent, layer), p.StreamStart...)
	// atEvent reports whether the iterator is at the posting's event, and if so sets e.
	atEvent := func(stream []byte) bool {
		var stored []byte
		if stored, err = it.ValueAndErr(); err != nil {
			return false
		}
		if string(stream) != f.stream {
			f.stream = string(stream)
		}
		node, client, damage := record.ParseNode(f.stream, stored)
		if damage != nil || node.Position != p.Position {
			return false
		}
		stored = bytes.Clone(stored)
		e = lookup.Event{Stream: f.stream, Node: node, Stored: stored, Client: stored[len(stored)-len(client):]}
		return true
	}
	if it.Valid() && bytes.HasPrefix(it.Key(), f.start) && it.Next() && bytes.HasPrefix(it.Key(), f.start) { // a stream's tag
		if _, stream, revision, ok := keys.ParseEventKey(it.Key()); ok && revision == p.Revision && atEvent(stream) || err != nil {
			return e, err
		}
	}
	more := it.SeekGE(f.start)
	for moves := 0; more && moves < movesMax && bytes.HasPrefix(it.Key(), f.start); moves++ {
		_, stream, revision, ok := keys.ParseEventKey(it.Key())
		if !ok || revision == p.Revision && atEvent(stream) || err != nil {
			return e, err
		}
		if revision < p.Revision && p.Revision-revision <= stepsMax {
			more = it.Next()
			continue
		}
		next := p.Revision
		if revision >= p.Revision {
			next = keys.MaxRevision // leads to the next stream
		}
		f.key = keys.AppendEventKey(f.key[:0], layer, stream, next)
		more = it.SeekGE(f.key)
	}
	return e, it.Error()
}
