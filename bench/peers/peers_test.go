package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	testEvents  = 100
	testTimeout = 2 * time.Minute
)

// Every system that is installed appends 100 events, gives them back as they were
// written, refuses a wrong revision, and delivers what is appended.
func TestSystems(t *testing.T) {
	for _, s := range onPath(systems(testFirn)...) {
		for _, nodes := range []int{1, 3} {
			if nodes > 1 && !s.replicated {
				continue
			}
			t.Run(fmt.Sprint(s.name, "-", nodes), func(t *testing.T) { testSystem(t, s, nodes) })
		}
	}
}

// testFirn is the program that TestMain builds.
var testFirn string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "firn-peers-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	testFirn = filepath.Join(dir, "firn")
	if out, err := exec.Command("go", "build", "-C", "../..", "-o", testFirn, "./cmd/firn").CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%v: %s", err, out))
	}
	m.Run()
}

// with starts a system on a store, in a directory that keeps only a large one.
func with(ctx context.Context, dir string, s *system, kind storeKind, nodes int, do func(*server) error) error {
	r := &bench.Runner{Dir: dir, Firn: testFirn}
	return r.Scope(ctx, s.name, func(ctx context.Context, r *bench.Runner) error {
		store, err := s.startOn(ctx, place{Runner: r, options: options{events: 300, kept: dir}, nodes: nodes, clients: 2}, kind)
		if err != nil {
			return err
		}
		return do(store)
	})
}

// onPath returns the systems with a client in Go whose servers are on the PATH. Firn always is.
func onPath(all ...*system) []*system {
	return slices.DeleteFunc(all, func(s *system) bool {
		_, err := exec.LookPath(s.version[0])
		return err != nil || s.name == "umadb" || strings.HasPrefix(s.name, "messagedb") // which needs its npm package
	})
}

// A large store has each stream in full, is filled once, and refuses a stale revision as a conflict.
func TestLargeStore(t *testing.T) {
	for _, s := range onPath(firnSystem(testFirn), redisSystem(true)) {
		t.Run(s.name, func(t *testing.T) {
			dir := t.TempDir()
			for _, want := range []error{nil, firn.ErrConflict} {
				err := with(t.Context(), dir, s, largeStore, 1, func(store *server) error {
					_, err := store.Append(t.Context(), firn.To(streamName(2), firn.At(99), draft(0)))
					return err
				})
				if !errors.Is(err, want) {
					t.Fatalf("got %v, want %v", err, want)
				}
			}
		})
	}
}

func testSystem(t *testing.T, s *system, nodes int) {
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	dir := t.TempDir()
	err := with(ctx, dir, s, emptyStore, nodes, func(store *server) error {
		written, err := write(ctx, store)
		if err != nil || !s.reads {
			return err
		}
		if err := store.verify(ctx); err != nil {
			return err
		}
		for _, stream := range []string{"test-1", "test-2"} {
			err := bench.Eventually(ctx, func(context.Context) error { return load(ctx, store, stream, written[stream]) })
			if err != nil {
				return err
			}
		}
		if _, err := store.Append(ctx, firn.To("test-1", firn.None, draft(0))); err == nil {
			return fmt.Errorf("an append to no stream was taken by one of %d events", len(written["test-1"]))
		}
		if !s.follows {
			return nil
		}
		return deliver(ctx, store)
	})
	if err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (error: %v)", left, err)
	}
}

func draft(n int) firn.Draft {
	return firn.Draft{ID: firn.NewID(), Type: "Tested", Data: fmt.Appendf(nil, `{"n":%d}`, n)}
}

// write appends half of the events singly to one stream, half in two batches to
// another.
func write(ctx context.Context, store firn.Store) (map[string][]firn.Draft, error) {
	written := map[string][]firn.Draft{}
	for _, part := range []struct {
		stream string
		batch  int
	}{{"test-1", 1}, {"test-2", testEvents / 4}} {
		expect := firn.None
		for done := 0; done < testEvents/2; done += part.batch {
			var drafts []firn.Draft
			for i := range part.batch {
				drafts = append(drafts, draft(done+i))
			}
			if _, err := store.Append(ctx, firn.To(part.stream, expect, drafts...)); err != nil {
				return nil, err
			}
			written[part.stream] = append(written[part.stream], drafts...)
			expect = firn.At(firn.Revision(done + part.batch - 1))
		}
	}
	return written, nil
}

func load(ctx context.Context, store firn.Store, stream string, want []firn.Draft) error {
	n := 0
	for e, err := range store.Read(ctx, firn.Query{Stream: stream}) {
		if err != nil {
			return err
		}
		if n >= len(want) || e.Time.IsZero() || e.ID != want[n].ID || string(e.Data) != string(want[n].Data) || e.Type != want[n].Type || e.Revision != firn.Revision(n) {
			return fmt.Errorf("event %d of %q came as revision %d, id %s, type %q, data %s", n, stream, e.Revision, e.ID, e.Type, e.Data)
		}
		n++
	}
	if n != len(want) {
		return fmt.Errorf("%q came with %d events; %d were written", stream, n, len(want))
	}
	return nil
}

// deliver follows from the end, appends once it is told to have caught up, and expects that
// event alone, with the time at which it occurred.
func deliver(ctx context.Context, store firn.Store) error {
	d := draft(1)
	d.Occurred = time.UnixMicro(1_700_000_000_000_001).UTC()
	appended := make(chan error, 1)
	for m, err := range store.Subscribe(ctx, firn.Query{All: true, From: firn.EndPoint()}) {
		switch {
		case err != nil:
			return err
		case m.Mark == nil && m.Event.ID == d.ID && m.Event.Stream == "test-3" && m.Event.Occurred.Equal(d.Occurred):
			return <-appended
		case m.Mark == nil:
			return fmt.Errorf("event %s of %q came, occurred %s; not what was appended", m.Event.ID, m.Event.Stream, m.Event.Occurred)
		case m.Mark.Kind == firn.CaughtUp:
			go func() {
				_, err := store.Append(ctx, firn.To("test-3", firn.Any, d))
				appended <- err
			}()
		}
	}
	return fmt.Errorf("the subscription ended: %w", ctx.Err())
}
