package testclock_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testclock"
)

const day = 24 * time.Hour

// recurring is a store with one schedule, which fires once for all occurrences that it has missed.
type recurring struct {
	*testclock.Clock
	every   time.Duration
	next    time.Time
	firedAt []time.Duration
	stuck   bool
}

func (r *recurring) NextDue() (time.Time, error) { return r.next, nil }

func (*recurring) Stops(context.Context, time.Time) (int64, error) { return 0, nil }

func (*recurring) AwaitGroups(context.Context, []string) (time.Time, error) { return time.Time{}, nil }

func (r *recurring) Fire(context.Context) (bool, error) {
	if !r.stuck {
		r.firedAt, r.next = append(r.firedAt, r.Ahead()), r.Now().Add(r.every)
	}
	return !r.stuck, nil
}

func (r *recurring) want(t *testing.T, a firn.Advance, kind error, text string, ahead time.Duration) {
	t.Helper()
	if a.ID.IsZero() {
		a.ID = firn.NewID()
	}
	err := r.Advance(t.Context(), r, a)
	if !errors.Is(err, kind) || err != nil && !strings.Contains(err.Error(), text) {
		t.Fatalf("advance by %v: %v; want %v with %q", a.By, err, kind, text)
	}
	if r.Ahead() != ahead {
		t.Fatalf("the clock is %v ahead, want %v", r.Ahead(), ahead)
	}
}

func withSchedule(t *testing.T, every time.Duration, test func(*testing.T, *recurring)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, &recurring{Clock: testclock.New(), every: every, next: time.Now().Add(every)})
	})
}

func TestAdvanceStopsAtEachDueTimeUnlessItJumps(t *testing.T) {
	withSchedule(t, day, func(t *testing.T, r *recurring) {
		r.want(t, firn.Advance{By: 3 * day}, nil, "", 3*day)
		r.want(t, firn.Advance{By: 5 * day, Jump: true}, nil, "", 8*day)
		if want := []time.Duration{day, 2 * day, 3 * day, 8 * day}; !slices.Equal(r.firedAt, want) {
			t.Errorf("fired at %v, want %v", r.firedAt, want)
		}
	})
}

func TestRetryCompletesAnAdvanceThatWasStuck(t *testing.T) {
	withSchedule(t, day, func(t *testing.T, r *recurring) {
		a := firn.Advance{By: 3 * day, ID: firn.NewID()}
		r.stuck = true
		r.want(t, a, firn.ErrTimeout, "advanced by 1d of 3d", day)
		r.stuck = false
		r.want(t, a, nil, "", 3*day)
		r.want(t, a, nil, "", 3*day)
		a.By = day
		r.want(t, a, firn.ErrIDReused, "different advance, by 3d;", 3*day)
	})
}

func TestLimitsOfAnAdvance(t *testing.T) {
	withSchedule(t, time.Second, func(t *testing.T, r *recurring) {
		const stopped = firn.ClockStopsMax * time.Second
		r.want(t, firn.Advance{By: -1}, firn.ErrInvalid, "only moves forward", 0)
		r.want(t, firn.Advance{By: 14 * day}, firn.ErrInvalid, "10000 due times", stopped)
		r.want(t, firn.Advance{By: firn.ClockAheadMax}, firn.ErrInvalid, "36500d", stopped)
		r.want(t, firn.Advance{By: firn.ClockAheadMax - stopped, Jump: true}, nil, "", firn.ClockAheadMax)
	})
}
