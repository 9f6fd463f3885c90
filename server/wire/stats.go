package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Stats answers the request Stats with statistics of the answering node's
// store. Numbers that depend on the node's version (caches, open layers) are
// sent with a name.
type Stats struct {
	Events, Streams uint64
	Bytes           uint64 // size of the events, as stored
	Layers          uint64
	DiskBytes       uint64
	Head            firn.Position
	HeadTime        time.Time
	Figures         []Figure `wire:"max=1024"`
}

// Figure is a number with a name, such as block_cache_hits.
type Figure struct {
	Name  string
	Value uint64
}

func (*Stats) Kind() Kind { return KindStatsAre }
