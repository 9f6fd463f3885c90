package wire

import "github.com/firndb/firn"

// Blame asks which events gave the fields of a state their values.
//
//	[asked, path str]
type Blame struct{ Query firn.BlameQuery }

func (*Blame) Kind() Kind { return KindBlame }

func (m *Blame) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Blame) fields(c *codec) {
	later := c.begin(2)
	c.stateQuery(&m.Query.StateQuery)
	c.string(&m.Query.Path)
	c.end(later)
}

// BlameIs answers Blame. Its state has all fields except the state's bytes.
//
//	[state, fields array of field]
//	field = [path str, value bin, event or nil]
//	event = [revision uint, position uint, time, id, type str, actor str, claimed actor str]
type BlameIs struct{ Blame firn.Blame }

func (*BlameIs) Kind() Kind { return KindBlameIs }

func (m *BlameIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *BlameIs) fields(c *codec) {
	later := c.begin(2)
	c.state(&m.Blame.State)
	list(c, &m.Blame.Fields, anyNumber, func(f *firn.BlamedField) {
		later := c.begin(3)
		c.string(&f.Path)
		c.bin((*[]byte)(&f.Value))
		orNil(c, &f.Event, c.eventInfo)
		c.end(later)
	})
	c.end(later)
}

func (c *codec) eventInfo(e *firn.EventInfo) {
	later := c.beginWith(6, oneIf(e.ClaimedActor != ""))
	c.revision(&e.Revision)
	c.position(&e.Position)
	c.time(&e.Time)
	c.id(&e.ID)
	c.string(&e.Type)
	c.string(&e.Actor)
	if later > 0 {
		c.string(&e.ClaimedActor)
		later--
	}
	c.end(later)
}
