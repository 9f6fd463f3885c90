//go:build integration

package replication

import (
	"runtime"
	"sync/atomic"
	"testing"
)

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

// The watchdog's timer skips the run queue, so on a starved node each turn of a write takes a whole check.
func TestStarvedWriteIsNotAHang(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const turns, silent = 40, 12
	var write stopwatch
	var ended atomic.Bool
	write.start()
	go func() {
		for range turns {
			runtime.Gosched()
		}
		write.stop()
		ended.Store(true)
	}()
	for p := (patience{of: &write}); !ended.Load(); runtime.Gosched() {
		if looks := p.look(); looks >= silent {
			t.Fatalf("a write that needs %d turns on a core has hung for %d checks", turns, looks)
		}
	}
}
