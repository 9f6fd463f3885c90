package wire

import "github.com/firndb/firn"

// Report answers Verify with the result of checking the node's store.
//
//	[events uint, streams uint, layers uint, chain index uint, chain hash uint, faults array of fault,
//	 needed snapshots uint]
//	fault = [invariant uint, key bin, stream str, position uint, text str]
type Report struct {
	Events, Streams, Layers uint64
	ChainIndex, ChainHash   uint64 // the last element of the hash chain
	Faults                  []Fault

	// NeededSnapshots stand for hidden events, so their states could not be checked.
	NeededSnapshots uint64
}

// Fault is a violated invariant.
type Fault struct {
	Invariant uint64 // its number, see package engine
	Key       []byte
	Stream    string
	Position  firn.Position
	Text      string // the two values that differ
}

func (*Report) Kind() Kind { return KindVerified }

func (m *Report) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Report) fields(c *codec) {
	later := c.beginWith(6, oneIf(m.NeededSnapshots > 0))
	c.uint(&m.Events)
	c.uint(&m.Streams)
	c.uint(&m.Layers)
	c.uint(&m.ChainIndex)
	c.uint(&m.ChainHash)
	list(c, &m.Faults, anyNumber, func(f *Fault) {
		later := c.begin(5)
		c.uint(&f.Invariant)
		c.bin(&f.Key)
		c.string(&f.Stream)
		c.position(&f.Position)
		c.string(&f.Text)
		c.end(later)
	})
	if later > 0 {
		c.uint(&m.NeededSnapshots)
		later--
	}
	c.end(later)
}

// Progress reports how much of a long call is done.
//
//	[done uint, total uint]
type Progress struct{ Done, Total uint64 }

func (*Progress) Kind() Kind { return KindProgress }

func (m *Progress) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Progress) fields(c *codec) {
	later := c.begin(2)
	c.uint(&m.Done)
	c.uint(&m.Total)
	c.end(later)
}
