//go:build integration

package replication

import (
	"testing"
	"testing/synctest"
	"time"
)

// On Linux and macOS, Go's monotonic clock stands still during a sleep.
func TestElapsedIncludesSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slept := 3 * time.Hour // before the node was started
		clock := elapsed(func() time.Duration { return slept })
		if got := clock(); got != 0 {
			t.Errorf("at the start, %v have elapsed", got)
		}
		slept += 8 * time.Hour
		time.Sleep(time.Second)
		if got := clock(); got != 8*time.Hour+time.Second {
			t.Errorf("after the sleep, %v have elapsed", got)
		}
	})
}

// The system's two clocks exist, and run at one rate while the machine is awake.
func TestAwakeIsNoSleep(t *testing.T) {
	before := asleep()
	time.Sleep(time.Second)
	// A thread can be held up between its readings of the two clocks, so one good reading is enough.
	for range 100 {
		if (asleep() - before).Abs() < time.Second/2 {
			return
		}
	}
	t.Errorf("the machine had slept for %v, and a second later for %v", before, asleep())
}
