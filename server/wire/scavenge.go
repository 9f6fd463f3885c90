package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Scavenge removes hidden events for good, also from reads of the past. A dry
// run only reports what the node would remove. The answer is Scavenged.
type Scavenge struct {
	ID  firn.ID // of the event that records it; ignored for a dry run
	Dry bool
}

func (*Scavenge) Kind() Kind { return KindScavenge }

// Scavenged answers Scavenge with what this node has removed, or would remove.
type Scavenged struct {
	Position firn.Position // of the event that records it; 0 for a dry run
	Time     time.Time
	Layers   uint64 // number of layers that were searched
	Events   uint64
	Bytes    uint64 // size of the events' records

	Holds []firn.Hold `wire:"since=2,max=32768"` // what it leaves
	Lost  []string    `wire:"since=2,max=32768"` // what it removes although it was held, in words
}

func (*Scavenged) Kind() Kind { return KindScavenged }
