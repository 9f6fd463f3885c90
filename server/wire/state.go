package wire

import "github.com/firndb/firn"

// State asks for the state of a stream. The answer is StateIs.
type State struct{ Query firn.StateQuery }

func (*State) Kind() Kind { return KindState }

// StateIs answers State.
//
//	[stream state; warnings array of str]
type StateIs struct{ State firn.StreamState }

const stateWarningsMax = 16

func (*StateIs) Kind() Kind { return KindStateIs }

func (m *StateIs) fields(c *codec) {
	outer := c.begin(length(1, len(m.State.Warnings) > 0))
	c.tagged(&m.State)
	c.strings(&m.State.Warnings, stateWarningsMax)
	c.end(outer)
}
