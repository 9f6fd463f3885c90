package wire

import "github.com/firndb/firn"

// Faults precedes an Events frame if upcasting failed for some of its events, or
// has renamed or rounded some. Those for which it failed come in their stored shape.
//
//	[faults array of fault of showing, renamed array of renamed, rounded array of uint]
//	fault of showing = [position uint, kind uint, message str]
//	renamed = [position uint, stored type str, types between array of str]
//
// An empty last array is left out.
type Faults struct {
	Faults  []ShownFault
	Renamed []Renamed
	Rounded []firn.Position // see [firn.Event]
}

// ShownFault says why upcasting failed for one event.
type ShownFault struct {
	Position firn.Position
	Kind     firn.Kind
	Message  string
}

// Renamed has the former names of an event; see [firn.Event].
type Renamed struct {
	Position     firn.Position
	StoredType   string
	TypesBetween []string
}

// typesBetweenMax is far more than the steps that an event goes through.
const typesBetweenMax = 1 << 15

func (*Faults) Kind() Kind { return KindFaults }

func (m *Faults) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Faults) fields(c *codec) {
	later := c.beginWith(1, max(oneIf(len(m.Renamed) > 0), 2*oneIf(len(m.Rounded) > 0)))
	list(c, &m.Faults, anyNumber, func(f *ShownFault) {
		later := c.begin(3)
		c.position(&f.Position)
		anyOf(c, &f.Kind)
		c.string(&f.Message)
		c.end(later)
	})
	if later > 0 {
		list(c, &m.Renamed, anyNumber, c.renamed)
		later--
	}
	if later > 0 {
		list(c, &m.Rounded, anyNumber, c.position)
		later--
	}
	c.end(later)
}

func (c *codec) renamed(e *Renamed) {
	later := c.beginWith(2, oneIf(len(e.TypesBetween) > 0))
	c.position(&e.Position)
	c.string(&e.StoredType)
	if later > 0 {
		c.strings(&e.TypesBetween, typesBetweenMax)
		later--
	}
	c.end(later)
}
