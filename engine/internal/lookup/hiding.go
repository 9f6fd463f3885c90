package lookup

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// Retention is what [Reader.Status] says about all streams of a category that were never changed.
type Retention struct {
	Expired firn.Position // the events up to here are hidden by their age
	MaxAge  uint64        // in µs; 0: none
	ByCount bool          // a max count hides more, so each stream needs its own Status
}

// Retention returns the effect of a category's limits as of a bound.
func (l *Reader) Retention(category string, b Bound) (Retention, error) {
	h, byCount, err := l.categoryHorizon(category, b)
	if err != nil {
		return Retention{}, err
	}
	expired, err := l.PositionAt(h.Time)
	return Retention{Expired: min(expired, max(b.Position, l.State.ScavengedAt())), MaxAge: h.MaxAge, ByCount: byCount}, err
}

// categoryHorizon returns the horizon of a category's streams that were never changed. byCount
// reports that a max count hides more.
func (l *Reader) categoryHorizon(category string, b Bound) (h Horizon, byCount bool, err error) {
	h = nothingHidden
	if !b.WithHidden && !b.WithDeleted {
		limits, err := l.categoryLimits(category, b.Position)
		if err != nil {
			return h, false, err
		}
		h.MaxAge, h.Time, byCount = limits.MaxAge, expiredAt(b.Time, limits.MaxAge), limits.MaxCount > 0
	}
	if !keys.Removable(category + "-") {
		return h, byCount, nil
	}
	scavenges := l.State.Scavenges
	if b.AsThen {
		scavenges = l.State.ScavengesThrough(b.Position)
	}
	for _, s := range scavenges {
		limits, err := l.categoryLimits(category, s.Position)
		if err != nil {
			return h, false, err
		}
		h.Time, byCount = max(h.Time, expiredAt(s.Time, limits.MaxAge)), byCount || limits.MaxCount > 0
	}
	return h, byCount, nil
}

// categoryLimits returns the limits of a category as of a position.
func (l *Reader) categoryLimits(category string, p firn.Position) (keys.Life, error) {
	if l.State.Progress.Totals.Shared == 0 || category == "" {
		return keys.Life{}, nil
	}
	newest, known := l.State.Lives.newestLimits(category)
	if known && newest == nil {
		return keys.Life{}, nil
	}
	if known && newest.Position <= min(p, l.State.Progress.Head) {
		return *newest, nil
	}
	return l.lifeOrZero(keys.CategoryLimit+category, p)
}

func (l *Reader) lifeOrZero(name string, p firn.Position) (keys.Life, error) {
	life, _, err := l.Life(name, p)
	if life == nil {
		return keys.Life{}, err
	}
	return *life, err
}

// ChangedRevisions returns those of a stream that may have been hidden, revealed or erased between
// two positions; end is not included. It leaves out the effects of time, and of a change of the
// category's limits.
func (l *Reader) ChangedRevisions(stream string, after, through firn.Position) (from, end uint64, err error) {
	last, err := l.lifeOrZero(stream, through)
	if err != nil {
		return 0, 0, err
	}
	first := last
	for first.Position > after {
		if first, err = l.lifeOrZero(stream, first.Position-1); err != nil {
			return 0, 0, err
		}
		sameLimits := first.MaxAge == last.MaxAge && first.MaxCount == last.MaxCount
		if !sameLimits || first.Erased != last.Erased || first.Tombstoned != last.Tombstoned {
			return 0, keys.MaxRevision, nil
		}
	}
	from, end = max(first.Deleted, first.Truncated), max(last.Deleted, last.Truncated)
	limits := last
	if limits.MaxCount == 0 {
		limits, err = l.categoryLimits(firn.Category(stream), through)
	}
	if err != nil || limits.MaxCount == 0 {
		return from, end, err
	}
	had, err := l.NextAt(stream, after)
	if err != nil {
		return 0, 0, err
	}
	has, err := l.NextAt(stream, through)
	return max(from, had-min(had, limits.MaxCount)), max(end, has-min(has, limits.MaxCount)), err
}
