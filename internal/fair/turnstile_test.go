package fair

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func closedTurnstile(isCrowded bool) (*Turnstile, Place) {
	gate := &Turnstile{places: NewSemaphore(1, 0), isCrowded: func() bool { return isCrowded }}
	place, _ := gate.places.TryAcquire("flood")
	return gate, place
}

func TestSmallCallPassesABacklog(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		gate, first := closedTurnstile(true)
		passed := make(chan Party, 1001)
		for _, p := range append(slices.Repeat([]Party{"flood"}, 1000), "other") {
			go func() {
				if Pass(gate.With(t.Context(), p)) == nil {
					passed <- p
				}
			}()
			synctest.Wait()
		}
		if len(passed) > 0 {
			t.Fatal("a call did not wait for its turn")
		}
		first.Release()
		for i := range cap(passed) {
			if <-passed == "other" && i > 100 {
				t.Errorf("the other party has waited for %d calls", i)
			}
		}
	})
}

func TestTurnstileHoldsUpOnlyWhatItMust(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		idle, _ := closedTurnstile(false)
		crowded, _ := closedTurnstile(true)
		waiting, cancel := context.WithCancel(crowded.With(t.Context(), "p"))
		if err := errors.Join(Pass(idle.With(t.Context(), "p")), Pass(With(waiting, "p"))); err != nil {
			t.Error(err)
		}
		go func() {
			synctest.Wait()
			cancel()
		}()
		if err := Pass(waiting); !errors.Is(err, context.Canceled) {
			t.Errorf("a call that was given up got %v", err)
		}
	})
}

func TestManyPlacesAtOnce(t *testing.T) {
	s := NewSemaphore(1000, 160)
	large, err := s.AcquireMany(t.Context(), "flood", 50_000)
	if _, more := s.TryAcquire("flood"); err != nil || more {
		t.Fatalf("error: %v; the flood got more: %t", err, more)
	}
	second, _ := s.AcquireMany(t.Context(), "second flood", 50_000)
	if _, err := s.AcquireMany(t.Context(), "other", 5); err != nil {
		t.Fatal(err)
	}
	if _, ok := s.TryAcquire("other"); !ok {
		t.Error("a party with few places cannot use the reserve")
	}
	large.Release()
	second.Release()
	if s.taken != 6 {
		t.Errorf("%d places are taken, want 6", s.taken)
	}
}

func TestCheapStepsShareATurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate, _ := closedTurnstile(true)
		ctx, cancel := context.WithTimeout(gate.With(t.Context(), "p"), time.Hour)
		defer cancel()
		var turn Turn
		steps := 0
		for ; turn.BeginStep(ctx) == nil; steps++ {
			time.Sleep(turnTime / 10)
			turn.EndStep()
		}
		if steps != 10 {
			t.Errorf("it waited after %d steps of a tenth of a turn", steps)
		}
	})
}
