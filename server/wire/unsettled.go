package wire

import "github.com/firndb/firn"

// FeatureUnsettled says that a node lists the events that a group has in flight or will retry.
const FeatureUnsettled = "unsettled"

// Unsettled asks for the events that a group has in flight or will retry.
//
//	[group str]
type Unsettled struct{ Group string }

// Kind implements [Message].
func (*Unsettled) Kind() Kind { return KindUnsettled }

// AppendBody implements [Message].
func (m *Unsettled) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Unsettled) fields(c *codec) {
	later := c.begin(1)
	c.string(&m.Group)
	c.end(later)
}

// UnsettledAre answers Unsettled.
//
//	[events array of unsettled, more bool]
//	unsettled = [stream str, revision uint, position uint, id, type str, age duration, in flight bool,
//	             held duration, due time, failures uint, last error str]
type UnsettledAre struct{ Unsettled firn.Unsettled }

// Kind implements [Message].
func (*UnsettledAre) Kind() Kind { return KindUnsettledAre }

// AppendBody implements [Message].
func (m *UnsettledAre) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *UnsettledAre) fields(c *codec) {
	later := c.begin(2)
	list(c, &m.Unsettled.Events, anyNumber, func(e *firn.UnsettledEvent) {
		later := c.begin(11)
		c.string(&e.Stream)
		c.revision(&e.Revision)
		c.position(&e.Position)
		c.id(&e.ID)
		c.string(&e.Type)
		c.duration(&e.Age)
		c.bool(&e.InFlight)
		c.duration(&e.Held)
		c.time(&e.Due)
		c.uint32(&e.Failures)
		c.string(&e.LastError)
		c.end(later)
	})
	c.bool(&m.Unsettled.More)
	c.end(later)
}
