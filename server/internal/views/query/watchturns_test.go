//go:build integration

package query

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
		var order []int
		for _, due := range []int{4, 1, 3, 2} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(due)*time.Second)
			defer cancel()
			go func() {
				if s.acquire(ctx, time.Now().Add(time.Duration(due))) == nil {
					order = append(order, due)
					s.release()
				}
			}()
		}
		time.Sleep(1500 * time.Millisecond) // the first gives up
		s.release()
		synctest.Wait()
		if !slices.Equal(order, []int{2, 3, 4}) || s.free != 1 {
			t.Errorf("the order was %d, and %d turns are free", order, s.free)
		}
	})
}
