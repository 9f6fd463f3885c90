package sleep

import (
	"context"
	"runtime"
	"time"
)

// Elapsed time does not show that an operation hangs: its goroutine may be waiting for a core, or the
// process may have been paused. So a watchdog counts checks, and calls LetOthersRun between them.

// turnsPerCheck covers the system calls, locks and preemptions of a healthy operation within a few
// checks. It delays checks 250 ms apart only if a goroutine waits over 30 ms for a core.
const turnsPerCheck = 8

// LetOthersRun returns once the runnable goroutines have had several turns on a core. A timer does not
// show that, because the goroutine that it wakes skips the run queue. One that yields goes to the end of
// the queue, like one that returns from a slow system call.
func LetOthersRun() {
	for range turnsPerCheck {
		runtime.Gosched()
	}
}

// HangTimeout returns a context that ends after d, or later if the process is starved or paused.
func HangTimeout(d time.Duration) (context.Context, context.CancelFunc) {
	const checks = 16
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		for i := 0; i < checks && For(ctx, d/checks) == nil; i++ {
			LetOthersRun()
		}
	}()
	return ctx, cancel
}
