//go:build integration

package window

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// The window finds every event within it, however many share a fingerprint,
// and forgets those far outside.
func TestWindowFindsWhatIsWithin(t *testing.T) {
	const positions = 1000
	rng := rand.New(rand.NewPCG(testenv.Seed(t), 3))
	w := New(positions)
	hashes := []uint64{0}
	for p := firn.Position(1); p <= 5000; p++ {
		h := rng.Uint64()
		if rng.IntN(10) == 0 {
			h = hashes[rng.IntN(len(hashes))]&^0xffff | h&0xffff // a fingerprint that is there, or the zero one
		}
		hashes = append(hashes, h)
		w.Add(h, p)
		if p > positions && p%37 == 0 {
			w.Drop(p - positions)
		}
	}
	for p := firn.Position(4001); p <= 5000; p++ {
		var found []firn.Position
		w.Find(hashes[p], func(at firn.Position) bool { found = append(found, at); return true })
		if !slices.Contains(found, p) {
			t.Fatalf("the event at %d is not found, only %v", p, found)
		}
		for _, at := range found {
			if hashes[at]>>32 != hashes[p]>>32 || at <= 5000-positions-2*positions/windowGenerations {
				t.Fatalf("looking for %x at %d gives %d, which has %x", hashes[p], p, at, hashes[at])
			}
		}
	}
	stopped := 0
	w.Find(hashes[4500], func(firn.Position) bool { stopped++; return false })
	if stopped != 1 {
		t.Errorf("find went on %d times after it was told to stop", stopped-1)
	}
}

// What a start adds has its room from the beginning, also where it does not begin
// or end with a generation.
func TestWindowReserves(t *testing.T) {
	for _, span := range [][2]firn.Position{{1, 1}, {1, 1000}, {1, 4000}, {777, 4321}, {999, 1000}, {3000, 3001}} {
		w := New(4000)
		w.reserve(span[0], span[1])
		var room []int
		for _, g := range w.generations {
			room = append(room, len(g.slots))
		}
		for p := span[0]; p <= span[1]; p++ {
			w.Add(uint64(p)<<40, p)
		}
		for i, g := range w.generations {
			if i >= len(room) || len(g.slots) != room[i] || len(g.slots) > 64 && len(g.slots) >= 4*g.count {
				t.Errorf("%d: generation %d has %d events in %d slots, reserved were %v", span, i, g.count, len(g.slots), room)
			}
		}
	}
}

// BenchmarkWindow fills a window as a start does: layer by layer, by hash.
func BenchmarkWindow(b *testing.B) {
	const layer, positions = 65_536, 4 << 20
	rng := rand.New(rand.NewPCG(1, 1))
	hashes := make([]uint64, positions)
	for i := range hashes {
		hashes[i] = rng.Uint64()
	}
	for first := 0; first < len(hashes); first += layer {
		slices.Sort(hashes[first:min(first+layer, len(hashes))])
	}
	for _, reserved := range []bool{false, true} {
		b.Run(fmt.Sprintf("reserved=%v", reserved), func(b *testing.B) {
			for b.Loop() {
				w := New(positions)
				if reserved {
					w.reserve(1, positions)
				}
				for i, hash := range hashes {
					w.Add(hash, firn.Position(i+1))
				}
			}
		})
	}
}
