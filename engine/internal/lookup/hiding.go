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
	r, err := l.retentionAsOf(category, b)
	if err != nil {
		return r, err
	}
	for _, s := range l.State.Scavenges {
		gone, err := l.retentionAsOf(category, Bound{Position: s.Position, Time: s.Time})
		if err != nil {
			return r, err
		}
		r.Expired, r.ByCount = max(r.Expired, gone.Expired), r.ByCount || gone.ByCount
	}
	return r, nil
}

func (l *Reader) retentionAsOf(category string, b Bound) (Retention, error) {
	limits, err := l.categoryLimits(category, b.Position)
	r := Retention{MaxAge: limits.MaxAge, ByCount: limits.MaxCount > 0}
	moment := b.Time - int64(r.MaxAge)
	if err != nil || moment >= b.Time {
		return r, err
	}
	expired, err := l.PositionAt(moment)
	r.Expired = min(expired, b.Position)
	return r, err
}

func (l *Reader) categoryLimits(category string, p firn.Position) (keys.Life, error) {
	if l.State.Progress.Totals.Shared == 0 || category == "" {
		return keys.Life{}, nil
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
