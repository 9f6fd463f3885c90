package lookup

import (
	"cmp"
	"math"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// Horizon says which events of a stream are hidden, among those up to a bound. It follows from the
// stream's life and its category's limits. Only a max count needs anything of the stream itself.
type Horizon struct {
	Revision uint64 // the events below it are hidden
	Time     int64  // and so are those up to this time, in µs
	MaxAge   uint64 // in force at the bound, in µs; 0: none
}

const noTime = math.MinInt64

var nothingHidden = Horizon{Time: noTime}

// Hides reports whether the event with a revision and a time is hidden.
func (h Horizon) Hides(revision uint64, micros int64) bool {
	return revision < h.Revision || micros <= h.Time
}

// HidesAt is Hides for an event whose time is not known.
func (h Horizon) HidesAt(l *Reader, revision uint64, p firn.Position) (bool, error) {
	if revision < h.Revision || h.Time == noTime {
		return revision < h.Revision, nil
	}
	if layer, sealed := layers.Find(l.State.Sealed, p); sealed {
		if layer.LastTime <= h.Time || layer.FirstTime > h.Time {
			return layer.LastTime <= h.Time, nil
		}
	}
	expired, err := l.PositionAt(h.Time)
	return p <= expired, err
}

// Horizon returns what is hidden of a stream as of a bound.
func (l *Reader) Horizon(stream string, b Bound) (Horizon, error) {
	s := l.searchHorizon(stream)
	err := s.find(b)
	return s.Horizon, err
}

// horizonSearch collects what hides the events of one stream.
type horizonSearch struct {
	Horizon
	l      *Reader
	stream string

	life, newest *keys.Life // as of the bound, and of the head; nil: none

	next   uint64 // the stream's next revision at nextAt
	nextAt firn.Position

	count   uint64 // the last max count that was applied, as of countAt; 0: none
	countAt firn.Position

	expires bool // there is a max age or a max count at the bound
}

func (l *Reader) searchHorizon(stream string) horizonSearch {
	return horizonSearch{Horizon: nothingHidden, l: l, stream: stream}
}

// find adds everything. Three things count for every bound, even an earlier one: a tombstone, a
// truncation, and a scavenge.
func (s *horizonSearch) find(b Bound) (err error) {
	if s.l.State.Progress.Totals.Changes > 0 {
		if s.life, s.newest, err = s.l.Life(s.stream, b.Position); err != nil {
			return err
		}
	}
	scavenges := s.l.State.Scavenges
	if b.AsThen {
		s.newest, scavenges = s.life, s.l.State.ScavengesThrough(b.Position)
	}
	deciding := s.newest
	if b.WithTruncated && s.newest != nil && s.newest.Tombstoned == 0 {
		deciding = s.life
	}
	if deciding != nil && !b.WithHidden {
		s.Revision = removedBelow(deciding)
	}
	if !b.WithHidden && !b.WithDeleted {
		if s.MaxAge, err = s.addAsOf(s.life, b.Position, b.Time); err != nil {
			return err
		}
		s.expires = s.MaxAge > 0 || s.count > 0
	}
	return s.addGone(scavenges)
}

// removedBelow returns the revision below which a tombstone or a truncation hides all events.
func removedBelow(life *keys.Life) uint64 {
	if life.Tombstoned > 0 {
		return life.Next
	}
	return life.Truncated
}

// addAsOf adds what a delete and limits hide at a position and a time, and returns the max age. life
// is as of the position. For a limit that the stream does not have, the one of its category applies.
func (s *horizonSearch) addAsOf(life *keys.Life, p firn.Position, micros int64) (age uint64, err error) {
	shared, err := s.l.categoryLimits(firn.Category(s.stream), p)
	if err != nil {
		return 0, err
	}
	age, count := shared.MaxAge, shared.MaxCount
	if life != nil {
		age, count = cmp.Or(life.MaxAge, age), cmp.Or(life.MaxCount, count)
		s.Revision = max(s.Revision, life.Deleted)
	}
	s.Time = max(s.Time, expiredAt(micros, age))
	hidesNoMore := count == s.count && p <= s.countAt
	if count == 0 || hidesNoMore {
		return age, nil
	}
	s.count, s.countAt = count, p
	next, err := s.nextRevision(p)
	s.Revision = max(s.Revision, next-min(next, count))
	return age, err
}

// expiredAt returns the time up to which events are at least as old as a max age, or noTime. Times
// are far from the ends of int64, but ages may not be.
func expiredAt(micros int64, age uint64) int64 {
	if moment := micros - int64(age); moment < micros {
		return moment
	}
	return noTime
}

func (s *horizonSearch) nextRevision(p firn.Position) (_ uint64, err error) {
	if s.nextAt != p {
		s.nextAt = p
		s.next, err = s.l.cachedNextAt(s.stream, p)
	}
	return s.next, err
}

// atMostNext limits a revision to the stream's next one at a position. life is as of the position.
func (s *horizonSearch) atMostNext(revision uint64, life *keys.Life, p firn.Position) (uint64, error) {
	if revision == 0 || life != nil && revision <= life.Next {
		return revision, nil
	}
	next, err := s.nextRevision(p)
	return min(revision, next), err
}

// firstRevision returns the first revision that is not hidden. Only events up to a position can have expired.
func (s *horizonSearch) firstRevision(through firn.Position) (uint64, error) {
	allHidden := s.nextAt == through && s.Revision >= s.next
	if s.Time == noTime || allHidden {
		return s.Revision, nil
	}
	p, err := s.lastExpired(through)
	if err != nil || p == 0 {
		return s.Revision, err
	}
	var expired uint64
	if p == through {
		expired, err = s.nextRevision(p)
	} else {
		expired, err = s.l.cachedNextAt(s.stream, p)
	}
	return max(s.Revision, expired), err
}

// lastExpired returns a position that separates the stream's expired events from its others. Mostly
// the times of its layers show that all or none have expired.
func (s *horizonSearch) lastExpired(through firn.Position) (firn.Position, error) {
	last, err := s.l.RunOf(s.stream, keys.MaxRevision)
	if err != nil || last == NoRun {
		return 0, err
	}
	first, sealed := s.l.runs[0], s.l.State.Sealed
	if int(last.Layer) < len(sealed) && sealed[last.Layer].LastTime <= s.Time {
		return through, nil
	}
	if int(first.Layer) < len(sealed) && sealed[first.Layer].FirstTime > s.Time {
		return 0, nil
	}
	p, err := s.l.PositionAt(s.Time)
	return min(p, through), err
}
