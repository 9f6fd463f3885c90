//go:build integration

package layers

import (
	"slices"
	"testing"

	"github.com/firndb/firn/engine/internal/keys"
)

func TestEachViewFindsItsOwnIDs(t *testing.T) {
	tail := NewTail(0, 1)
	add := func(hashes ...uint64) *View {
		for _, hash := range hashes {
			tail.IDs = append(tail.IDs, keys.NewIDEntry(keys.IDCorrelation, hash, uint32(len(tail.IDs))))
		}
		return tail.Snapshot()
	}
	finds := func(v *View, want ...uint32) {
		t.Helper()
		var places []uint32
		for _, entry := range v.IDsWith(7) {
			places = append(places, entry.Place())
		}
		if !slices.Equal(places, want) {
			t.Errorf("found the places %v, want %v", places, want)
		}
	}
	finds(add())
	older := add(7, 7+idBuckets, 8, 7)
	finds(older, 3, 0)
	finds(add(9, 7), 5, 3, 0)
	finds(older, 3, 0)
}
