//go:build integration

package writer

import (
	"testing"
	"time"

	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// scatteredBuild returns a build that has changed each of many rows in two steps.
func scatteredBuild() (*Writer, *build) {
	layout := &schema.Layout{Plan: &definition.Plan{Definition: &definition.Definition{}}}
	b := &build{Layout: layout, Progress: schema.Progress{Rows: 20_000, Position: 40_000, Began: 1_000_000}}
	b.chargeReturns(make([]rowWork, b.Rows))
	return &Writer{sorting: DefaultSorting, disk: &schema.DiskGuard{}, room: 1 << 30, builds: []*build{b}}, b
}

func TestWhenABuildSortsByDefault(t *testing.T) {
	for name, change := range map[string]func(*Writer, *build){
		"few rows":        func(_ *Writer, b *build) { b.Rows = 1000 },
		"a cheap order":   func(_ *Writer, b *build) { b.excessBytes = 1 << 20 },
		"near its end":    func(_ *Writer, b *build) { b.Position = 990_000 },
		"serving queries": func(_ *Writer, b *build) { b.Serving = true },
		"little room":     func(w *Writer, _ *build) { w.room = 200 << 20 },
	} {
		w, b := scatteredBuild()
		if !w.wantsPass(b) {
			t.Fatal("a scattered build does not sort")
		}
		change(w, b)
		if w.wantsPass(b) {
			t.Errorf("%s: the build sorts", name)
		}
	}
}

func TestABuildThatWaitsForAPassGetsSlices(t *testing.T) {
	w, b := scatteredBuild()
	for range passesMax {
		w.builds = append(w.builds, &build{Layout: b.Layout, pass: &sortedPass{}})
	}
	for ago, want := range map[time.Duration]bool{-time.Hour: true, waitingSliceEvery: false} {
		b.slicedAt = time.Now().Add(-ago)
		if got := w.waitsForPass(b); got != want {
			t.Errorf("%v after its last slice, it waits: %v", ago, got)
		}
	}
}
