package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Stats answers the request Stats with statistics of the answering node's
// store. Numbers that depend on the node's version (caches, open layers) are
// sent with a name.
//
//	[events uint, streams uint, bytes uint, layers uint, disk bytes uint, head uint, head time,
//	 figures array of [name str, value uint]]
type Stats struct {
	Events, Streams uint64
	Bytes           uint64 // size of the events, as stored
	Layers          uint64
	DiskBytes       uint64
	Head            firn.Position
	HeadTime        time.Time
	Figures         []Figure
}

// Figure is a number with a name, such as block_cache_hits.
type Figure struct {
	Name  string
	Value uint64
}

func (*Stats) Kind() Kind { return KindStatsAre }

func (m *Stats) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Stats) fields(c *codec) {
	later := c.begin(8)
	c.uint(&m.Events)
	c.uint(&m.Streams)
	c.uint(&m.Bytes)
	c.uint(&m.Layers)
	c.uint(&m.DiskBytes)
	c.position(&m.Head)
	c.time(&m.HeadTime)
	list(c, &m.Figures, 1024, func(f *Figure) {
		later := c.begin(2)
		c.string(&f.Name)
		c.uint(&f.Value)
		c.end(later)
	})
	c.end(later)
}
