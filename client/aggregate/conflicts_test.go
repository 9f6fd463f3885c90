package aggregate_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

func addItems(t *testing.T, store firn.Store, items ...string) {
	t.Helper()
	for _, item := range items {
		if _, err := store.Append(t.Context(), firn.To("cart-1", firn.Any, added(item))); err != nil {
			t.Fatal(err)
		}
	}
}

// Neither the returned state nor a snapshot may lack the events that have passed the decision.
func TestConflictsWithReturnsTheWholeState(t *testing.T) {
	store, snapshots := firn.Memory(), 0
	repo := aggregate.New(store, carts, aggregate.Options{Tries: 1, SnapshotEvery: 1, OnSnapshot: func(string, firn.Revision, error) { snapshots++ }})
	addItems(t, store, "pen")
	after, _, err := repo.ConflictsWith("Paid").Decide(t.Context(), "1", firn.NewID(), func(a aggregate.Aggregate[cart]) ([]firn.Draft, error) {
		addItems(t, store, "ink")
		return add("pad")(a)
	})
	want := []string{"pen", "ink", "pad"}
	if err != nil || !slices.Equal(after.State.Items, want) || snapshots != 1 {
		t.Fatalf("%+v with %d snapshots: %v", after, snapshots, err)
	}
	if loaded, err := repo.Load(t.Context(), "1"); err != nil || !slices.Equal(loaded.State.Items, want) {
		t.Errorf("from the snapshot: %+v, %v", loaded, err)
	}
	if _, _, err := repo.Save(t.Context(), after, added("cap")); err != nil {
		t.Errorf("saving the returned aggregate: %v", err)
	}
}

func TestConflictsWithNoticesAnEventThatHasExpired(t *testing.T) {
	for _, policyComes := range []string{"before", "during"} {
		store, decisions := firn.Memory(), 0
		limitIf := func(now string) {
			if now != policyComes {
				return
			}
			if _, err := store.Change(t.Context(), firn.CategoriesStream, firn.Any, firn.Limits{Category: "cart", MaxCount: 1}); err != nil {
				t.Fatal(err)
			}
		}
		addItems(t, store, "pen")
		limitIf("before")
		_, _, err := aggregate.New(store, carts, aggregate.Options{}).ConflictsWith("Paid").Decide(t.Context(), "1", firn.NewID(), func(a aggregate.Aggregate[cart]) ([]firn.Draft, error) {
			if decisions++; decisions == 1 {
				limitIf("during")
				if _, err := store.Append(t.Context(), firn.To("cart-1", firn.Any, firn.Draft{Type: "Paid"}, added("ink"))); err != nil {
					t.Fatal(err)
				}
			}
			return add("pad")(a)
		})
		if err != nil || decisions != 2 {
			t.Errorf("with a policy set %s the decision, %d decisions: %v", policyComes, decisions, err)
		}
	}
}

func TestConflictsWithNoticesARestore(t *testing.T) {
	store, restored := &struct{ firn.Store }{firn.Memory()}, firn.Memory()
	addItems(t, store, "pen")
	addItems(t, restored, "ink", "pad")
	var seen []int
	_, _, err := aggregate.New(store, carts, aggregate.Options{}).ConflictsWith("Paid").Decide(t.Context(), "1", firn.NewID(), func(a aggregate.Aggregate[cart]) ([]firn.Draft, error) {
		store.Store, seen = restored, append(seen, len(a.State.Items))
		return pay(a)
	})
	if err != nil || !slices.Equal(seen, []int{1, 2}) {
		t.Errorf("decided on %v items: %v", seen, err)
	}
}

func TestConflictsWithIsChecked(t *testing.T) {
	last := carts
	last.Version, last.Last = "", true
	for name, repo := range map[string]*aggregate.Repository[cart]{
		"no type":       aggregate.New(firn.Memory(), carts, aggregate.Options{}).ConflictsWith(),
		"an empty type": aggregate.New(firn.Memory(), carts, aggregate.Options{}).ConflictsWith(""),
		"last":          aggregate.New(firn.Memory(), last, aggregate.Options{}).ConflictsWith("Paid"),
	} {
		if _, _, err := repo.Decide(t.Context(), "1", firn.ID{}, add("pen")); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
