//go:build integration

package engine_test

import (
	"path"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/storetest"
	"github.com/firndb/firn/internal/testing/testenv"
)

func openArchived(t *testing.T, settings engine.Settings) *enginetest.Store {
	return newest(enginetest.Open(t, enginetest.Options{Settings: settings, Subscription: often, Bucket: new(enginetest.Bucket), ArchiveAll: true}))
}

func TestArchivedStore(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) firn.Store {
		settings := engine.Settings{LayerEvents: 4, Window: 1}
		if slices.Contains([]string{"atomic", "repetition", "conditions"}, path.Base(t.Name())) {
			settings.Window = 16 // they repeat appends that expect nothing
		}
		return openArchived(t, settings)
	})
}

func TestArchivedRandom(t *testing.T) {
	t.Parallel()
	const window = 10
	var s *enginetest.Store
	storetest.Random(t, func(t *testing.T) firn.Store {
		s = openArchived(t, engine.Settings{LayerEvents: 8, Window: window})
		return s
	}, testenv.Rounds(300, 1000), storetest.Window(window), storetest.Restart(40, func(*testing.T) firn.Store {
		s.Crash(50)
		return s
	}))
	if a := s.Engine().Archive(); a.Dropped < 5 || a.Requests == 0 {
		t.Errorf("the archive was hardly used: %+v", a)
	}
}
