package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

// Nodes of different releases compare their chains, so this value never changes.
func TestChainIsThatOfTheFirstRelease(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1100}, Now: func() time.Time { return time.Unix(1, 0) }})
	for i := range 300 {
		w := command.Write{Stream: fmt.Append(nil, "s-", i%37), Expect: firn.Any}
		for j := range 1 + i%9 {
			w.Records = append(w.Records, record.AppendDraft(nil, &firn.Draft{ID: firn.ID{1, byte(i), byte(j)}, Type: "T", CorrelationID: "c", Data: make([]byte, i)}))
		}
		s.Apply(&command.Append{Writes: []command.Write{w}},
			&command.Change{ID: firn.ID{2, byte(i)}, Stream: w.Stream, Expect: firn.Any, Life: firn.Limits{MaxCount: 5}})
	}
	const want uint64 = 0xc1ab109c17f31022
	if _, chain := s.Engine().Chain(); chain != want {
		t.Errorf("the chain is %#x, want %#x", chain, want)
	}
}
