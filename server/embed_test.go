//go:build integration

package server

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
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

func TestHandleLeavesOutErased(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	db := embed(t, t.TempDir())
	_, created := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Lease: time.Minute})
	event := firn.Draft{Type: "T"}
	_, appended := db.Append(ctx, firn.To("first", firn.Any, event), firn.To("person", firn.Any, event), firn.To("last", firn.Any, event))
	if err := errors.Join(created, appended); err != nil {
		t.Fatal(err)
	}
	var handled []string
	err := client.Handle(ctx, db, "g", client.HandleOptions{Batch: 8}, func(ctx context.Context, d firn.Delivery) (err error) {
		handled = append(handled, d.Event.Stream)
		if d.Event.Stream == "last" {
			stop()
		}
		if d.Event.Stream != "first" {
			return nil
		}
		for info := (firn.GroupInfo{}); info.InFlight < 3 && err == nil; time.Sleep(time.Millisecond) {
			info, err = db.GroupInfo(ctx, "g")
		}
		_, err = db.Change(ctx, "person", firn.Any, firn.Tombstone{})
		time.Sleep(50 * time.Millisecond) // for so long a delivery is trusted
		return err
	})
	if !slices.Equal(handled, []string{"first", "last"}) {
		t.Errorf("handled are %q (%v)", handled, err)
	}
}
