//go:build integration

package typecheck

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/upcaster"
)

type fixture struct {
	*Checker
	t        testing.TB
	db       *enginetest.Store
	searches atomic.Int32 // from the start
}

// newFixture returns the checker of a store in which an order was paid.
func newFixture(t testing.TB) *fixture {
	f := &fixture{t: t, db: enginetest.Open(t, enginetest.Options{})}
	f.Checker = New(Options{
		Engine: f.db.Engine(), Now: time.Now, CatchUp: func(context.Context) error { return nil },
		Declared: func(func(string) bool) namecheck.Declared {
			f.searches.Add(1)
			none, _ := upcaster.NewRegistry()
			return namecheck.Declared{Upcasters: none}
		},
	})
	f.store("order-1", "OrderPaid")
	return f
}

func (f *fixture) store(stream, typ string) {
	if _, err := f.db.Append(f.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: typ})); err != nil {
		f.t.Fatal(err)
	}
}

func unlessHas(stream, typ string) []command.Write {
	return []command.Write{{Condition: firn.UnlessHas(stream, typ).Condition}}
}

func (f *fixture) check(stream, typ string) error {
	return f.Check(f.t.Context(), nil, engine.ScheduleCaller{}, unlessHas(stream, typ))
}

func TestCallersShareOneSearch(t *testing.T) {
	f := newFixture(t)
	var callers sync.WaitGroup
	for range 50 {
		callers.Go(func() {
			if err := f.check("order-2", "OrderPayed"); !errors.Is(err, firn.ErrInvalid) {
				t.Error(err)
			}
		})
	}
	if callers.Wait(); f.searches.Load() != 1 {
		t.Errorf("%d searches", f.searches.Load())
	}
}

func TestNewEventsStartNoSearchAgain(t *testing.T) {
	f := newFixture(t)
	for i := range 5 {
		f.store("order-1", fmt.Sprint("Step", i))
		if err := errors.Join(f.check("order-2", "Closed"), f.check("other-1", "OrderPayed")); err != nil {
			t.Fatal(err)
		}
	}
	f.store("order-1", "OrderPaid")
	if !f.Passes(nil, unlessHas("order-2", "Closed")) || !f.Passes(nil, unlessHas("other-1", "OrderPayed")) || f.searches.Load() != 2 {
		t.Errorf("an append would wait, or %d searches are too many", f.searches.Load())
	}
}

func TestASimilarTypeIsNoticedWhenItReachesTheCategory(t *testing.T) {
	f := newFixture(t)
	for i, tags := range [][]string{nil, {"order:1"}} {
		stream := fmt.Sprintf("other%d-1", i)
		if err := f.check(stream, "OrderPayed"); err != nil {
			t.Fatal(err)
		}
		if _, err := f.db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "OrderPaid", Tags: tags})); err != nil {
			t.Fatal(err)
		}
		if err := f.check(stream, "OrderPayed"); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("with the tags %q: %v", tags, err)
		}
	}
}

func TestAnUnfinishedSearchLetsNoSlipPass(t *testing.T) {
	f := newFixture(t)
	f.catalog.updating <- struct{}{}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	err := f.Check(ctx, nil, engine.ScheduleCaller{}, unlessHas("order-2", "OrderPayed"))
	if !errors.Is(err, firn.ErrTimeout) || f.Passes(nil, unlessHas("order-2", "OrderPayed")) {
		t.Fatalf("the append or the next one passes unchecked: %v", err)
	}
	<-f.catalog.updating
	if err := f.check("order-2", "OrderPayed"); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("the retry has ended with %v", err)
	}
}

func TestADeclaredTypeNeedsNoSearch(t *testing.T) {
	f := newFixture(t)
	undeclared := f.Declared
	f.Declared = func(wanted func(string) bool) namecheck.Declared {
		d := undeclared(wanted)
		d.Schemas = namecheck.NewSchemas(d.Upcasters)
		d.Schemas.Add("order", "OrderPayed", 1, []byte("true"))
		return d
	}
	f.catalog.updating <- struct{}{}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	if err := f.Check(ctx, nil, engine.ScheduleCaller{}, unlessHas("order-2", "OrderPayed")); err != nil || ctx.Err() != nil {
		t.Fatalf("the append has waited for the catalog: %v", err)
	}
	if f.store("order-1", "Noted"); !f.Passes(nil, unlessHas("order-2", "OrderPayed")) {
		t.Error("a new type makes the next append wait")
	}
}

