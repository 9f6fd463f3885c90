package lookup

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fixedtext"
)

// State is the store as readers see it. It contains all of a batch or nothing of
// it.
type State struct {
	Progress keys.Progress
	Identity keys.Identity
	Version  uint64
	Settings keys.Settings
	Sealed   []keys.Layer
	Tail     *layers.View          // the open layer, which begins after the last sealed one
	Unsaved  func() []*layers.View // the sealed layers that Pebble lacks at the time of the call; nil: none

	Definitions *Definitions
	Groups      groups.List
	Scavenges   []keys.Scavenge
	Archive     archive.State
	Bucket      keys.BucketRecord
	Loosenings  uint64 // see [command.MatchEpoch]

	// Erased has the events whose records may be outdated somewhere in this process: all that had
	// an x key since the store was opened. None is taken out, because a slow reader may hold a
	// layer for any time.
	Erased   PositionSet
	ErasedAt firn.Position // of the last step that has added to it since the store was opened

	// All states of an open store share these. Each may be nil.
	Lives *Lives
	Facts *Facts

	// LoosenedAt is the position of the last change of limits that may have brought events back, or else
	// the head when the store was opened. From there on, a hidden event is also hidden as of every later bound.
	LoosenedAt firn.Position

	StateHits, StateMisses uint64 // of the applier's cache of stream states
}

func (s *State) beforeStore(moment time.Time) error {
	if s.Progress.Head == 0 {
		return firn.Errorf(firn.ErrBeforeStore, "the store has no events yet, so it cannot be read as of %s", moment.Format(time.RFC3339Nano))
	}
	first := s.Progress.Time
	if len(s.Sealed) > 0 {
		first = s.Sealed[0].FirstTime
	} else if len(s.Tail.Records) > 0 {
		first = s.Tail.Records[0].Time
	}
	return firn.Errorf(firn.ErrBeforeStore, fixedtext.StoreBegins+" at %s; %s is before it", record.Time(first).Format(time.RFC3339Nano), moment.Format(time.RFC3339Nano))
}

func (s *State) TimeOfHead() time.Time {
	if s.Progress.Head == 0 {
		return time.Time{}
	}
	return record.Time(s.Progress.Time)
}

// firstOf returns the first position of a layer. ok is false if the layer is
// newer than s.
func (s *State) firstOf(layer uint32) (first firn.Position, ok bool) {
	if layer == s.Tail.Layer {
		return s.Tail.First, true
	}
	i, found := slices.BinarySearchFunc(s.Sealed, layer, func(s keys.Layer, layer uint32) int {
		return int(int64(s.Number) - int64(layer))
	})
	if !found {
		return 0, false
	}
	return s.Sealed[i].First, true
}

// MayHide reports whether anything in the store may be hidden.
func (s *State) MayHide() bool { return s.Progress.Totals.Changes > 0 || s.Progress.Totals.Shared > 0 }

// ScavengedAt returns the position of the newest scavenge, or 0.
func (s *State) ScavengedAt() firn.Position {
	if len(s.Scavenges) == 0 {
		return 0
	}
	return s.Scavenges[len(s.Scavenges)-1].Position
}

// ScavengesThrough returns the scavenges of the list up to a position.
func (s *State) ScavengesThrough(p firn.Position) []keys.Scavenge {
	all := s.Scavenges
	for len(all) > 0 && all[len(all)-1].Position > p {
		all = all[:len(all)-1]
	}
	return all
}

// LayerAt returns the number of the layer that has a position.
func (s *State) LayerAt(p firn.Position) uint32 {
	if sealed, ok := layers.Find(s.Sealed, max(p, 1)); ok {
		return sealed.Number
	}
	return s.Progress.Layer
}
