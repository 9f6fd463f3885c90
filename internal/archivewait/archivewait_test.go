package archivewait

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestHooksNest(t *testing.T) {
	var calls []string
	ctx := t.Context()
	for _, name := range []string{"a", "b"} {
		ctx = WithHook(ctx, func() (func(), error) {
			calls = append(calls, name)
			return func() { calls = append(calls, "/"+name) }, nil
		})
	}
	refused := errors.New("refused")
	_, err := Begin(Before(ctx, func() error { return refused }))
	if got := strings.Join(calls, " "); !errors.Is(err, refused) || got != "a b /b /a" {
		t.Errorf("%s, %v; want a refusal that ends the hooks before it", got, err)
	}
}

func TestWhenSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running atomic.Int32
		reading, stop := WhenSlow(t.Context(), Patience, func(ctx context.Context) {
			running.Add(1)
			<-ctx.Done()
			time.Sleep(time.Minute)
			running.Add(-1)
		})
		wait := func() {
			end, err := Begin(reading)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(Patience * 2 / 3)
			end()
		}
		want := func(when string, n int32) {
			if got := running.Load(); got != n {
				t.Errorf("%s: %d calls run, want %d", when, got, n)
			}
		}
		for range 2 {
			time.Sleep(time.Hour)
			wait()
			want("after long local work and a short wait", 0)
			wait()
			wait()
			want("after several short waits", 1)
			stop()
			want("after stop", 0)
		}
	})
}

func TestRetry(t *testing.T) {
	var r Retry
	now := time.Unix(1e9, 0)
	for _, want := range []time.Duration{Backoff.Min, 2 * Backoff.Min, Backoff.Max, Backoff.Max} {
		r.Fail(now, 0)
		if !r.Paused(now.Add(want-1)) || r.Paused(now.Add(want)) {
			t.Errorf("a pause of %v, want %v", r.At().Sub(now), want)
		}
	}
	r.Fail(now, time.Minute)
	if r.At().Sub(now) != time.Minute || r.Paused(now.Add(-time.Hour)) {
		t.Errorf("%+v; want a minute's pause, which ends if the clock is set back", r)
	}
	r.Interrupt(now)
	if r.Paused(now) || !r.At().Equal(now) {
		t.Errorf("after an interruption: %+v", r)
	}
	r.Reset()
	if r.Paused(now) || !r.At().IsZero() {
		t.Errorf("after a reset: %+v", r)
	}
}
