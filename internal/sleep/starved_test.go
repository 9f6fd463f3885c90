package sleep

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestHangTimeoutEndsOnTimeWhenIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		late, cancel := HangTimeout(4 * time.Second)
		defer cancel()
		<-late.Done()
		if took := time.Since(begun); took != 4*time.Second {
			t.Errorf("it ended after %v of virtual time", took)
		}
	})
}

// The time has passed before the first turn, as after a long wait for a core.
func TestHangTimeoutWaitsForStarvedWork(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	late, cancel := HangTimeout(0)
	defer cancel()
	for turn := range 40 {
		if runtime.Gosched(); late.Err() != nil {
			t.Fatalf("it ended after the work had %d turns on a core", turn)
		}
	}
	<-late.Done()
}
