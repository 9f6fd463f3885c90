//go:build integration

package bench

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
)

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

// Two stores are measured at once, and never work at the same time.
func TestTurns(t *testing.T) {
	t.Parallel()
	var calls [2]atomic.Int64
	var met atomic.Int64
	turn := NewTurn()
	var both sync.WaitGroup
	for i := range calls {
		o := tiny(t)
		o.Workloads, o.Clients, o.Runs, o.Turn = []string{"append"}, []int{3}, 9, turn
		store := besides{firn.Memory(), &calls[i], &calls[1-i], &met}
		both.Go(func() {
			err := Run(t.Context(), store, o, func(r Result) error {
				if r.Errors > 0 || r.EventsPerS == 0 {
					t.Errorf("%+v", r)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	both.Wait()
	if n := met.Load(); n > 0 {
		t.Errorf("%d calls were made while the other store was measured", n)
	}
}
