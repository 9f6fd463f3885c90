package query

import (
	"time"

	"github.com/firndb/firn"
)

// horizonOf returns a view's horizon for a run.
func (r *run) horizonOf(t *table) (firn.Position, error) {
	if t.Retention == 0 || t.horizonKnown {
		return t.Horizon, nil
	}
	horizon, err := t.HorizonAt(r.engine, r.asked)
	t.Horizon, t.horizonKnown = max(t.Horizon, horizon), true
	r.clock = true
	return t.Horizon, err
}

// earliestOf returns the first position at which a view can answer a run.
func (r *run) earliestOf(t *table) (firn.Position, error) {
	if !t.History {
		return t.Position, nil
	}
	return r.horizonOf(t)
}

// checkRetention refuses a query of a past that a view does not keep.
func (r *run) checkRetention(t *table) error {
	horizon, err := r.horizonOf(t)
	if t.Retention == 0 || err != nil {
		return err
	}
	tooEarly := r.At.Kind() == firn.PointMoment && r.now.Before(t.EarliestAt(r.asked))
	if r.at >= horizon && !tooEarly {
		return nil
	}
	roundedUp := r.asked.Add(time.Second - 1 - t.Retention)
	return firn.Errorf(firn.ErrInvalid, "the view %s keeps %s of history, back to @%d and %s, so it cannot be queried as of %v; use a later point, or define it with a longer history",
		t.Name, t.RetentionText, horizon, roundedUp.UTC().Format(time.RFC3339), r.At)
}
