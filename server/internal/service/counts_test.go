//go:build integration

package service

import (
	"testing"

	"github.com/firndb/firn/snapshot"
)

// TestAStreamThatTookTooLongIsTriedAgain once it has further events, and one whose
// fold failed is not.
func TestAStreamThatTookTooLongIsTriedAgain(t *testing.T) {
	for _, failed := range []bool{false, true} {
		c := counts{streams: map[string]*count{}}
		fill := func() bool {
			c.due = nil
			for range snapshot.EveryDefault {
				c.add("a-1", 100)
			}
			return len(c.due) == 1
		}
		if !fill() {
			t.Fatal("no snapshot is due")
		}
		if failed {
			c.giveUp("a-1")
		} else {
			c.postpone("a-1")
		}
		if fill() == failed {
			t.Errorf("after a failure of the fold (%v) it is due: %v", failed, !failed)
		}
	}
}
