//go:build integration

package tagindex_test

import (
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// Scattered events are read by several goroutines, whose batches large ones cut short.
// Dense ones make the reader load their layer.
func TestScatteredAndDense(t *testing.T) {
	t.Parallel()
	s := open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1}})
	w, want := firn.To("s-1", firn.Any), map[string][]firn.Position{}
	for p := firn.Position(1); p <= 2000; p++ {
		tag, size := "dense", 0
		switch {
		case p%20 == 0:
			tag = "small"
		case p%20 == 1 && p < 1000:
			tag = "mixed"
		case p%20 == 1:
			tag, size = "mixed", 4<<10
		}
		w.Drafts = append(w.Drafts, firn.Draft{Type: "A", Tags: []string{tag}, Data: make([]byte, size)})
		want[tag] = append(want[tag], p)
	}
	s.ok(s.Append(t.Context(), w))
	s.Restart()
	for _, tag := range []string{"small", "mixed", "dense"} {
		for _, backwards := range []bool{false, true} {
			if got := s.positions(firn.Query{Match: firn.Match{{Tags: []string{tag}}}, Backwards: backwards}); !slices.Equal(got, want[tag]) {
				t.Errorf("%s, backwards %t: %v", tag, backwards, got)
			}
			slices.Reverse(want[tag])
		}
	}
}
