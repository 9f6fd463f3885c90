package wire

import "github.com/firndb/firn"

// Report answers Verify with the result of checking the node's store.
type Report struct {
	Events, Streams, Layers uint64
	ChainIndex, ChainHash   uint64 // the last element of the hash chain
	Faults                  []Fault

	// NeededSnapshots stand for hidden events, so their states could not be checked.
	NeededSnapshots uint64 `wire:"optional"`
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

// Progress reports how much of a long call is done.
type Progress struct{ Done, Total uint64 }

func (*Progress) Kind() Kind { return KindProgress }
