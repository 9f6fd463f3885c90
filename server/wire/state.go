package wire

import "github.com/firndb/firn"

// State asks for the state of a stream. The answer is StateIs.
//
//	[asked]
//	asked = [stream str, fold str, at point, consistency, occurred bool]
type State struct{ Query firn.StateQuery }

// FeatureOccurred says that a node computes a state by the time at which events occurred.
const FeatureOccurred = "occurred"

func (*State) Kind() Kind { return KindState }

func (m *State) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *State) fields(c *codec) {
	later := c.begin(1)
	c.stateQuery(&m.Query)
	c.end(later)
}

func (c *codec) stateQuery(q *firn.StateQuery) {
	later := c.beginWith(4, oneIf(q.Occurred))
	c.string(&q.Stream)
	c.string(&q.Fold)
	c.point(&q.At)
	c.consistency(&q.Consistency)
	if later > 0 {
		c.bool(&q.Occurred)
		later--
	}
	c.end(later)
}

// StateIs answers State.
//
//	[state, warnings array of str]
//	state = [stream str, fold str, revision uint, position uint, time, begun uint, past uint, open bool,
//	         partial bool, empty bool, state bin, rounded bool]
type StateIs struct{ State firn.StreamState }

const stateWarningsMax = 16

func (*StateIs) Kind() Kind { return KindStateIs }

func (m *StateIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *StateIs) fields(c *codec) {
	later := c.beginWith(1, oneIf(len(m.State.Warnings) > 0))
	c.state(&m.State)
	if later > 0 {
		list(c, &m.State.Warnings, stateWarningsMax, c.string)
		later--
	}
	c.end(later)
}

// state is a state. Messages that only describe one leave State empty.
func (c *codec) state(s *firn.StreamState) {
	later := c.beginWith(11, oneIf(s.Rounded))
	c.string(&s.Stream)
	c.string(&s.Fold)
	c.revision(&s.Revision)
	c.position(&s.Position)
	c.time(&s.Time)
	c.revision(&s.Begun)
	c.position(&s.Past)
	c.bool(&s.Open)
	c.bool(&s.Partial)
	c.bool(&s.Empty)
	c.bin(&s.State)
	if later > 0 {
		c.bool(&s.Rounded)
		later--
	}
	c.end(later)
}
