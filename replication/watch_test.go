//go:build integration

package replication

import "testing"

func TestSlowApplyIsNotAHang(t *testing.T) {
	var apply stopwatch
	var steps uint64
	p := patience{of: &apply, progress: func() uint64 { return steps }}
	apply.start()
	for range 3 {
		for want := range 5 {
			if got := p.look(); got != want {
				t.Fatalf("%d checks after step %d count as %d", want, steps, got)
			}
		}
		steps++
	}
}
