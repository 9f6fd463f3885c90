package constraints

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// A check gives the same state as a load would, because a fold with constraints cannot read what an
// event gets only when it is stored. So the state after a stored event can be saved as it is.

// unsaved counts the events of a state since its last snapshot.
type unsaved struct{ events, bytes uint32 }

// countUnsaved is called after each new event of a step, with the state that includes it.
func (s *step) countUnsaved(after *state, eventBytes int) {
	after.unsaved.events++
	after.unsaved.bytes += uint32(eventBytes)
	if !(snapshot.Policy{}).Due(int(after.unsaved.events), int(after.unsaved.bytes), len(after.json)) {
		return
	}
	after.unsaved = unsaved{}
	s.due = append(s.due, firn.Snapshot{
		Stream: s.stream.name, Fold: s.fold, Revision: firn.Revision(after.base.Next - 1), State: after.json, LostDigits: after.rounded,
		ReadAt: after.base.Life, // apply has verified it, and any later erasure has a higher position
	})
}

// offerSnapshots must be called without Checker.mu.
func (r *request) offerSnapshots(checkedBy Definitions) {
	for _, s := range r.due {
		checkedBy.Offer(s)
	}
}
