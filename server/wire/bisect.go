package wire

import "github.com/firndb/firn"

// Bisect asks for the first event after which a condition on the state holds.
//
//	[asked, where str, scan bool]
type Bisect struct{ Query firn.BisectQuery }

func (*Bisect) Kind() Kind { return KindBisect }

func (m *Bisect) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Bisect) fields(c *codec) {
	later := c.begin(3)
	c.stateQuery(&m.Query.StateQuery)
	c.string(&m.Query.Where)
	c.bool(&m.Query.Scan)
	c.end(later)
}

// Bisected answers Bisect. Its state has all fields except the state's bytes.
//
//	[state, found bool, event or nil, has state bin or nil, had bin or nil, at start bool, at end bool,
//	 changes uint, exact bool, loads uint, skipped uint, warnings array of str]
type Bisected struct{ Bisected firn.Bisected }

func (*Bisected) Kind() Kind { return KindBisected }

func (m *Bisected) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Bisected) fields(c *codec) {
	b := &m.Bisected
	later := c.beginWith(10, max(oneIf(b.Skipped > 0), 2*oneIf(len(b.State.Warnings) > 0)))
	c.state(&b.State)
	c.bool(&b.Found)
	orNil(c, &b.Event, c.eventInfo)
	c.binOrNil((*[]byte)(&b.HasState))
	c.binOrNil((*[]byte)(&b.Had))
	c.bool(&b.AtStart)
	c.bool(&b.AtEnd)
	c.int(&b.Changes)
	c.bool(&b.Exact)
	c.int(&b.Loads)
	if later > 0 {
		c.uint(&b.Skipped)
		later--
	}
	if later > 0 {
		list(c, &b.State.Warnings, stateWarningsMax, c.string)
		later--
	}
	c.end(later)
}
