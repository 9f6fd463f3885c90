package group

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// item is an event that the group has in memory. It waits for its delivery, is
// delivered, or is answered.
type item struct {
	// Set at creation, then only read.
	stream   string
	revision uint64
	position firn.Position
	time     int64 // µs
	replay   bool
	ahead    bool   // it has bypassed its stream, so its lane passes it without a delivery
	bypasses bool   // it is queued ahead of a parked event
	weight   uint64 // what it adds to the count if it is hidden; a stream that catches up has one item for many
	slot     *slot  // in a pinned group; its fields are guarded by mu

	// Used only by the loop.
	lane  *lane          // nil: it does not wait for other events
	aside *command.Aside // its aside, if it is set aside without its stream
	out   bool           // the newest step, applied or not, closes it
	done  bool           // an applied step has closed it

	// Guarded by mu.
	stored   []byte // the record; nil after it was delivered
	hidden   bool   // it was found hidden, and is not delivered again
	late     bool   // it, or its stream, was set aside when it became ready
	attempts uint32 // number of failed ones
	number   uint64 // of its delivery; 0: it is not delivered
	consumer *Consumer
	handedAt time.Time
	deadline time.Time
	fetching bool // its delivery waits for the archive, so its consumer does not have it yet
	answer   answer

	// Guarded by mu; see prefetch.go.
	abandoned  bool // its last failed attempt ended with its consumer's connection
	expired    bool // or with its lease
	suspect    bool // as of when it became ready
	unbuffered bool // it needed a handler when it was handed out

	erasedAt firn.Position // that of the engine, when it was last handed out
	outdated bool          // its consumer was told not to start it, because it was erased since
}

// answer is the result of a delivery.
type answer struct {
	outcome   firn.Outcome
	at        time.Time     // time of the answer
	delay     time.Duration // for RetryLater and NotNow
	reason    string
	hidden    bool  // the group itself has answered, because the event is hidden
	postponed bool  // the group itself has answered, because the queue of its stream comes first
	rejoins   bool  // likewise, because the queued event can come in its stream's order again
	urgent    bool  // see noPause
	call      *call // the call that waits until the answer is stored; nil: none
}

// lane is a stream that has events in memory, in order. Only the first of them
// may be delivered.
type lane struct {
	stream string
	items  []*item

	// For a stream that was set aside and catches up. The flow skips its events.
	aside *command.Aside // the aside that holds it, as of the newest step; nil: it is in the flow
	next  uint64         // the next revision to read
	more  bool           // there may be events from next on that the flow has skipped

	leaving  bool // the step in flight removes the aside that holds it
	overflow bool // it takes too much of the flow and must be set aside
}

// asideKey identifies an aside.
type asideKey struct {
	position firn.Position
	stream   string
}

func keyOf(a *command.Aside) asideKey { return asideKey{a.Position, string(a.Stream)} }
