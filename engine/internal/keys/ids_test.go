//go:build integration

package keys

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

// The parts hold every entry once, sorted, each where a reader looks for it,
// also where many hashes are the same or next to each other.
func TestPartitionIDs(t *testing.T) {
	rng := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for _, n := range []int{0, 1, 2, 1024, 1025, 30_000} {
		for _, hashes := range []uint64{1, 100, 1 << 40, 1 << 63} {
			entries := make([]IDEntry, n)
			for i := range entries {
				entries[i] = IDEntry{rng.Uint64N(hashes) * (1 << 63 / hashes) * 2, rng.Uint32()}
			}
			parts := IDParts(n)
			var all []IDEntry
			for part, dealt := range PartitionIDs(entries, parts) {
				for _, e := range dealt {
					if IDPart(e.Hash, parts) != uint16(part) {
						t.Fatalf("%d entries: %x lies in part %d of %d", n, e.Hash, part, parts)
					}
				}
				all = append(all, dealt...)
			}
			var merged []IDEntry
			early := rng.IntN(n + 1)
			for part, dealt := range MergeIDs(SortIDs(entries[:early]), SortIDs(entries[early:]), parts) {
				if merged = append(merged, dealt...); len(dealt) > 0 && IDPart(dealt[len(dealt)-1].Hash, parts) != part {
					t.Fatalf("%d entries: merged part %d has those of another", n, part)
				}
			}
			if !slices.Equal(merged, all) {
				t.Errorf("%d entries of %d hashes: the table differs if the first %d are sorted ahead", n, hashes, early)
			}
			slices.SortFunc(entries, IDEntry.compare)
			if !slices.Equal(all, entries) {
				t.Errorf("%d entries of %d hashes: the parts, one after the other, are not the entries sorted", n, hashes)
			}
		}
	}
}

func BenchmarkPartitionIDs(b *testing.B) {
	for _, n := range []int{1000, 2 * 131_072} {
		entries := make([]IDEntry, n)
		for i := range entries {
			entries[i] = IDEntry{rand.Uint64(), uint32(i)}
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				PartitionIDs(entries, IDParts(n))
			}
		})
	}
}
