package group

import (
	"slices"

	"github.com/firndb/firn"
)

// While a group is unordered, a stream's later events can be settled before an open one. If the group
// then becomes ordered and that one fails, its stream continues from there, and those events come
// again. They are replays. No step records which they are, so a leader that takes over while the
// stream waits does not know them.

// openStreams has, for each stream that had open events when an ordered group was loaded, the stored
// progress of that time.
type openStreams map[string]*storedExtent

// storedExtent says that all events up to through were settled or set aside, except the open ones.
type storedExtent struct {
	through firn.Position
	open    []firn.Position // sorted
}

// noteOpenStreams is called when the flow has only the open events of the stored progress.
func (c *Coordinator) noteOpenStreams() {
	if waiting := c.counts.Due + c.counts.Waiting; waiting == 0 || c.openStreams == nil {
		c.openStreams = openStreams{}
	}
	extent := &storedExtent{c.progress.Through, c.progress.Open}
	for stream := range c.lanes {
		c.openStreams[stream] = extent
	}
}

func (o openStreams) wasSettled(stream string, p firn.Position) bool {
	extent := o[stream]
	if extent == nil || p > extent.through {
		return false
	}
	_, isOpen := slices.BinarySearch(extent.open, p)
	return !isOpen
}
