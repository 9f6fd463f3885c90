//go:build integration

package engine_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// Layers of which nothing is left are removed before others are rewritten, which
// takes space. Those that give back most come next.
func TestSweepBeginsWithWhatIsEmpty(t *testing.T) {
	s := &stepper{t: t, e: openOn(t, vfs.NewMem(), engine.Settings{LayerEvents: 10})}
	defer s.e.Close()
	for layer := range 6 {
		for i := range 10 {
			stream := "live"
			if layer%2 == 1 || i <= layer {
				stream = fmt.Sprint("junk-", layer)
			}
			s.apply(1, command.AppendItem(nil, appendOf(stream, "T")))
		}
	}
	for layer := range 6 {
		s.apply(1, command.AppendItem(nil, &command.Change{ID: firn.NewID(), Stream: fmt.Appendf(nil, "junk-%d", layer), Expect: firn.Any, Life: firn.Delete{}}))
	}
	s.apply(1, command.AppendItem(nil, &command.Scavenge{ID: firn.NewID()}))
	var events []uint64
	if _, err := s.e.Sweep(t.Context(), func(_ context.Context, done engine.Swept, _ uint64) error {
		events = append(events, done.Events)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if want := []uint64{10, 20, 30, 35, 38, 39}; !slices.Equal(slices.Compact(events), want) {
		t.Errorf("after each layer, %v events were removed, want %v", events, want)
	}
}

func TestSweepLeavesSmallGainsToPurge(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 100}})
	e, texts := s.Engine(), make([]string, 200)
	for i := range texts {
		stream := "live"
		if i == 50 || i >= 150 {
			stream = "junk"
		}
		texts[i] = rand.Text()
		if _, err := s.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: []byte(rand.Text() + texts[i] + rand.Text())})); err != nil {
			t.Fatal(err)
		}
	}
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("junk"), Expect: firn.Any, Life: firn.Delete{}})
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	if _, _, err := e.Flush(); err != nil {
		t.Fatal(err)
	}
	var left []uint64
	note := func(context.Context, engine.Swept, uint64) error {
		stats, err := e.Stats()
		left = slices.Compact(append(left, stats.LayersToSweep))
		return err
	}
	done, err := e.Sweep(t.Context(), note)
	if err != nil || done.Events != 51 || note(t.Context(), done, 0) != nil || !slices.Equal(left, []uint64{3, 2, 1, 0}) {
		t.Fatalf("removed %+v (%v), with %v layers left", done, err, left)
	}
	s.Restart() // waits until replaced files are removed
	if small, large := held(t, s.FS(), texts[50]), held(t, s.FS(), texts[170]); !small || large {
		t.Errorf("a layer that loses 1 %% was left: %v; one that loses 50 %%: %v", small, large)
	}
	if err := s.Engine().Purge(t.Context()); err != nil || held(t, s.FS(), texts[50]) {
		t.Errorf("a purge has left the event (%v)", err)
	}
}

func TestEstimateIsNearTheCount(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 128}})
	for range 70 * 64 { // in the rhythm of the samples
		if _, err := s.Append(t.Context(), firn.To("junk", firn.Any, firn.Draft{Type: "T"}), firn.To("live", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("junk"), Expect: firn.Any, Life: firn.Delete{}})
	about, err := s.Engine().EstimateSweepable(t.Context(), time.Now().UnixMicro(), nil, func(context.Context, engine.Swept, uint64) error { return nil })
	if err != nil || about.Events < 70*58 || about.Events > 70*70 {
		t.Errorf("estimated %+v (%v), want about %d events", about, err, 70*64)
	}
}
