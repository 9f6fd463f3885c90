package sleep

import (
	"math"
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	for _, c := range []struct {
		backoff  Backoff
		failures int
		want     time.Duration
	}{
		{Backoff{5, 41}, 0, 5},
		{Backoff{5, 41}, 1, 5},
		{Backoff{5, 41}, 2, 10},
		{Backoff{5, 41}, 4, 40},
		{Backoff{5, 39}, 4, 39},
		{Backoff{5, 41}, math.MaxInt, 41},
		{Backoff{3, math.MaxInt64}, 63, math.MaxInt64},
		{Backoff{9, 4}, 1, 4},
		{Backoff{0, 4}, 100, 0},
		{Constant(7), 3, 7},
	} {
		if got := c.backoff.Pause(c.failures); got != c.want {
			t.Errorf("%+v after %d failures: %d, want %d", c.backoff, c.failures, got, c.want)
		}
	}
}
