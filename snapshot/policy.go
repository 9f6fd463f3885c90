package snapshot

import (
	"context"

	"github.com/firndb/firn"
)

// Policy decides when a stream gets its next snapshot. The zero Policy is the
// default.
//
// The cost of a load is the newest snapshot that fits and the events after it,
// so the distance between snapshots matters, for the present and for the past.
// By default there is a snapshot every 100 events, and a store keeps 1,024 of
// them for a stream. So in a stream of up to 100,000 events, every revision is
// at most 99 events after a snapshot, and loads about as fast as a stream of
// 100 events. In longer streams the store thins out old snapshots evenly, and
// keeps the newest part as dense as before.
//
// There are two exceptions. If the state is large compared with the events, the
// next snapshot waits until these have at least a quarter of its size. So
// snapshots take at most four times the space of the events, and reading the
// events adds at most a quarter to reading the state. Large events make a
// snapshot due sooner.
type Policy struct {
	Every int // number of events between snapshots; 0: EveryDefault
}

// EveryDefault is the default number of events between two snapshots, unless
// the state is large.
const EveryDefault = 100

// tailBytesMax is the size of events that makes a snapshot due, however few
// they are, unless the state is larger.
const tailBytesMax = 256 << 10

// Due reports whether a snapshot should be saved. events and eventBytes are the
// number and the size of the events since the last one, and stateBytes is the
// size of the state.
func (p Policy) Due(events, eventBytes, stateBytes int) bool {
	every := p.Every
	if every <= 0 {
		every = EveryDefault
	}
	return events >= every && 4*eventBytes >= stateBytes || eventBytes >= tailBytesMax && eventBytes >= stateBytes
}

// Keep is like [Compute] for what a store has loaded, and calls save for each
// snapshot that becomes due on the way. So the past also gets snapshots if many
// events arrive at once. An error of save ends it.
func (p Policy) Keep(ctx context.Context, f Fold, version firn.FoldVersion, loaded firn.Loaded, save func(firn.Snapshot) error) (Computed, error) {
	since, bytes, size, rounded := 0, 0, 0, false
	if loaded.Snapshot != nil {
		size, rounded = len(loaded.Snapshot.State), loaded.Snapshot.LostDigits
	}
	return compute(ctx, f, loaded.Snapshot, loaded.Events, func(e *firn.Event, s State) error {
		since, bytes = since+1, bytes+len(e.Data)
		if !p.Due(since, bytes, size) {
			return nil
		}
		state, err := s.JSON()
		if err != nil {
			return err
		}
		if size = len(state); !p.Due(since, bytes, size) {
			return nil // the state has grown since it was last measured
		}
		since, bytes = 0, 0
		return save(firn.Snapshot{
			Stream: e.Stream, Fold: f.Name(), Version: version, Revision: e.Revision, State: state,
			Partial: loaded.Partial, LostDigits: rounded || Rounded(s), ReadAt: loaded.Position,
		})
	})
}
