package proof

import (
	"context"
	"encoding/binary"
	"errors"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
)

// recordsWindow is how many positions one search for records covers. It may find none, and must
// still answer within the client's timeout.
const recordsWindow = 1 << 20

// applyRecords applies the erasures and removals that this run will seal to the entries of earlier
// runs. It comes first, so no checkpoint covers a record while a salt that it concerns is left. The
// run's own events need none of this: they are read after all of its records.
func (s *sealing) applyRecords(ctx context.Context, last scavenge) error {
	if s.start == 0 {
		return nil
	}
	var erased scratch.Map // stream, first revision, position: last revision
	defer erased.Clear()
	var gone goneEvents
	defer gone.clear()

	take := func(e *firn.Event) error {
		stream, r, ok := recordOf(e)
		if metadata, isWhole := r.ofMetadata(); isWhole {
			stream, r = e.Stream, metadata
		}
		switch {
		case !ok || stream == "":
		case r.removesForGood():
			return s.addRemoved(ctx, stream, r.Before, &gone)
		case r.replacesEvents():
			key := streamKey(0, stream, uint64(r.Erased.First), uint64(r.Position))
			return erased.Set(key, binary.BigEndian.AppendUint64(nil, uint64(r.Erased.Last)))
		}
		return nil
	}
	for first := s.start + 1; first <= s.head; first += recordsWindow {
		q := span(first, min(first+recordsWindow-1, s.head))
		q.StreamPrefixes = recordPrefixes
		if err := s.each(ctx, q, take); err != nil {
			return err
		}
	}
	var err error
	if s.isRestored {
		err = s.replaceAnyErased(ctx)
	} else {
		err = s.replaceErased(ctx, &erased, &gone)
	}
	if err != nil {
		return err
	}
	if err := s.addScavenged(ctx, last, &gone); err != nil {
		return err
	}
	return s.forget(ctx, &gone)
}

// addRemoved leaves out a stream that has no entry yet, whose search would read them all.
func (s *sealing) addRemoved(ctx context.Context, stream string, below firn.Revision, gone *goneEvents) error {
	_, err := s.db.Stream(ctx, stream, firn.PositionPoint(s.start))
	if errors.Is(err, firn.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return gone.add(stream, below)
}

// replaceAnyErased reads all sealed events again, each once. A restored store can have erased events
// that no record names; see [erasureSteps.mayLackRecords].
func (s *sealing) replaceAnyErased(ctx context.Context) error {
	if err := s.each(ctx, span(1, s.start), s.replaceIfErased); err != nil {
		return err
	}
	q := firn.StreamQuery{System: true, Bound: firn.PositionPoint(s.start)}
	return eachOf(s.db.Streams(ctx, q), func(info *firn.StreamInfo) error {
		_, err := s.readRevisions(ctx, info.Name, 0, firstVisible(info), s.replaceIfErased)
		return err
	})
}

// replaceErased reads the erased revisions again. It must come to each only once: it cannot follow a
// pointer to an entry of this run, and would leave that entry's salt where no erasure finds it.
func (s *sealing) replaceErased(ctx context.Context, erased *scratch.Map, gone *goneEvents) error {
	var stream string
	var done firn.Revision // of that stream, all below
	return erased.Each(nil, nil, func(key, value []byte) (bool, error) {
		if name := streamOfKey(key); name != stream {
			stream, done = name, 0
		}
		first := max(done, firn.Revision(binary.BigEndian.Uint64(key[len(key)-16:])))
		end := firn.Revision(binary.BigEndian.Uint64(value)) + 1
		done = max(done, end)
		shownFrom, err := s.readRevisions(ctx, stream, first, end, s.replaceIfErased)
		if err == nil && shownFrom > first { // their removal may come after the head
			err = gone.add(stream, shownFrom)
		}
		return true, err
	})
}

// replaceIfErased leaves alone an event that has changed in a way that no erasure does. A check names it.
func (s *sealing) replaceIfErased(e *firn.Event) error {
	if !e.Erased {
		return nil
	}
	sealed, ok, err := s.committed.eventAt(e.Position)
	f := s.of(e)
	if !ok || err != nil || !sealed.compare(&f).onlyContent() {
		return err
	}
	if sealed.isCorrupt {
		if err := s.forgetReplacements(&sealed); err != nil {
			return err
		}
	}
	s.result.Replaced++
	return s.replace(&sealed, &f)
}

// addScavenged adds what a new scavenge has removed: what was hidden at its position, unless it expired
// only after the moment for ages, or is held. Where lists of streams as of the two differ, a read decides.
func (s *sealing) addScavenged(ctx context.Context, last scavenge, gone *goneEvents) error {
	if last.position <= s.start {
		return nil
	}
	removedAll, err := s.hasRemovedAll(ctx, last)
	if err != nil {
		return err
	}
	gone.readAll = true
	nextEarlier, stop := iter.Pull2(s.db.Streams(ctx, firn.StreamQuery{System: true, Bound: firn.MomentPoint(last.agesAsOf)}))
	defer stop()
	var earlier firn.StreamInfo
	more := true
	return eachOf(s.db.Streams(ctx, firn.StreamQuery{System: true, Bound: firn.PositionPoint(last.position)}), func(info *firn.StreamInfo) (err error) {
		for more && earlier.Name < info.Name {
			if earlier, err, more = nextEarlier(); err != nil && !errors.Is(err, firn.ErrBeforeStore) {
				return err
			}
		}
		var certain firn.Revision
		if earlier.Name == info.Name && removedAll {
			certain = firstVisible(&earlier)
		}
		below, err := s.readRevisions(ctx, info.Name, certain, firstVisible(info), func(*firn.Event) error { return nil })
		if err != nil {
			return err
		}
		return gone.add(info.Name, below)
	})
}

func firstVisible(info *firn.StreamInfo) firn.Revision {
	if info.Events == 0 {
		return info.Revision + 1
	}
	return info.FirstRevision
}
