package lookup

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Expiry says how far a category's max age has surely hidden its events. It may understate, and
// differ between nodes.
type Expiry struct {
	Through firn.Position // every event of the category up to here is hidden
	Except  []string      // unless it is of these streams, which have had a longer max age of their own; sorted
}

// Expiry returns what has expired of a category as of a bound. For Apply's reader, it includes the
// changes of the current batch if the bound is the head.
func (l *Reader) Expiry(category string, b Bound) (Expiry, error) {
	if b.WithHidden || b.WithDeleted {
		return Expiry{}, nil
	}
	limits, err := l.categoryLimits(category, b.Position)
	if err != nil || limits.MaxAge == 0 {
		return Expiry{}, err
	}
	age, except := l.State.Lives.outliving(category, limits.MaxAge)
	through, err := l.PositionAt(expiredAt(b.Time, age))
	return Expiry{min(through, b.Position), except}, err
}

// Covers reports whether an event of the category has surely expired. Its stream's name begins with start.
func (x Expiry) Covers(start string, p firn.Position) bool {
	if p > x.Through {
		return false
	}
	i, _ := slices.BinarySearch(x.Except, start)
	return i == len(x.Except) || !strings.HasPrefix(x.Except[i], start)
}
