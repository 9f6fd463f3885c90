package engine

import (
	"time"

	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// A scavenge must not remove for its age what is young, so it matters which time it
// goes by. The clock of the leader may have been wrong when it started, or be wrong,
// and an event that was dated by a wrong clock moves the store's time for good.

const (
	leap      = time.Hour      // events further apart than this may have a wrong clock between them
	leapDoubt = 24 * time.Hour // for so long after a leap it is in doubt
)

// AgesAsOf returns the time by which a scavenge that begins now may judge ages. now
// and steady are what the caller's clock shows, and what it showed when it began to
// run steadily. That is now, unless within the last day there was a leap in time that
// the caller's clock has not measured: then it is the time of the last event before.
func (e *Engine) AgesAsOf(now, steady time.Time) (time.Time, error) {
	if now.Sub(steady) >= leapDoubt {
		return now, nil
	}
	asOf := now
	err := e.store.WithNewest(func(l *lookup.Reader) (err error) {
		asOf, err = timeBeforeLeap(l, now, steady)
		return err
	})
	return asOf, err
}

// timeBeforeLeap returns the time of the last event before a leap that is in doubt, or else now.
func timeBeforeLeap(l *lookup.Reader, now, steady time.Time) (time.Time, error) {
	if l.State.Progress.Head == 0 {
		return now, nil
	}
	p, err := l.PositionAt(record.Micros(now.Add(-leapDoubt)))
	if err != nil {
		return now, err
	}
	at, err := l.TimeAt(max(p, 1))
	for err == nil && record.Time(at).Add(leap).Before(steady) {
		before := at
		if p, err = l.PositionAt(before + leap.Microseconds()); err == nil {
			at, err = l.TimeAt(p)
		}
		if err == nil && at == before {
			return record.Time(at), nil
		}
	}
	return now, err
}