func TestALaggingNodeCatchesUpBeforeItRefuses(t *testing.T) {
	f := newFixture(t)
	f.CatchUp = func(context.Context) error {
		f.store("order-1", "OrderPayed")
		return nil
	}
	if err := f.check("order-2", "OrderPayed"); err != nil {
		t.Error(err)
	}
}

func TestEntriesAreLimited(t *testing.T) {
	f := newFixture(t)
	for key := range uint64(entriesMax + 10) {
		f.findOrAdd(key)
	}
	if len(f.entries) != entriesMax {
		t.Errorf("%d entries", len(f.entries))
	}
}

func BenchmarkPasses(b *testing.B) {
	f := newFixture(b)
	writes, err := command.EncodeWrites(b.Context(), []firn.Write{firn.To("order-2", firn.Any, firn.Draft{Type: "Noted"}), firn.UnlessHas("order-2", "Closed")})
	if err == nil {
		err = f.Check(b.Context(), nil, engine.ScheduleCaller{}, writes)
	}
	f.store("order-1", "OrderPaid")
	for b.Loop() {
		if err != nil || !f.Passes(nil, writes) {
			b.Fatal(err)
		}
	}
}

func TestTheCheckNeedsNoBucket(t *testing.T) {
	const layerEvents = 512 // more than a layer's summary has types
	bucket := new(enginetest.Bucket)
	f := newFixture(t)
	f.db = enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: layerEvents, Window: 1}, Bucket: bucket, ArchiveAll: true})
	f.db.Apply(&command.Version{To: command.VersionNow})
	f.store("order-1", "OrderPaid")
	drafts := make([]firn.Draft, 400)
	for i := range drafts {
		drafts[i].Type = fmt.Sprint("T", i)
	}
	for i := range 6 {
		if _, err := f.db.Append(t.Context(), firn.To("other-1", firn.Any, drafts...)); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			f.store("tile-1", "TileTiled")
		}
	}
	f.store("tile-2", "TileTilted")
	f.db.Restart()
	now := time.Now()
	f.Checker = New(Options{Engine: f.db.Engine(), Now: func() time.Time { return now }, CatchUp: f.CatchUp, Declared: f.Declared})
	if f.Engine.SearchedThrough() < layerEvents {
		t.Fatal("no layer is archived")
	}
	bucket.SetAway(true)
	if err := errors.Join(f.check("order-2", "Closed"), f.check("other-2", "OrderPayed"), f.check("tile-3", "TileTilted")); err != nil {
		t.Error(err)
	}
	if err := f.check("tile-3", "TileTilded"); !errors.Is(err, firn.ErrUnavailable) && !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("a misspelling of a recent type: %v", err)
	}
	if err := f.check("order-2", "OrderPayed"); err != nil {
		t.Errorf("a condition whose similar type only the bucket shows: %v", err)
	}
	bucket.SetAway(false)
	now = now.Add(time.Minute)
	if err := f.check("order-2", "OrderPayed"); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("a misspelling of an archived type: %v", err)
	}
	if err := f.check("tile-3", "TileTiled"); err != nil {
		t.Errorf("an archived type beside a similar one: %v", err)
	}

	// The events since an answer may have been archived too.
	if err := f.check("other-2", "OrderPayed"); err != nil {
		t.Error(err)
	}
	for range 6 {
		if _, err := f.db.Append(t.Context(), firn.To("other-1", firn.Any, drafts...)); err != nil {
			t.Fatal(err)
		}
	}
	bucket.SetAway(true)
	if err := f.check("other-2", "OrderPayed"); err != nil {
		t.Errorf("after further layers were archived: %v", err)
	}
}

func TestARetryWaitsForNoSearch(t *testing.T) {
	f := newFixture(t)
	stored := firn.To("order-2", firn.Any, firn.Draft{ID: firn.NewID(), Type: "Shipped"})
	writes, err := command.EncodeWrites(t.Context(), []firn.Write{stored, firn.UnlessHas("order-2", "Closed")})
	if err == nil {
		_, err = f.db.Append(t.Context(), stored)
	}
	f.catalog.updating <- struct{}{}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if err := errors.Join(err, f.Check(ctx, nil, engine.ScheduleCaller{}, writes)); err != nil {
		t.Error(err)
	}
}
