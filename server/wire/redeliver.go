package wire

import "github.com/firndb/firn"

// FeatureRedelivery says that a node answers Redeliver, knows the bypass types of a group, counts its
// waiting events, and marks the last attempt of a delivery.
const FeatureRedelivery = "redelivery"

// Redeliver makes a group deliver the selected events again.
//
//	[group str, ids array of id, streams array of str, types array of str, from point, to point, where str,
//	 through uint, dry run bool]
type Redeliver struct {
	Group string
	Which firn.Redelivery
}

// Kind implements [Message].
func (*Redeliver) Kind() Kind { return KindRedeliver }

// AppendBody implements [Message].
func (m *Redeliver) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Redeliver) fields(c *codec) {
	w := &m.Which
	later := c.begin(9)
	c.string(&m.Group)
	list(c, &w.IDs, firn.RedeliveryMax, c.id)
	c.strings(&w.Streams, firn.RedeliveryMax)
	c.strings(&w.Types, firn.RedeliveryMax)
	c.point(&w.From)
	c.point(&w.To)
	c.string(&w.Where)
	c.position(&w.Through)
	c.bool(&w.DryRun)
	c.end(later)
}

// Redelivered answers Redeliver.
//
//	[handled uint, parked uint, retrying uint, waiting uint, pending uint, through uint, estimated bool]
//
// The last is left out if it is false.
type Redelivered struct{ Redelivered firn.Redelivered }

// Kind implements [Message].
func (*Redelivered) Kind() Kind { return KindRedelivered }

// AppendBody implements [Message].
func (m *Redelivered) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Redelivered) fields(c *codec) {
	r := &m.Redelivered
	later := c.beginWith(6, oneIf(r.Estimated))
	c.uint(&r.Handled)
	c.uint(&r.Parked)
	c.uint(&r.Retrying)
	c.uint(&r.Waiting)
	c.uint(&r.Pending)
	c.position(&r.Through)
	if later > 0 {
		c.bool(&r.Estimated)
		later--
	}
	c.end(later)
}
