package lookup

import (
	"slices"

	"github.com/firndb/firn"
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

// addGone adds what was hidden at a scavenge.
func (s *horizonSearch) addGone(all []keys.Scavenge) error {
	if len(s.l.State.Scavenges) == 0 || !keys.Removable(s.stream) {
		return nil
	}
	limited, err := s.l.wasLimited(firn.Category(s.stream))
	if err != nil || s.newest == nil && !limited {
		return err
	}
	if s.newest != nil {
		s.Revision = max(s.Revision, s.newest.Gone)
	}
	if !limited {
		all = all[max(0, len(all)-1):]
	}
	for _, scavenge := range slices.Backward(all) {
		if err := s.addScavenge(scavenge); err != nil {
			return err
		}
	}
	return nil
}

func (s *horizonSearch) addScavenge(at keys.Scavenge) (err error) {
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
	_, err = s.addAsOf(life, at.Position, at.Time)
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
