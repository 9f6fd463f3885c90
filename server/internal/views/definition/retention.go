package definition

import (
	"errors"
	"time"

	"github.com/firndb/firn"
)

// With history: 90d, a view's horizon is the last position that is 90 days old. It has no versions
// that end at or before that. Queries go by the clock, so they do not depend on how far the writer
// has come with removing versions.

// Resolver finds the position of a point in time. The engine implements it.
type Resolver interface {
	Resolve(p firn.Point, now time.Time) (position firn.Position, open bool, err error)
}

// EarliestAt returns the first moment that a query may ask about. It has some slack, because a client
// that asks for 90 days ago has read its clock a little earlier.
func (d *Definition) EarliestAt(now time.Time) time.Time {
	return now.Add(-d.Retention).Add(-min(time.Minute, d.Retention/100))
}

// HorizonAt returns the horizon by the clock.
func (d *Definition) HorizonAt(e Resolver, now time.Time) (firn.Position, error) {
	horizon, _, err := e.Resolve(firn.MomentPoint(d.EarliestAt(now)), now)
	if errors.Is(err, firn.ErrBeforeStore) {
		return 0, nil
	}
	return horizon, err
}
