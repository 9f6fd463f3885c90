package views

import (
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// With history: 90d, a view's horizon is the last position that is 90 days old. It has no versions
// that end at or before that. Queries go by the clock, so they do not depend on how far the writer
// has come with removing versions.

const (
	expiryPauseMax = time.Minute
	expiredAtOnce  = 8192
)

// earliestAt returns the first moment that a query may ask about. It has some slack, because a client
// that asks for 90 days ago has read its clock a little earlier.
func (d *Definition) earliestAt(now time.Time) time.Time {
	return now.Add(-d.Retention).Add(-min(time.Minute, d.Retention/100))
}

// horizonAt returns the horizon by the clock.
func (d *Definition) horizonAt(e *engine.Engine, now time.Time) (firn.Position, error) {
	horizon, _, err := e.Resolve(firn.MomentPoint(d.earliestAt(now)), now)
	if errors.Is(err, firn.ErrBeforeStore) {
		return 0, nil
	}
	return horizon, err
}

// expiryIsDue reports whether the build should look for expired versions.
func (b *build) expiryIsDue(s engine.Sight) bool {
	return b.Retention > 0 && b.horizon < s.Head() && s.Now().Sub(b.expiredAt).Abs() >= min(expiryPauseMax, b.Retention)
}

// expire removes some of the expired versions.
func (b *build) expire(s engine.Sight) error {
	horizon, err := b.horizonAt(b.engine, s.Now())
	if horizon = min(horizon, s.Head()); err == nil && horizon > b.horizon {
		b.horizon, err = b.past.Expire(horizon, expiredAtOnce)
	}
	if err != nil {
		return err
	}
	if b.horizon >= horizon {
		b.expiredAt = s.Now()
	}
	return b.past.Flush()
}

// horizonOf returns a view's horizon for a run.
func (r *run) horizonOf(t *table) (firn.Position, error) {
	if t.Retention == 0 || t.horizonKnown {
		return t.horizon, nil
	}
	horizon, err := t.horizonAt(r.engine, r.asked)
	t.horizon, t.horizonKnown = max(t.horizon, horizon), true
	r.clock = true
	return t.horizon, err
}

// earliestOf returns the first position at which a view can answer a run.
func (r *run) earliestOf(t *table) (firn.Position, error) {
	if !t.history {
		return t.position, nil
	}
	return r.horizonOf(t)
}

// checkRetention refuses a query of a past that a view does not keep.
func (r *run) checkRetention(t *table) error {
	horizon, err := r.horizonOf(t)
	if t.Retention == 0 || err != nil {
		return err
	}
	tooEarly := r.At.Kind() == firn.PointMoment && r.now.Before(t.earliestAt(r.asked))
	if r.at >= horizon && !tooEarly {
		return nil
	}
	roundedUp := r.asked.Add(time.Second - 1 - t.Retention)
	return firn.Errorf(firn.ErrInvalid, "the view %s keeps %s of history, back to @%d and %s, so it cannot be asked about %v; ask about a later point, or define it with a longer history",
		t.Name, t.retentionText, horizon, roundedUp.UTC().Format(time.RFC3339), r.At)
}
