package testenv

import (
	"runtime"
	"runtime/debug"
)

// Tests have small heaps and allocate much, so the collector would run every few
// megabytes and take a fifth of their time. It counts this block as live, and runs
// that much less often. Nothing touches the block, so it takes no real memory.
//
//lint:ignore U1000 only the collector looks at it
var heapFloor []byte

func init() { heapFloor = make([]byte, 32<<20) }

// Allocated returns the bytes that the process allocates while f runs. Unlike time, they measure work
// alike on every machine. No parallel test may call it.
func Allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// RelaxGC trades more memory for time, except in long runs. It is for the TestMain of a package whose
// tests open and drop many stores.
func RelaxGC() {
	if !Long() {
		debug.SetGCPercent(400)
		debug.SetMemoryLimit(2 << 30)
	}
}
