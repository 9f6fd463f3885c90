package lookup

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// Gone returns the revision below which all events of a stream are gone. newest
// is the newest state of the stream's life.
func (l *Reader) Gone(stream string, newest *keys.Life) (uint64, error) {
	s := l.searchHorizon(stream)
	s.newest = newest
	if err := s.addGone(l.State.Scavenges); err != nil {
		return 0, err
	}
	return s.firstRevision(l.State.ScavengedAt())
}

// GoneAfter is Gone if one more scavenge came at the head.
func (l *Reader) GoneAfter(stream string, micros int64, kept *command.Kept) (_ uint64, err error) {
	s, head := l.searchHorizon(stream), l.State.Progress.Head
	if s.life, s.newest, err = l.Life(stream, head); err != nil {
		return 0, err
	}
	next := keys.Scavenge{Position: head, Time: micros, Shared: l.State.Progress.Totals.Shared, Kept: kept}
	if err := s.addGone(append(slices.Clip(l.State.Scavenges), next)); err != nil {
		return 0, err
	}
	return s.firstRevision(head)
}

// addGone adds what some scavenges have made gone.
func (s *horizonSearch) addGone(all []keys.Scavenge) error {
	if !keys.Removable(s.stream) {
		return nil
	}
	if s.newest != nil {
		s.Revision = max(s.Revision, s.newest.Gone)
	}
	if len(all) == 0 {
		return nil
	}
	limited, err := s.l.wasLimited(firn.Category(s.stream))
	if err != nil || s.newest == nil && !limited {
		return err
	}
	// Under the same limits, what an earlier scavenge has made gone was also hidden at a later one.
	hasAllHidden := false
	for i, scavenge := range slices.Backward(all) {
		if hasAllHidden && (!limited || scavenge.Shared == all[i+1].Shared) {
			continue
		}
		if hasAllHidden, err = s.addScavenge(scavenge); err != nil {
			return err
		}
	}
	return nil
}

// addScavenge reports whether the horizon then hides all that was hidden at the scavenge.
func (s *horizonSearch) addScavenge(at keys.Scavenge) (hasAllHidden bool, err error) {
	hidden := *s
	if err := hidden.addHiddenAt(command.Cutoff{Position: at.Position, Micros: at.Time}); err != nil {
		return false, err
	}
	isTombstoned := s.newest != nil && s.newest.Tombstoned > 0 && s.newest.Tombstoned <= at.Position
	if at.Kept == nil || isTombstoned || hidden.Horizon == s.Horizon {
		*s = hidden
		return true, nil
	}
	gone := *s
	if err := gone.addHiddenAt(at.Kept.CutoffOf(firn.Category(s.stream))); err != nil {
		return false, err
	}
	// A limit may have been lifted since the cutoff.
	gone.Revision, gone.Time = min(gone.Revision, hidden.Revision), min(gone.Time, hidden.Time)
	if firstKept, held := at.Kept.Streams[s.stream]; held {
		first, err := gone.firstRevision(at.Position)
		if err != nil {
			return false, err
		}
		gone.Revision, gone.Time = min(first, firstKept), noTime
	}
	s.Revision, s.Time = max(s.Revision, gone.Revision), max(s.Time, gone.Time)
	return s.Horizon == hidden.Horizon, nil
}

func (s *horizonSearch) addHiddenAt(at command.Cutoff) (err error) {
	s.l.Step()
	life := s.life
	holds := life != nil && life == s.newest && life.Position <= at.Position
	if !holds && s.newest != nil {
		if life, _, err = s.l.Life(s.stream, at.Position); err != nil {
			return err
		}
	}
	if life != nil {
		removed, err := s.atMostNext(removedBelow(life), life, at.Position)
		if err != nil {
			return err
		}
		s.Revision = max(s.Revision, removed)
	}
	_, err = s.addAsOf(life, at.Position, at.Micros)
	return err
}

// FirstKept is Gone for a caller that has not looked up the stream's life.
func (l *Reader) FirstKept(stream string) (uint64, error) {
	if len(l.State.Scavenges) == 0 {
		return 0, nil
	}
	return l.FirstVisible(stream, Bound{Position: l.State.Progress.Head, WithHidden: true})
}

// wasLimited reports whether a category has or had limits.
func (l *Reader) wasLimited(category string) (bool, error) {
	if l.State.Progress.Totals.Shared == 0 || category == "" {
		return false, nil
	}
	if limits, known := l.State.Lives.newestLimits(category); known {
		return limits != nil, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return false, err
	}
	l.Buf = keys.AppendLifePrefix(l.Buf[:0], keys.CategoryLimit+category)
	found := it.SeekPrefixGE(l.Buf)
	return found, it.Error()
}
