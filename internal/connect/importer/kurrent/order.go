package kurrent

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// KurrentDB's $all may have a stream's revision twice, or out of order. A read of the stream
// sorts by revision and keeps the first record of each (IndexReader in its source). The import
// stores what such a read returns.

// copiedStream is how far a stream is copied, with the batch.
type copiedStream struct {
	next       firn.Revision
	early      int // events that were copied before $all has reached them
	tombstoned bool
}

// readStreams finds out how far earlier runs have copied each stream.
func (r *run) readStreams(ctx context.Context) error {
	if !r.resumed {
		return nil
	}
	for info, err := range r.db.Streams(ctx, firn.StreamQuery{}) {
		if err != nil {
			return err
		}
		if !r.foreign[info.Name] {
			r.streams[info.Name] = copiedStream{next: info.Revision + 1, tombstoned: info.State == firn.Tombstoned}
		}
	}
	return nil
}

// isNew reports whether an event of a stream, or of its $$name, is yet to be copied. It
// counts those that never will be.
func (r *run) isNew(ctx context.Context, stream string, e *event) (bool, error) {
	s := r.streams[stream]
	switch isMetadata := stream != e.stream; {
	case s.tombstoned:
	case isMetadata && e.revision >= r.metadataOf(stream).next:
		return true, nil
	case isMetadata:
		r.progress.Repeated.add(e)
		return false, nil
	case e.revision >= s.next:
		return true, nil
	case s.early > 0:
		s.early--
		r.streams[stream] = s
		return false, nil
	}
	if r.resumed {
		if err := r.checkCopied(ctx, stream, e); err != nil {
			return false, err
		}
	}
	r.progress.Repeated.add(e)
	return false, nil
}

// checkCopied fails if an event's place was taken by a writer in Firn, not by an earlier run.
// What it cannot tell is left to the comparison.
func (r *run) checkCopied(ctx context.Context, stream string, e *event) error {
	theirs, err := r.source.look(ctx, stream, e.revision)
	switch tombstoned := r.streams[stream].tombstoned; {
	case err != nil:
		return err
	case tombstoned && !theirs.tombstoned:
		return errOnBothSides(stream)
	case tombstoned:
		return nil
	}
	ours, err := r.firstStored(ctx, firn.Query{Stream: stream, From: firn.RevisionPoint(e.revision)})
	if ours == nil || ours.Revision != e.revision || ours.ID == e.ID {
		return err
	}
	isCopy := !ours.Occurred.IsZero() // every copied event has that time
	if theirs.shows(e.revision) {
		isCopy = theirs.first.ID == ours.ID
	}
	if !isCopy {
		return errOnBothSides(stream)
	}
	return nil
}

// firstStored returns the first event of a read in Firn, or nil.
func (r *run) firstStored(ctx context.Context, q firn.Query) (*firn.Event, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	q.Limit, q.Raw = 1, true
	for e, err := range r.db.Read(ctx, q) {
		if err == nil {
			return &e, nil
		} else if !noevents.Is(err) {
			return nil, err
		}
	}
	return nil, nil
}

// takePredecessors copies the events that come before e in its stream, but after it in $all.
// Mostly there are none, and the revisions that e skips were scavenged.
func (r *run) takePredecessors(ctx context.Context, e *event) error {
	next := r.streams[e.stream].next
	if e.revision == next {
		return nil
	}
	at, err := r.source.look(ctx, e.stream, next)
	if err != nil || at.first == nil || at.first.revision >= e.revision {
		return err
	}
	missing := streamFrom(e.stream, at.first.revision)
	missing.Count = new(uint64(e.revision - at.first.revision))
	for p, err := range r.source.events(ctx, missing) {
		switch {
		case errors.Is(err, firn.ErrTombstoned):
			return nil
		case err != nil:
			return err
		case p.revision >= e.revision:
			continue
		}
		part, wrong := r.eventPart(p)
		if wrong != nil {
			return r.stopBefore(ctx, p, wrong)
		}
		p.position = e.position
		r.add(part, p)
		r.progress.Reordered.add(p)
		s := r.streams[p.stream]
		s.early++
		r.streams[p.stream] = s
		if err := r.flushIfFull(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) isLeftOut(stream string) bool { return slices.Contains(r.progress.LeftOut, stream) }
