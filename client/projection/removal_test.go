//go:build integration

package projection_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
	"github.com/firndb/firn/server/servertest"
)

type erasingStore interface {
	firn.Store
	firn.Eraser
}

// names says that the events of the type Named are personal.
type names struct{}

func (names) Concerns(e *firn.Event, _ string) bool { return e.Type == "Named" }

func (names) Erase(e *firn.Event) ([]string, bool) {
	e.Data = []byte(`{"name":null}`)
	return []string{"name"}, true
}

func change(t *testing.T, s firn.Store, stream string, life firn.Life) firn.Position {
	t.Helper()
	at, err := s.Change(t.Context(), stream, firn.Any, life)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func head(t *testing.T, s firn.Store) firn.Position {
	t.Helper()
	at, _, err := s.Head(t.Context(), firn.Consistency{})
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func TestRemovals(t *testing.T) {
	changing := func(stream string, life firn.Life) func(*testing.T, erasingStore) {
		return func(t *testing.T, s erasingStore) { t.Helper(); change(t, s, stream, life) }
	}
	erasing := func(r firn.EraseRequest) func(*testing.T, erasingStore) {
		return func(t *testing.T, s erasingStore) {
			t.Helper()
			r.AcceptFindings = true
			if _, err := s.Erase(t.Context(), r); err != nil {
				t.Fatal(err)
			}
		}
	}
	subject, stream := erasing(firn.EraseRequest{Subject: "person:1"}), erasing(firn.EraseRequest{Stream: "order-1"})
	for name, c := range map[string]struct {
		typ    string
		ignore projection.Removals
		remove func(*testing.T, erasingStore)
		remedy string // "": it continues
	}{
		"delete":                     {"Placed", projection.Erasures, changing("order-1", firn.Delete{}), "OnLife"},
		"ignored delete":             {"Placed", projection.Deletes, changing("order-1", firn.Delete{}), ""},
		"delete of other types":      {"Placed", 0, changing("user-1", firn.Delete{}), ""},
		"delete of a second life":    {"Placed", 0, changing("order-0", firn.Delete{}), ""},
		"tombstone":                  {"Placed", projection.Erasures, changing("order-1", firn.Tombstone{}), "OnLife"},
		"truncation":                 {"Placed", 0, changing("order-1", firn.Truncate{Before: 1}), ""},
		"limit":                      {"Placed", 0, changing("order-1", firn.Limits{MaxCount: 1}), ""},
		"subject":                    {"Named", projection.Deletes, subject, "OnErasure"},
		"ignored subject":            {"Named", projection.Erasures, subject, ""},
		"subject in other types":     {"Placed", 0, subject, ""},
		"stream":                     {"Placed", projection.Deletes, stream, "OnErasure"},
		"stream with its tombstone":  {"Placed", projection.Erasures, stream, ""},
		"stream that was tombstoned": {"Placed", 0, erasing(firn.EraseRequest{Stream: "order-9"}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := firn.NewMemory(firn.MemoryOptions{Personal: map[string]firn.PersonalFields{"person": names{}}}).(erasingStore)
			if !strings.Contains(name, "subject") { // a node would need an upcaster for that
				s = servertest.Start(t, 1).Dial()
			}
			db := connect(t, database(t))
			add(t, s, "Placed", "order-0", "order-9")
			change(t, s, "order-0", firn.Delete{})
			change(t, s, "order-9", firn.Tombstone{})
			add(t, s, "Other", "user-1", "order-0")
			for _, typ := range []string{"Named", "Placed", "Named"} {
				add(t, s, typ, "order-1")
			}
			p := countingTypes(firn.Query{All: true, Match: firn.Match{{Tags: []string{"x:y"}}, {Types: []string{c.typ}}}}, c.typ)
			p.Ignore = c.ignore
			r := run(t, runner(t, db, s, p, quick))
			before := head(t, s)
			passed(t, r.Runner, before)
			c.remove(t, s)
			if c.remedy == "" {
				passed(t, r.Runner, head(t, s))
				return
			}
			err := r.failure(t)
			if !errors.Is(err, projection.ErrUnhandled) || !strings.Contains(err.Error(), `"order-1"`) || !strings.Contains(err.Error(), c.remedy) {
				t.Fatalf("the runner returned %v", err)
			}
			if err := run(t, r.Runner).failure(t); !errors.Is(err, projection.ErrUnhandled) {
				t.Fatalf("after a restart, the runner returned %v", err)
			}
			if err := r.Rebuild(t.Context()); err != nil {
				t.Fatal(err)
			}
			if d := shown(t, db).diff(fold(t, s, firn.Query{All: true, Types: []string{c.typ}})); d != "" {
				t.Error(d)
			}
		})
	}
}

func TestEventsThatVanishAhead(t *testing.T) {
	s, db, p := firn.Memory(), connect(t, database(t)), counting(everything)
	r := run(t, runner(t, db, s, p, quick))
	passed(t, r.Runner, add(t, s, "Read", "gauge-1"))
	if err := r.stop(); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	change(t, s, "gauge-1", firn.Limits{MaxCount: 1})
	add(t, s, "Read", "gauge-1", "gauge-1", "gauge-1")
	last := add(t, s, "Read", "gauge-2")
	add(t, s, "Read", "gauge-3", "gauge-3", "gauge-3")
	change(t, s, "gauge-3", firn.Truncate{Before: 2})

	err := run(t, runner(t, db, s, p, quick)).failure(t)
	if !errors.Is(err, firn.ErrMissed) || !strings.Contains(err.Error(), `revisions 0 to 1 of stream "gauge-3"`) {
		t.Fatalf("the runner returned %v", err)
	}
	if at := number(t, db, `SELECT position FROM firn_projections`); at != int64(last) {
		t.Errorf("it has stopped at position %d", at)
	}
	p.Query.AcceptMissed = true
	passed(t, run(t, runner(t, db, s, p, quick)).Runner, head(t, s))
	if d := shown(t, db).diff(counts{"gauge-1": {4, 6}, "gauge-2": {1, 0}, "gauge-3": {1, 2}}); d != "" {
		t.Error(d)
	}
}

func TestSetThatServesAnEmptyStoreResumes(t *testing.T) {
	s, db, p := servertest.Start(t, 1).Dial(), connect(t, database(t)), counting(everything)
	for _, empty := range []firn.Store{firn.Memory(), s} { // an empty set fits any store
		caughtUp := make(chan struct{})
		o, signal := quick, sync.OnceFunc(func() { close(caughtUp) })
		o.OnProgress = func(p projection.Progress) {
			if p.CaughtUp {
				signal()
			}
		}
		r := run(t, runner(t, db, empty, p, o))
		<-caughtUp
		if err := r.stop(); !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
	}
	add(t, s, "Read", "gauge-1", "gauge-1", "gauge-1")
	change(t, s, "gauge-1", firn.Limits{MaxCount: 1})
	passed(t, run(t, runner(t, db, s, p, quick)).Runner, head(t, s))
	if d := shown(t, db).diff(counts{"gauge-1": {3, 3}}); d != "" {
		t.Error(d)
	}
}

// interrupted returns a projection that fails at a position, in an append of its own.
func interrupted(p projection.Projection, at firn.Position) projection.Projection {
	count := p.Otherwise
	p.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, info projection.Info) error {
		if e.Position == at {
			return errUnreadable
		}
		return count(ctx, tx, e, info)
	}
	return p
}

func TestInterruptedBuild(t *testing.T) {
	for _, c := range []struct {
		name        string
		from        firn.Point
		losesStart  bool // as if Firn 0.6 had begun it
		isOvertaken bool
	}{{name: "plain"}, {name: "from a position", from: firn.PositionPoint(2)}, {name: "without its start", losesStart: true}, {name: "overtaken", isOvertaken: true}} {
		t.Run(c.name, func(t *testing.T) {
			s, db := servertest.Start(t, 1).Dial(), connect(t, database(t))
			p := counting(firn.Query{All: true, From: c.from})
			add(t, s, "Placed", "order-1", "order-1")
			middle := add(t, s, "Placed", "order-2")
			add(t, s, "Placed", "order-3", "order-4", "order-4", "order-5")
			change(t, s, "order-3", firn.Delete{})
			change(t, s, "order-4", firn.Truncate{Before: 1})
			change(t, s, "order-5", firn.Tombstone{})
			if err := runner(t, db, s, interrupted(p, middle), quick).Rebuild(t.Context()); !errors.Is(err, errUnreadable) {
				t.Fatal(err)
			}
			if c.losesStart {
				if _, err := db.Exec(`DELETE FROM firn_projections_times WHERE set_number < 0`); err != nil {
					t.Fatal(err)
				}
			}
			r := runner(t, db, s, p, quick)
			if c.isOvertaken {
				change(t, s, "order-1", firn.Delete{})
				if err := r.Rebuild(t.Context()); !errors.Is(err, projection.ErrUnhandled) {
					t.Fatalf("the rebuild returned %v", err)
				}
			}
			if err := r.Rebuild(t.Context()); err != nil {
				t.Fatal(err)
			}
			if d := shown(t, db).diff(fold(t, s, p.Query)); d != "" {
				t.Error(d)
			}
		})
	}
}
