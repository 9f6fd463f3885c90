//go:build integration

package bench

import (
	"context"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestTagLayout(t *testing.T) {
	for _, l := range []TagLayout{{5, 1}, {7, 3}, {17, 10}, {3, 10_000}} {
		counts := make([]int, l.Tags)
		for event := range l.Tags * StreamEvents {
			counts[l.tagOf(event)]++
		}
		for tag, n := range counts {
			if n != StreamEvents {
				t.Errorf("%+v: tag %d has %d events", l, tag, n)
			}
		}
	}
}

func TestConditionalWriterNoticesItsTag(t *testing.T) {
	store := firn.Memory()
	w := newWriter(store, newPool(sort{length: StreamEvents, tagged: true}), NewSamples(1), 1)
	lap := func(int) bool { return true }
	if err := w.append(t.Context(), lap); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Append(t.Context(), firn.To("other-1", firn.Any, w.drafts...)); err != nil {
		t.Fatal(err)
	}
	if w.append(t.Context(), lap) == nil {
		t.Error("the append succeeded after another event with its tag")
	}
}

func TestLoadByDriver(t *testing.T) {
	o := tiny(t)
	o.Workloads, o.Clients, o.Filled = []string{"load"}, []int{3}, []string{"order-0"}
	steady := func(_ context.Context, job Job) (Driven, error) {
		return Driven{Events: 500 * int64(job.Clients), Elapsed: time.Second, Latencies: []time.Duration{time.Microsecond}}, nil
	}
	var r Result
	err := RunEach(t.Context(), []Subject{{Driver: steady}}, o, func(got Result) error { r = got; return nil })
	if err != nil || r.EventsPerS != 1500 || r.P50us != 1 || r.FloorPerS == 0 {
		t.Errorf("got %+v (error: %v)", r, err)
	}
}
