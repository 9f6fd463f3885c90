package wire

import "github.com/firndb/firn"

// Erase erases a stream or a subject. The node sends Progress until it answers with Erased.
// A request with a prefix is sent as EraseWithin, and one with stream prefixes as EraseStreams.
type Erase struct {
	Request firn.EraseRequest `wire:"inline,only=ID Stream Subject DryRun Purge Force"`
}

func (m *Erase) Kind() Kind {
	if m.Request.StreamPrefixes != nil {
		return KindEraseStreams
	}
	if m.Request.Prefix != "" {
		return KindEraseWithin
	}
	return KindErase
}

func (m *Erase) fields(c *codec) {
	switch m.Kind() {
	case KindEraseStreams:
		c.tagged((*EraseStreams)(m))
	case KindEraseWithin:
		c.tagged((*EraseWithin)(m))
	default:
		c.tagged(m)
	}
}

// EraseWithin is Erase with a prefix.
type EraseWithin struct {
	Request firn.EraseRequest `wire:"inline,only=ID Stream Subject DryRun Purge Force Prefix"`
}

func (*EraseWithin) Kind() Kind { return KindEraseWithin }

// EraseStreams erases all streams that begin with one of some prefixes.
type EraseStreams struct {
	Request firn.EraseRequest `wire:"inline,only=ID StreamPrefixes DryRun Purge Force"`
}

func (*EraseStreams) Kind() Kind { return KindEraseStreams }

// Erased answers Erase.
type Erased struct{ Erasure firn.Erasure }

func (*Erased) Kind() Kind { return KindErased }

// Erasures asks for all erasures, the oldest first. The node answers with ErasureList frames as
// far as the credit allows, then End.
type Erasures struct {
	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Erasures) Kind() Kind { return KindErasures }

// ErasureList is a part of the answer to Erasures.
type ErasureList struct{ Erasures []firn.Erasure }

func (*ErasureList) Kind() Kind { return KindErasureList }
