//go:build integration

package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestContendersTakeTurns(t *testing.T) {
	var order []string
	contender := func(name string) Contender {
		return Contender{name, func(_ context.Context, turn Turn) (Measured, error) {
			order = append(order, fmt.Sprint(name, turn.Round, ":", turn.Duration))
			return Measured{Units: int64(10 + turn.Round)}, nil
		}}
	}
	plan := Plan{WarmUps: 1, WarmUp: time.Second, Runs: 2, Duration: 2 * time.Second}
	all, err := plan.Compare(t.Context(), contender("a"), contender("b"))
	if got, want := strings.Join(order, " "), "a-1:1s b-1:1s a0:2s b0:2s a1:2s b1:2s"; err != nil || got != want {
		t.Fatalf("got %s (error: %v), want %s", got, err, want)
	}
	if units := all[1].Sum().Units; units != 21 {
		t.Errorf("%d units; want 21, without the warm-up's", units)
	}
	_, err = plan.Compare(t.Context(), contender("a"), Contender{"b", func(context.Context, Turn) (Measured, error) { return Measured{}, firn.ErrInternal }})
	if !errors.Is(err, firn.ErrInternal) || !strings.HasPrefix(err.Error(), "b: ") {
		t.Errorf("got %v; want the failure with its contender's name", err)
	}
}

// The ratio is that of runs in the same round, and not that of the medians.
func TestScore(t *testing.T) {
	run := func(units int64) Measured {
		return Measured{Units: units, Elapsed: time.Second, After: Usage{CPU: time.Second, ClientCPU: time.Second / 2, ClientMemory: uint64(units)}}
	}
	got := newScore("w", "s", Series{run(100), run(200), run(400)}, Series{run(400), run(100), run(200)})
	want := Score{Workload: "w", System: "s", PerS: 200, Spread: 1.5, Ratio: 2, ClientMicros: 2500, ServerMicros: 5000, ClientMemoryBytes: 400}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLoadOfSoManyCalls(t *testing.T) {
	var calls atomic.Int64
	m, err := Load{Clients: 4, Calls: 10}.Repeat(t.Context(), func(context.Context, int) (int, error) {
		if calls.Add(1) == 3 {
			return 0, firn.ErrInternal
		}
		return 2, nil
	})
	if calls.Load() != 10 || m.Units != 18 || m.Errors != 1 || !errors.Is(err, firn.ErrInternal) {
		t.Errorf("%d calls, %d units, %d errors (%v); want 10, 18 and 1", calls.Load(), m.Units, m.Errors, err)
	}
}

// besides counts the calls of one store while another one has some under way.
type besides struct {
	firn.Store
	own, other, met *atomic.Int64
}

func (s besides) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	s.own.Add(1)
	defer s.own.Add(-1)
	if s.other.Load() > 0 {
		s.met.Add(1)
	}
	return s.Store.Append(ctx, writes...)
}

func TestStoresNeverWorkAtTheSameTime(t *testing.T) {
	t.Parallel()
	var a, b, met atomic.Int64
	o := tiny(t)
	o.Workloads, o.Runs = []string{"append"}, 9
	subjects := []Subject{{Name: "a", Store: besides{firn.Memory(), &a, &b, &met}}, {Name: "b", Store: besides{firn.Memory(), &b, &a, &met}}}
	var order []string
	err := RunEach(t.Context(), subjects, o, func(r Result) error {
		if order = append(order, fmt.Sprint(r.System, r.Clients)); r.Errors > 0 || r.EventsPerS == 0 {
			t.Errorf("%+v", r)
		}
		return nil
	})
	if got := strings.Join(order, " "); err != nil || got != "a1 b1 a3 b3" || met.Load() > 0 {
		t.Errorf("results %s, %d calls beside the other store's (error: %v)", got, met.Load(), err)
	}
}
