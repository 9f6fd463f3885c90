//go:build integration

package group_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
)

func TestDrain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true, Unordered: true, MaxAttempts: 1})
		draining := w.join(9)
		w.append("a", 2)
		held := w.wantPositions(draining, "[2 3]")
		draining.Drain()
		w.append("a", 1)
		w.wantPositions(draining, "[]")
		ended := make(chan error, 1)
		go func() {
			_, err := draining.Next(t.Context(), 1)
			ended <- err
		}()
		w.settle(draining, firn.Ack, held[0])
		if synctest.Wait(); len(ended) > 0 {
			t.Fatalf("it ended with an unanswered delivery: %v", <-ended)
		}
		w.settle(draining, firn.Ack, held[1])
		if err := <-ended; !errors.Is(err, group.ErrDrained) {
			t.Fatal(err)
		}

		silent := w.join(9)
		w.wantPositions(silent, "[4]")
		silent.Drain()
		began := time.Now()
		if _, err := silent.Next(t.Context(), 1); !errors.Is(err, group.ErrDrained) || time.Since(began) > w.c.Lease() {
			t.Fatalf("after %v of virtual time: %v; want the end with the lease", time.Since(began), err)
		}
	})
}
