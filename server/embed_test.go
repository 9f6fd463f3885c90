//go:build integration

package server

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/storetest"
	"github.com/firndb/firn/internal/testing/testenv"
)

func embed(t *testing.T, dir string) *Embedded {
	t.Helper()
	e, err := Embed(dir, EmbedOptions{CacheBytes: 32 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	return e
}

func TestEmbeddedStore(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) firn.Store {
		t.Parallel() // each has a store of its own
		return embed(t, t.TempDir())
	})
}

// TestEmbeddedStoreRandom also closes the store and opens it again, at random.
func TestEmbeddedStoreRandom(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var e *Embedded
	storetest.Random(t,
		func(t *testing.T) firn.Store {
			e = embed(t, dir)
			return e
		},
		testenv.Rounds(300, 600),
		storetest.Restart(150, func(t *testing.T) firn.Store {
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
			e = embed(t, dir)
			return e
		}))
}

func TestEmbeddedStoreHoldsItsVersion(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, hold := range []uint64{command.VersionMin - 1, command.VersionNow + 1} {
		if _, err := Embed(dir, EmbedOptions{HoldVersion: hold}); !errors.Is(err, firn.ErrInvalid) {
			t.Fatalf("a hold at %d: %v, want %v", hold, err, firn.ErrInvalid)
		}
	}
	for _, step := range []struct{ hold, version uint64 }{
		{command.VersionMin, command.VersionMin}, {command.VersionNow, command.VersionNow}, {command.VersionMin, command.VersionNow},
	} {
		e, err := Embed(dir, EmbedOptions{CacheBytes: 32 << 20, HoldVersion: step.hold})
		if err != nil {
			t.Fatal(err)
		}
		testenv.Await(t, fmt.Sprintf("version %d under a hold at %d", step.version, step.hold), func() bool {
			s, err := host{e.node}.Status()
			return err == nil && s.Version == step.version && s.Nodes[0].HoldVersion == step.hold
		})
		if err := e.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestHandleLeavesOutErased(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	db := embed(t, t.TempDir())
	_, created := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Lease: time.Minute})
	writes := make([]firn.Write, 1000)
	for i := range writes {
		writes[i] = firn.To(fmt.Sprint("s-", i), firn.None, firn.Draft{Type: "T"})
	}
	_, appended := db.Append(ctx, writes...)
	if err := errors.Join(created, appended); err != nil {
		t.Fatal(err)
	}
	handled, erased := 0, ""
	err := client.Handle(ctx, db, "g", client.HandleOptions{}, func(ctx context.Context, d firn.Delivery) error {
		if d.Event.Stream == erased {
			t.Errorf("%s is handled after its deletion", erased)
		}
		if handled++; handled == len(writes)-1 {
			stop()
		}
		if erased != "" || handled%50 != 0 {
			return nil
		}
		if info, err := db.GroupInfo(ctx, "g"); err != nil || info.InFlight <= 2 {
			return err
		}
		erased = fmt.Sprint("s-", handled) // the next in the buffer
		_, err := db.Change(ctx, erased, firn.Any, firn.Tombstone{})
		time.Sleep(50 * time.Millisecond) // for so long a delivery is trusted
		return err
	})
	if err != nil || erased == "" {
		t.Errorf("nothing was prefetched (%v)", err)
	}
}
