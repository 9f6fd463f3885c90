package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/streamread"
	"github.com/firndb/firn/engine/record"
)

// FollowWithHidden is like Follow, but the follower also returns hidden events, and
// ends at a position (0: never). It is for consumer groups, which count what they
// miss. The caller must ask [Engine.Hidden] before it hands an event out.
//
// A scavenged event may come without its bytes. Its type and tags are then unknown,
// so it is left out if the query selects by them.
func (e *Engine) FollowWithHidden(q firn.Query, until firn.Position) (*Follower, error) {
	f, err := e.Follow(q)
	f.withHidden, f.until = true, until
	return f, err
}

// wantsGone reports whether the follower returns events that have no bytes.
func (f *Follower) wantsGone() bool { return f.withHidden && f.types.all() && f.match == nil }

// withGone adds to what a scan has found after a position the events that it has left
// out, because they were scavenged. The layer's chunks still name them.
func (f *Follower) withGone(ctx context.Context, found []lookup.Event, after, through firn.Position) ([]lookup.Event, error) {
	layer, sealed := layers.Find(f.state.Sealed, after+1)
	if !sealed || f.engine.store.State().ScavengedAt() <= after {
		return found, nil
	}
	if err := f.engine.store.Enter(); err != nil {
		return nil, err
	}
	defer f.engine.store.Leave()
	var all []lookup.Event
	var chunk *keys.Chunk
	for p := after + 1; p <= through; p++ {
		if len(found) > 0 && found[0].Node.Position == p {
			all, found = append(all, found[0]), found[1:]
			continue
		}
		if chunk == nil || !chunk.Covers(p) {
			var err error
			if chunk, err = layers.ReadChunk(f.engine.store.Archive.For(ctx), layer, p); err != nil {
				return nil, err
			}
		}
		if stream, revision := chunk.At(p); f.scan.scope.wants(stream) {
			all = append(all, lookup.Event{Stream: stream, Node: record.Node{Position: p, Revision: firn.Revision(revision)}})
		}
	}
	return all, nil
}

// storedSource returns a range of a stream's revisions, whether or not they are
// visible. Removed events have no bytes.
type storedSource struct {
	stream    string
	next, end uint64
	remnants  *keys.Removed // of the last events, if these have no bytes
}

// removedAtOnce is how many removed events are returned for one reading of their remnants.
const removedAtOnce = 8192

func (src *storedSource) Fill(ctx context.Context, l *lookup.Reader, want int) (events []lookup.Event, err error) {
	for len(events) == 0 && src.next < src.end {
		run, err := l.Stretch(src.stream, src.next)
		if err != nil {
			return nil, err
		}
		src.next = run.First
		end := min(run.End, src.end)
		if src.next >= end {
			break
		}
		if events, err = src.removed(l, run.Layer, end); err == nil && len(events) == 0 {
			events, err = streamread.Forward(l, src.stream, src.next, end-1).Fill(ctx, l, want)
		}
		if err != nil {
			return nil, err
		}
		if len(events) == 0 || uint64(events[0].Node.Revision) != src.next { // removed just now
			if events, err = src.removed(l, run.Layer, end); err == nil && len(events) == 0 {
				err = keys.MissingEvent(src.stream, src.next, "its layer %d does not hold it", run.Layer)
			}
		}
		if err != nil {
			return nil, err
		}
		src.next += uint64(len(events))
	}
	return events, nil
}

// removed returns the next events, as far as they were removed from a layer.
func (src *storedSource) removed(l *lookup.Reader, layer uint32, end uint64) (events []lookup.Event, err error) {
	r, err := layers.ReadRemoved(l.DB, layer, src.stream)
	src.remnants = r
	for revision := src.next; revision < min(end, src.next+removedAtOnce) && r.Has(revision); revision++ {
		events = append(events, lookup.Event{Stream: src.stream, Node: r.Node(revision)})
	}
	return events, err
}
