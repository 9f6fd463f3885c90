//go:build integration

package engine_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

func TestLayersOfLongLivedStreamsAreLarger(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ version, streams, layers uint64 }{
		{command.Version3, 1024, 2},
		{command.Version3, 1023, 3}, // too few streams
		{command.Version3, 1025, 3}, // too few events of each
		{command.Version3 - 1, 1024, 3},
	} {
		s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 2048}})
		s.Apply(&command.Version{To: c.version})
		for i := range uint64(6) {
			var item command.Append
			for j := range uint64(1024) {
				draft := record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "T"})
				item.Writes = append(item.Writes, command.Write{Stream: fmt.Append(nil, "s-", (i*1024+j)%c.streams), Expect: firn.Any, Records: [][]byte{draft}})
			}
			s.Apply(&item)
			if i == 3 { // the decision must follow from what is stored
				s.Restart()
			}
		}
		if stats, err := s.Engine().Stats(); err != nil || stats.Layers != c.layers || stats.OpenEvents != 0 {
			t.Errorf("%+v: %d layers and %d more events, %v", c, stats.Layers, stats.OpenEvents, err)
		}
	}
}
