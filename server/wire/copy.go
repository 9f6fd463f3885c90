package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Copy stores a part of another store's log atomically, with its revisions and times.
// The answer is Changed. A retry is recognised if the last part is an event.
type Copy struct {
	Parts []CopyPart `wire:"max=writesMax"`
}

// CopyPart is an event, or changes of a stream, or neither: then it only moves the
// stream on to Revision.
type CopyPart struct {
	Stream   string
	Time     time.Time     // zero: the leader's
	Revision firn.Revision // of the stream's next event; ignored with Steps
	Record   []byte        // the client part
	Steps    []CopyStep    `wire:"max=8"`
}

// CopyStep is one change. The event that records it gets the id and the metadata.
type CopyStep struct {
	ID       firn.ID
	Life     firn.Life `wire:"required"`
	Metadata []byte
}

func (*Copy) Kind() Kind { return KindCopy }
