//go:build integration

package bench

import (
	"context"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// lossy is a store whose subscriptions leave their first event out. On a busy machine a
// short run has no second one.
type lossy struct{ firn.Store }

func (l lossy) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	return func(yield func(firn.Message, error) bool) {
		lost := false
		for m, err := range l.Store.Subscribe(ctx, q) {
			if !lost && m.Mark == nil && !strings.HasSuffix(m.Event.Stream, deliverEnd) {
				lost = true
				continue
			}
			if !yield(m, err) {
				return
			}
		}
	}
}

func TestDeliveryMissesEvents(t *testing.T) {
	o, err := tiny(t).withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	m := newBench(o, lossy{firn.Memory()}).deliver(t.Context(), Load{Duration: o.Duration, Clients: 3})
	if m.Errors != 3 || !strings.Contains(m.LastError.Error(), "did not come") {
		t.Errorf("%d errors, the last: %v; each of 3 clients misses events", m.Errors, m.LastError)
	}
}

// The latency of a delivery includes the time in which the append was held up.
func TestDeliveryLatency(t *testing.T) {
	const held = 5 * time.Millisecond
	o := tiny(t)
	o.Workloads, o.Clients, o.Runs, o.Rate = []string{"subscribe"}, []int{2}, 1, 1000
	for _, r := range collect(t, late{firn.Memory(), held}, o) {
		if r.Workload == "subscribe" && (r.Errors > 0 || r.P50us < float64(held.Microseconds())) {
			t.Errorf("p50 %v µs, %d errors; every append was held for %v", r.P50us, r.Errors, held)
		}
	}
}

// A rate that the store cannot keep does not make the run longer: what was not
// begun in its time is left out.
func TestDeliveryAboveWhatTheStoreCan(t *testing.T) {
	o := tiny(t)
	o.Rate = RateMax
	o, err := o.withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	b := newBench(o, late{firn.Memory(), 100 * time.Millisecond})
	m := b.deliver(t.Context(), Load{Duration: 50 * time.Millisecond, Clients: 1})
	if m.Errors > 0 || m.Units == 0 || m.Units > deliverInFlight+1 { // no append ends before the run does
		t.Errorf("%d events, %d errors (last: %v); want some, and at most %d", m.Units, m.Errors, m.LastError, deliverInFlight+1)
	}
}

// late is a store that appends after a while.
type late struct {
	firn.Store
	held time.Duration
}

func (l late) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if !writes[0].Drafts[0].Occurred.IsZero() { // not what is written to be read
		time.Sleep(l.held)
	}
	return l.Store.Append(ctx, writes...)
}
