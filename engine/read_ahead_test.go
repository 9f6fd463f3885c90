//go:build integration

package engine_test

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
)

// TestReadAhead: who reads on beyond a layer finds the one after next read already,
// in either direction, and gets every event once. So does a reader of a large category.
func TestReadAhead(t *testing.T) {
	const layerEvents, layers = 512, 6
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: layerEvents}})
	for i := range layers * layerEvents / 64 {
		drafts := make([]firn.Draft, 64)
		for j := range drafts {
			drafts[j] = firn.Draft{Type: "Noted", Data: []byte("{}")}
		}
		if _, err := s.Append(t.Context(), firn.To(fmt.Sprintf("s-%d", i%7), firn.Any, drafts...)); err != nil {
			t.Fatal(err)
		}
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // without an idle core nothing is read ahead
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		category  string
		backwards bool
		ahead     uint32 // the layer that is read ahead once the second one is begun
	}{{"", false, 2}, {"", true, layers - 3}, {"s", false, 2}, {"s", true, layers - 3}} {
		s.Crash(0) // with what was in memory
		e := s.Engine()
		read := 0
		for event, err := range e.Read(t.Context(), firn.Query{Category: c.category, Backwards: c.backwards}, time.Now()) {
			if err != nil {
				t.Fatal(err)
			}
			read++
			want := firn.Position(read)
			if c.backwards {
				want = layers*layerEvents + 1 - want
			}
			if event.Position != want {
				t.Fatalf("%+v: position %d came where %d is next", c, event.Position, want)
			}
			for end := time.Now().Add(time.Minute); read == layerEvents+1 && !e.Cached(c.ahead); time.Sleep(time.Millisecond) {
				if time.Now().After(end) {
					t.Fatalf("%+v: layer %d is not read ahead", c, c.ahead)
				}
			}
		}
		if read != layers*layerEvents {
			t.Errorf("%+v: %d events of %d", c, read, layers*layerEvents)
		}
	}
}

// twoCategories returns a store with four sealed layers, none of them in memory. Every
// fourth event is in the category "rare", the others are in "most".
func twoCategories(t *testing.T) (e *engine.Engine, count func(category string) int) {
	const layerEvents = 512
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: layerEvents}})
	drafts := slices.Repeat([]firn.Draft{{Type: "Noted", Data: []byte("{}")}}, 32)
	for i := range 4 * layerEvents / len(drafts) {
		stream := []string{"rare-1", "most-1", "most-2", "most-3"}[i%4]
		if _, err := s.Append(t.Context(), firn.To(stream, firn.Any, drafts...)); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	s.Crash(0)
	return s.Engine(), func(category string) (events int) {
		for event, err := range s.Engine().Read(t.Context(), firn.Query{Category: category}, time.Now()) {
			if err != nil || firn.Category(event.Stream) != category {
				t.Fatalf("category %s: an event of stream %q, %v", category, event.Stream, err)
			}
			events++
		}
		return events
	}
}

func TestOnlyALargeCategoryReadsWholeLayers(t *testing.T) {
	e, count := twoCategories(t)
	if n := count("rare"); n != 512 || e.Cached(1) || e.Cached(2) || e.Cached(3) {
		t.Errorf("the small category has %d of 512 events, or left a whole layer in the cache", n)
	}
	if n := count("most"); n != 1536 || !e.Cached(3) {
		t.Errorf("the large category has %d of 1536 events, or left no whole layer in the cache", n)
	}
}

func TestLargeCategoryIsReadDespiteDamageInAnother(t *testing.T) {
	e, count := twoCategories(t)
	key := keys.AppendEventKey(nil, 2, "rare-2", 0)
	if err := e.DB().Set(key, []byte("no record")); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = e.DB().Delete(key) }() // the store is verified at the end
	if n := count("most"); n != 1536 || e.Cached(2) {
		t.Errorf("read %d of 1536 events; the damaged layer is in the cache: %t", n, e.Cached(2))
	}
}
