package aggregate_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/aggregate/aggregatetest"
)

var errLeftOut = errors.New("the event is left out")

// spoiling is a store whose next reads and loads are changed by spoil.
type spoiling struct {
	firn.Store
	firn.Snapshots
	reads int
	spoil func(*firn.Event) error
}

// tenItems returns a store with ten events in cart-1.
func tenItems(t *testing.T, reads int, spoil func(*firn.Event) error) *spoiling {
	t.Helper()
	store := firn.Memory()
	if _, err := store.Append(t.Context(), firn.To("cart-1", firn.None, slices.Repeat([]firn.Draft{added("pen")}, 10)...)); err != nil {
		t.Fatal(err)
	}
	return &spoiling{store, store.(firn.Snapshots), reads, spoil}
}

func (s *spoiling) spoiled(events iter.Seq2[firn.Event, error]) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		s.reads--
		for e, err := range events {
			if err == nil && s.reads >= 0 {
				err = s.spoil(&e)
			}
			if err != errLeftOut && !yield(e, err) {
				return
			}
		}
	}
}

func (s *spoiling) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return s.spoiled(s.Store.Read(ctx, q))
}

func (s *spoiling) Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error) {
	loaded, err := s.Snapshots.Load(ctx, q)
	loaded.Events = s.spoiled(loaded.Events)
	return loaded, err
}

func failing(first, last firn.Revision, err error) func(*firn.Event) error {
	return func(e *firn.Event) error {
		if e.Revision < first || e.Revision > last {
			return nil
		}
		return err
	}
}

func withAndWithoutSnapshots(t *testing.T, test func(*testing.T, aggregate.Options)) {
	for _, every := range []int{1, -1} {
		t.Run(fmt.Sprint("snapshots every ", every), func(t *testing.T) { test(t, aggregate.Options{Tries: 3, SnapshotEvery: every}) })
	}
}

func TestLoadThatLosesEvents(t *testing.T) {
	withAndWithoutSnapshots(t, func(t *testing.T, o aggregate.Options) {
		for name, spoil := range map[string]func(*firn.Event) error{
			"a gap":      failing(3, 5, errLeftOut),
			"no end":     failing(9, 9, errLeftOut),
			"no events":  failing(0, 9, errLeftOut),
			"a conflict": failing(3, 3, firn.ErrConflict),
			"a delete":   failing(3, 3, firn.ErrDeleted),
		} {
			if a, err := aggregate.New(tenItems(t, 2, spoil), carts, o).Load(t.Context(), "1"); err != nil || len(a.State.Items) != 10 {
				t.Errorf("%s, twice: %d items, %v", name, len(a.State.Items), err)
			}
			repo := aggregate.New(tenItems(t, 3, spoil), carts, o)
			if _, _, err := repo.Decide(t.Context(), "1", firn.NewID(), add("ink")); !errors.Is(err, firn.ErrConflict) {
				t.Errorf("%s in each try: %v", name, err)
			}
			if a, err := repo.Load(t.Context(), "1"); err != nil || len(a.State.Items) != 10 {
				t.Errorf("after %s: %d items, %v", name, len(a.State.Items), err)
			}
		}
		a, err := aggregate.New(tenItems(t, 1, failing(0, 3, errLeftOut)), carts, o).Load(t.Context(), "1")
		if err != nil || !a.Partial {
			t.Errorf("no beginning: %+v, %v", a, err)
		}
	})
}

func TestFailedUpcast(t *testing.T) {
	store := tenItems(t, 100, func(e *firn.Event) error {
		e.Fault = firn.Errorf(firn.ErrProgram, "no number")
		return nil
	})
	withAndWithoutSnapshots(t, func(t *testing.T, o aggregate.Options) {
		if _, _, err := aggregate.New(store, carts, o).Decide(t.Context(), "1", firn.NewID(), add("ink")); !errors.Is(err, firn.ErrProgram) {
			t.Errorf("a stream: %v", err)
		}
	})
	for _, last := range []bool{false, true} {
		query := aggregate.Query[cart]{Match: firn.Match{{All: true}}, Apply: carts.Apply, Last: last}
		if _, _, err := query.Load(t.Context(), store); !errors.Is(err, firn.ErrProgram) {
			t.Errorf("a query with Last %t: %v", last, err)
		}
	}
}

func TestErrorOfApplyIsNoMissingStream(t *testing.T) {
	kind := carts
	kind.Apply = func(c cart, _ firn.Event) (cart, error) { return c, firn.ErrNotFound }
	if _, err := aggregate.New(tenItems(t, 0, nil), kind, aggregate.Options{}).Load(t.Context(), "1"); !errors.Is(err, firn.ErrNotFound) {
		t.Errorf("got %v", err)
	}
}

func TestFailureAfterTheAppend(t *testing.T) {
	store, command := tenItems(t, 0, failing(0, 0, firn.ErrForbidden)), firn.NewID()
	repo := aggregate.New(store, carts, aggregate.Options{})
	_, done, err := repo.Decide(t.Context(), "1", command, func(a aggregate.Aggregate[cart]) ([]firn.Draft, error) {
		_, _, err := repo.Decide(t.Context(), "1", command, add("ink")) // an attempt whose answer is lost
		store.reads = 1
		return []firn.Draft{added("ink")}, err
	})
	if !errors.Is(err, aggregate.ErrAfterAppend) || errors.Is(err, firn.ErrForbidden) || done.Position != 11 {
		t.Errorf("the load after a repeated append is refused: %+v, %v", done, err)
	}
	_, done, err = repo.Decide(t.Context(), "1", firn.NewID(), func(aggregate.Aggregate[cart]) ([]firn.Draft, error) {
		return []firn.Draft{{Type: "ItemAdded", Data: []byte("1")}}, nil
	})
	if !errors.Is(err, aggregate.ErrAfterAppend) || done.Position != 12 {
		t.Errorf("Apply fails on the new event: %+v, %v", done, err)
	}
}

func TestIdempotent(t *testing.T) {
	repo, command := aggregate.New(firn.Memory(), carts, aggregate.Options{Idempotent: true}), firn.NewID()
	for i, id := range []string{"1", "2"} {
		a, done, err := repo.Decide(t.Context(), id, command, func(aggregate.Aggregate[cart]) ([]firn.Draft, error) {
			_, _, err := repo.Decide(t.Context(), id, command, add("pen")) // a faster copy
			return []firn.Draft{added("ink")}, err
		})
		if err != nil || !done.Repeated || done.Position != firn.Position(i+1) || !slices.Equal(a.State.Items, []string{"pen"}) {
			t.Errorf("cart %s: %+v, %+v, %v", id, a, done, err)
		}
	}
}

func TestGivenPartial(t *testing.T) {
	aggregatetest.Given(t, carts).Partial().When(func(a aggregate.Aggregate[cart]) ([]firn.Draft, error) {
		return []firn.Draft{added(fmt.Sprint(a.Partial))}, nil
	}).Then(added("true"))
}
