//go:build integration

package bench

import (
	"testing"

	"github.com/firndb/firn"
)

// Eight clients conflict on three streams, and load then reads the streams that they have grown.
func TestDecideSharesAShapeWithLoad(t *testing.T) {
	t.Parallel()
	store := firn.Memory()
	o := tiny(t)
	o.Clients, o.Runs, o.Shape = []int{8}, 1, "S"
	for _, workload := range []string{Decide, "load"} {
		o.Workloads = []string{workload}
		r := collect(t, store, o)[0]
		if r.Errors > 0 || r.EventsPerS <= 0 || r.FloorPerS <= 0 || r.Events <= uint64(o.Streams*StreamEvents) {
			t.Errorf("%+v; want no errors, and more events than were filled in", r)
		}
	}
	streams := 0
	for _, err := range store.Streams(t.Context(), firn.StreamQuery{}) {
		if err != nil {
			t.Fatal(err)
		}
		streams++
	}
	if streams != o.Streams {
		t.Errorf("%d streams were written, want %d", streams, o.Streams)
	}
}
