package testclock

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/sleep"
)

// Store is the leader's store, as an advance sees it. A zero time means never.
type Store interface {
	// NextDue returns the due time of the first schedule that is to fire.
	NextDue() (time.Time, error)

	// Stops returns a lower estimate of the number of due times up to end.
	Stops(ctx context.Context, end time.Time) (int64, error)

	// Fire fires some of the schedules that are due, and reports whether there were any that could.
	Fire(context.Context) (bool, error)

	// AwaitGroups waits until the groups are idle, and returns when their next retry is due.
	AwaitGroups(ctx context.Context, names []string) (time.Time, error)
}

// Patience is how long an advance waits at one stop, for a schedule or for the groups.
const Patience = 20 * time.Second

const (
	stuckPause = 5 * time.Millisecond
	day        = 24 * time.Hour
)

// progress is how far an advance has come.
type progress struct {
	firn.Advance
	left time.Duration
	done bool
}

// Advance moves the clock, and returns once nothing is due. After an error the clock stays at the
// stop that it has reached, and a call with the same id continues from there.
func (c *Clock) Advance(ctx context.Context, store Store, a firn.Advance) error {
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	p, err := c.begin(a)
	if err != nil || p.done {
		return err
	}
	if err := c.checkStops(ctx, store, p); err != nil {
		return err
	}
	err = c.run(ctx, store, p)
	p.done = err == nil
	if e := (*firn.Error)(nil); errors.As(err, &e) && e.Retry() == firn.RetryNo {
		stopped := firn.Errorf(e.Kind, "the clock has advanced by %v of %v: %s",
			times.FormatAdvance((p.By - p.left).Round(time.Millisecond)), times.FormatAdvance(p.By), e.Message)
		stopped.Final = e.Final
		return stopped
	}
	return err
}

func (c *Clock) begin(a firn.Advance) (*progress, error) {
	p := c.advances[a.ID]
	if p == nil {
		p = &progress{Advance: a, left: a.By}
	}
	switch {
	case a.ID.IsZero():
		return nil, firn.Errorf(firn.ErrInvalid, "an advance needs an id, so that a retry does not move the clock twice")
	case a.By < 0:
		return nil, firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %v: it only moves forward", a.By)
	case p.By != a.By || p.Jump != a.Jump || !slices.Equal(p.Groups, a.Groups):
		return nil, firn.Errorf(firn.ErrIDReused, "this id or idempotency key was used for a different advance, by %v; use a new one", times.FormatAdvance(p.By))
	case p.left > firn.ClockAheadMax-c.Ahead():
		return nil, firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %v: it is %dd ahead, and the limit is %dd; advance by less, or start a new server",
			times.FormatAdvance(a.By), c.Ahead()/day, firn.ClockAheadMax/day)
	}
	c.advances[a.ID] = p
	return p, nil
}

const stopsAdvice = "one advance can stop at no more than %d due times; advance by less, jump, or cancel the schedule that recurs so often"

// checkStops refuses an advance that would only fail after thousands of firings.
func (c *Clock) checkStops(ctx context.Context, store Store, p *progress) error {
	if p.Jump || len(p.Groups) > 0 { // a handler may cancel the schedule on the way
		return nil
	}
	stops, err := store.Stops(ctx, c.Now().Add(p.left))
	if stops > firn.ClockStopsMax {
		return firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %v: a schedule recurs %d times until then, and "+stopsAdvice,
			times.FormatAdvance(p.left), stops, firn.ClockStopsMax)
	}
	return err
}

// run skips exactly the requested time. The real time that it takes comes on top, so a deadline that a
// handler sets on the way is not missed by the handler's own few milliseconds.
func (c *Clock) run(ctx context.Context, store Store, p *progress) error {
	for stops := 0; ctx.Err() == nil; {
		due, retry, err := nextStops(ctx, store, p.Groups)
		if err != nil {
			return err
		}
		if p.left == 0 && !c.hasReached(due) && !c.hasReached(retry) {
			return nil
		}
		step := p.left
		if !p.Jump {
			step = min(step, c.until(due), c.until(retry))
		}
		if isStop := step < p.left || step == 0; isStop {
			stops++
		}
		if stops > firn.ClockStopsMax {
			return firn.Errorf(firn.ErrInvalid, stopsAdvice, firn.ClockStopsMax)
		}
		c.ahead.Add(int64(step))
		p.left -= step
		if c.hasReached(due) {
			if err := fire(ctx, store, due); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// nextStops returns when the next schedule and the next retry are due, once the groups are idle.
func nextStops(ctx context.Context, store Store, groups []string) (due, retry time.Time, err error) {
	if due, err = store.NextDue(); err != nil {
		return due, retry, err
	}
	for {
		before := due
		if retry, err = store.AwaitGroups(ctx, groups); err != nil {
			return due, retry, err
		}
		// If it has changed, the leader's own task may have fired a schedule after the groups were idle.
		if due, err = store.NextDue(); err != nil || due.Equal(before) {
			return due, retry, err
		}
	}
}

func (c *Clock) hasReached(t time.Time) bool { return c.until(t) == 0 }

func (c *Clock) until(t time.Time) time.Duration {
	if t.IsZero() {
		return firn.ClockAheadMax
	}
	return max(0, t.Sub(c.Now()))
}

// fire returns once some schedules have fired, or the first one is no longer due at the given time.
func fire(ctx context.Context, store Store, due time.Time) error {
	for began := time.Now(); time.Since(began) < Patience; {
		if fired, err := store.Fire(ctx); fired || err != nil {
			return err
		}
		if next, err := store.NextDue(); err != nil || !next.Equal(due) {
			return err
		}
		if err := sleep.For(ctx, stuckPause); err != nil {
			return err
		}
	}
	stuck := firn.Errorf(firn.ErrTimeout, "a schedule that was due at %s has not fired within %v; firn schedule list --due-by now shows it. Cancel it, or pause schedules",
		due.UTC().Format(time.RFC3339), Patience)
	stuck.Final = true
	return stuck
}
