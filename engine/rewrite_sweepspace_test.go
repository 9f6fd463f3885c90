//go:build integration

package engine_test

import (
	"context"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

// Sweeping a store of which half the streams are deleted leaves little more than
// half of it, at once: not when Pebble comes to compact it. What is left of an
// event is about 22 bytes, and 18 more of those whose repetition is recognised.
func TestSweepGivesBack(t *testing.T) {
	t.Parallel()
	const streams, each, layerEvents = 200, 100, 2500
	rng := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for _, c := range []struct {
		size   int
		window uint64
		want   float64 // percent
	}{
		{256, 1000, 44},
		{256, 0, 41},
		{1024, 0, 45},
	} {
		size := c.size
		fs := vfs.NewMem()
		e := openOn(t, fs, engine.Settings{LayerEvents: layerEvents, Window: c.window})
		index := uint64(0)
		apply := func(item command.Item) {
			index++
			log := []engine.Entry{{Index: index, Term: 1, Data: command.AppendEntry(nil, int64(1_000_000+index), command.AppendItem(nil, item))}}
			if results, err := e.Apply(log); err != nil || len(results) != 1 {
				t.Fatal(results, err)
			}
		}
		name := func(s int) []byte { return fmt.Appendf(nil, "order-%d", s) }
		for s := range streams {
			w := command.Write{Stream: name(s), Expect: firn.None}
			for range each {
				noise := make([]byte, size/4)
				for i := range noise {
					noise[i] = byte(rng.Uint32())
				}
				data := fmt.Appendf(nil, `{"note":"%0*d","customer":"%s"}`, size/2-25, 7, hex.EncodeToString(noise))
				d := firn.Draft{ID: randomID(rng), Type: "OrderPlaced", ContentType: firn.JSON, Data: data}
				w.Records = append(w.Records, record.AppendDraft(nil, &d))
			}
			apply(&command.Append{Writes: []command.Write{w}})
		}
		for s := 0; s < streams; s += 2 {
			apply(&command.Change{ID: randomID(rng), Stream: name(s), Expect: firn.Any, Life: firn.Delete{}})
		}
		disk := func() uint64 {
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
			e = openOn(t, fs, engine.Settings{})
			stats, err := e.Stats()
			if err != nil {
				t.Fatal(err)
			}
			return stats.DiskBytes
		}
		before := disk()
		apply(&command.Scavenge{ID: randomID(rng)})
		if _, err := e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
			t.Fatal(err)
		}
		after := disk()
		e.Close()
		back := 100 * (1 - float64(after)/float64(before))
		t.Logf("events of %d bytes, %d each on disk, window %d: %.1f %% are given back", size, before/(streams*each), c.window, back)
		if back < c.want {
			t.Errorf("only %.1f %% of %d bytes are given back, where half is deleted", back, before)
		}
	}
}
