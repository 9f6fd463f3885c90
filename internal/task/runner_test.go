package task

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

var errStep = errors.New("the disk is full")

// result is what a step returns, and how long the runner must wait afterwards.
type result struct {
	next Next
	err  error
	wait time.Duration
}

func TestPausesBetweenSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const s = time.Second
		closed, never, once := make(chan struct{}), make(chan struct{}), make(chan struct{}, 1)
		close(closed)
		once <- struct{}{}
		slowly := When(func(ctx context.Context) error { return sleep.For(ctx, 9*s) })
		for retry, script := range map[sleep.Backoff][]result{
			{}: {
				{After(3 * s), nil, 3 * s},
				{After(-s), nil, 0},
				{On(nil, never, once).OrAfter(4 * s), nil, 0},
				{On(nil, never, once).OrAfter(4 * s), nil, 4 * s},
				{On(closed).NotBefore(2 * s), nil, 2 * s},
				{After(5 * s).NotBefore(2 * s), nil, 5 * s},
				{slowly, nil, 9 * s},
				{slowly.OrAfter(2 * s), nil, 2 * s},
				{When(func(context.Context) error { return errStep }), nil, retryDefault},
				{After(7 * s), errStep, 7 * s},
				{After(0), errStep, retryMin},
				{On(never), errStep, retryDefault},
				{Done(), errStep, retryDefault},
			},
			{Min: 2 * s, Max: 5 * s}: {
				{Next{}, errStep, 2 * s},
				{After(time.Hour), errStep, 4 * s},
				{Skip(s), nil, s},
				{After(0), errStep, 5 * s},
				{On(closed), errStep, retryMin},
				{After(s), nil, s},
				{Next{}, errStep, 2 * s},
			},
		} {
			steps, due := 0, time.Now().Add(time.Minute)
			step := func(context.Context) (Next, error) {
				if late := time.Since(due); late != 0 {
					t.Errorf("with %v, step %d is %v late", retry, steps, late)
				}
				if steps == len(script) {
					return Done(), nil
				}
				r := script[steps]
				steps, due = steps+1, time.Now().Add(r.wait)
				return r.next, r.err
			}
			NewRunner(slog.New(slog.DiscardHandler)).Run(t.Context(), Node, Task{Name: "a", Step: step, Delay: time.Minute, Retry: retry})
			if steps != len(script) {
				t.Errorf("with %v, the task ended after %d of %d steps", retry, steps, len(script))
			}
		}
	})
}

func TestStatusAndLogOfAFailingTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		r, began := NewRunner(slog.New(slog.NewTextHandler(&log, nil))), time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		var reported []error
		go r.Run(ctx, Term, Task{
			Name: "a", Warning: "a waits", Report: func(err error) { reported = append(reported, err) },
			Step: Every(40*time.Second, func(context.Context) error {
				if len(reported) < 3 {
					return errStep
				}
				return nil
			}),
		})
		expect := func(want ...Status) {
			t.Helper()
			synctest.Wait()
			if got := r.Status(); !slices.Equal(got, want) {
				t.Errorf("after %v: %+v, want %+v", time.Since(began), got, want)
			}
		}
		expect(Status{"a", Term, 1, errStep.Error(), began})
		time.Sleep(80 * time.Second)
		last := time.Now()
		expect(Status{"a", Term, 3, errStep.Error(), last})
		time.Sleep(80 * time.Second)
		expect(Status{"a", Term, 0, errStep.Error(), last})
		cancel()
		expect()
		if want := []error{errStep, errStep, errStep, nil, nil}; !slices.Equal(reported, want) {
			t.Errorf("reported %v, want %v", reported, want)
		}
		if strings.Count(log.String(), "a waits") != 2 || strings.Count(log.String(), "recovered") != 1 {
			t.Errorf("want two warnings and a recovery:\n%s", log.String())
		}
	})
}

func TestCancelledTasksAreClosedQuietly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		steps, closed := make(chan struct{}, 9), make(chan struct{}, 9)
		working := Task{
			Name: "working",
			Step: Every(0, func(ctx context.Context) error {
				steps <- struct{}{}
				return sleep.For(ctx, time.Hour)
			}),
			Close: func() {
				time.Sleep(time.Second)
				closed <- struct{}{}
			},
		}
		delayed := working
		delayed.Delay = time.Hour
		NewRunner(slog.New(slog.NewTextHandler(&log, nil))).Run(ctx, Replica, working, delayed)
		if len(steps) != 1 || len(closed) != 2 || log.Len() > 0 {
			t.Errorf("%d steps, %d tasks closed, log %q; want 1, 2 and no log", len(steps), len(closed), log.String())
		}
	})
}
