package store

import (
	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/lookup"
)

// The watchdog must tell an Apply that works from one that hangs, so Apply reads only through these
// two, which count in Steps. Nobody else may use them: others can go on reading from the caches
// while Apply hangs. See docs/internals/apply-loops.md.

// ApplyDB returns DB for Apply.
func (s *Local) ApplyDB() pebble.Reader { return s.applyDB }

// ApplyReader is [Local.LocalReader] for Apply.
func (s *Local) ApplyReader(state *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: s.applyOffline, State: state, Steps: &s.Steps}
}
