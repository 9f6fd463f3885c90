package wire

import "github.com/firndb/firn"

// Diff asks what changed between two points in a stream's past.
//
//	[stream str, fold str, from point, to point, consistency]
type Diff struct{ Query firn.DiffQuery }

func (*Diff) Kind() Kind { return KindDiff }

func (m *Diff) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Diff) fields(c *codec) {
	q := &m.Query
	later := c.begin(5)
	c.string(&q.Stream)
	c.string(&q.Fold)
	c.point(&q.From)
	c.point(&q.To)
	c.consistency(&q.Consistency)
	c.end(later)
}

// DiffIs answers Diff. Its states have all fields except the states' bytes.
//
//	[from state, to state, patch array of operation]
//	operation = [op str, path str, was bin or nil, is bin or nil]
type DiffIs struct{ Diff firn.StateDiff }

func (*DiffIs) Kind() Kind { return KindDiffIs }

func (m *DiffIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *DiffIs) fields(c *codec) {
	later := c.begin(3)
	c.state(&m.Diff.From)
	c.state(&m.Diff.To)
	list(c, &m.Diff.Patch, anyNumber, func(op *firn.PatchOperation) {
		later := c.begin(4)
		c.string(&op.Op)
		c.string(&op.Path)
		c.binOrNil((*[]byte)(&op.Was))
		c.binOrNil((*[]byte)(&op.Is))
		c.end(later)
	})
	c.end(later)
}
