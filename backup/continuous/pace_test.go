//go:build integration

package continuous

import (
	"testing"
	"time"
)

// Layers of 100 bytes are due for ten minutes, and each takes a second to move.
func TestPace(t *testing.T) {
	for _, c := range []struct {
		name             string
		excess, appended uint64 // at the start, and each second
		moves            int
	}{
		{"for their age", 0, 0, 60},
		{"for their size, beside few appends", 50_000, 1, 60},
		{"for their size, beside many appends", 50_000, 25, 150},
	} {
		var p pace
		excess, moves := c.excess, 0
		for second := range int64(600) {
			if now := time.Unix(second, 0); p.mayMove(now, excess) {
				p.rest(now, now.Add(time.Second))
				excess, moves = excess-min(excess, 100), moves+1
			}
			if excess += c.appended; excess > c.excess {
				t.Fatalf("%s: after %d seconds the excess has grown to %d bytes", c.name, second, excess)
			}
		}
		if moves != c.moves {
			t.Errorf("%s: %d layers have moved, want %d", c.name, moves, c.moves)
		}
	}
}
