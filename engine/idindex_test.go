//go:build integration

package engine_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// appendTraced appends the events at the positions from first to last.
func appendTraced(t *testing.T, s *enginetest.Store, first, last int) {
	t.Helper()
	for p := first; p <= last; p++ {
		d := firn.Draft{ID: firn.NewID(), Type: "T", CorrelationID: fmt.Sprint("only-", p), CausationID: fmt.Sprint("rest-", p%7)}
		if _, err := s.Append(t.Context(), firn.To("order-1", firn.Any, d)); err != nil {
			t.Fatal(err)
		}
	}
}

func updateIndexes(t *testing.T, e *engine.Engine) {
	t.Helper()
	if err := e.UpdateIndexes(t.Context(), func(int) error { return nil }); err != nil {
		t.Fatal(err)
	}
}

func positionsFound(t *testing.T, s *enginetest.Store, q firn.Query) (all []firn.Position) {
	t.Helper()
	for event, err := range s.Read(t.Context(), q) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, event.Position)
	}
	return all
}

func TestSearchDoesNotGrowWithTheStore(t *testing.T) {
	t.Parallel()
	reads := func(layers int) float64 {
		s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1}})
		appendTraced(t, s, 1, layers)
		updateIndexes(t, s.Engine())
		s.Restart()
		db := s.Engine().DB()
		if err := db.Compact(t.Context(), []byte{0}, []byte{0xff}); err != nil { // each level costs reads
			t.Fatal(err)
		}
		for db.Metrics().ReadsTableStats {
			time.Sleep(time.Millisecond)
		}
		least := int64(1 << 62) // of some searches, because Pebble also reads in the background
		for range 20 {
			before := s.Engine().DB().Metrics().BlockCache
			if got := positionsFound(t, s, firn.Query{Correlation: "only-33"}); !slices.Equal(got, []firn.Position{33}) {
				t.Fatalf("found %v, want position 33", got)
			}
			after := s.Engine().DB().Metrics().BlockCache
			least = min(least, after.Hits+after.Misses-before.Hits-before.Misses)
		}
		files, _ := s.FS().List(enginetest.Dir + "/ids")
		t.Logf("%d layers: %d blocks and %d buckets are read", layers, least, len(files))
		return float64(least) + float64(len(files))
	}
	if small, large := reads(76), reads(760); large > small+3 { // the index has three more files
		t.Errorf("a search takes %v reads in 76 layers and %v in 760", small, large)
	}
}

func TestSearchFindsTheSameWithAnIndex(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 3}})
	const head = 47
	appendTraced(t, s, 1, head)
	updateIndexes(t, s.Engine())
	for from := firn.Position(1); from <= head; from++ {
		var forwards, backwards []firn.Position
		for p := firn.Position(4); p <= head; p += 7 {
			if p >= from {
				forwards = append(forwards, p)
			}
			if p <= from {
				backwards = slices.Insert(backwards, 0, p)
			}
		}
		for back, want := range map[bool][]firn.Position{false: forwards, true: backwards} {
			if got := positionsFound(t, s, firn.Query{Causation: "rest-4", From: firn.PositionPoint(from), Backwards: back}); !slices.Equal(got, want) {
				t.Errorf("from %d, backwards %v: found %v, want %v", from, back, got, want)
			}
		}
	}
}

func TestPurgeReplacesTheIndex(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 10}})
	appendTraced(t, s, 1, 40)
	updateIndexes(t, s.Engine())
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("order-1"), Expect: firn.Any, Life: firn.Delete{}})
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	if _, err := s.Engine().Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if err := s.Engine().Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	if files, _ := s.FS().List(enginetest.Dir + "/ids"); !slices.Equal(files, []string{"00000000-00000003-42.index"}) {
		t.Errorf("the index has the files %v, want only one of the scavenge at 42", files)
	}
}
