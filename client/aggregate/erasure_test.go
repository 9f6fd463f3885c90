package aggregate_test

import (
	"context"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

// saving notes what each snapshot says that it was read at.
type saving struct {
	firn.Store
	firn.Snapshots
	readAt []firn.Position
}

func (s *saving) SaveSnapshot(ctx context.Context, kept firn.Snapshot) error {
	s.readAt = append(s.readAt, kept.ReadAt)
	return s.Snapshots.SaveSnapshot(ctx, kept)
}

// A later position would let values that were erased since the load return in a snapshot.
func TestSnapshotsOfACachedAggregateNameItsLoad(t *testing.T) {
	memory := firn.Memory()
	store := &saving{Store: memory, Snapshots: memory.(firn.Snapshots)}
	repo := aggregate.New(store, carts, aggregate.Options{SnapshotEvery: 1})
	if _, _, err := repo.Decide(t.Context(), "1", firn.ID{}, add("tea")); err != nil {
		t.Fatal(err)
	}
	cached, err := repo.Load(t.Context(), "1")
	for i := 0; i < 2 && err == nil; i++ {
		cached, _, err = repo.Save(t.Context(), cached, added("milk"))
	}
	if err != nil || !slices.Equal(store.readAt, []firn.Position{1, 1}) {
		t.Errorf("the snapshots were read at %v (%v), want 1 twice", store.readAt, err)
	}
}
