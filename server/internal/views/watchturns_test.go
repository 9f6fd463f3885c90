package views

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTurnsComeInTheOrderInWhichTheyAreDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s turns
		var order []time.Duration
		for _, due := range []time.Duration{4, 1, 3, 2} {
			ctx, cancel := context.WithTimeout(t.Context(), due*time.Second)
			defer cancel()
			go func() {
				if s.acquire(ctx, time.Now().Add(due)) == nil {
					order = append(order, due)
					s.release()
				}
			}()
		}
		time.Sleep(1500 * time.Millisecond) // the first gives up
		s.release()
		synctest.Wait()
		if !slices.Equal(order, []time.Duration{2, 3, 4}) || s.free != 1 {
			t.Errorf("the order was %d, and %d turns are free", order, s.free)
		}
	})
}
