package wire

import "github.com/firndb/firn"

// Faults precedes an Events frame if upcasting failed for some of its events, or
// has renamed some. Those for which it failed come in their stored shape.
type Faults struct {
	Faults  []ShownFault
	Renamed []Renamed       `wire:"optional"`
	_       []firn.Position `wire:"optional"`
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
	TypesBetween []string `wire:"optional,max=typesBetweenMax"`
}

// typesBetweenMax is far more than the steps that an event goes through.
const typesBetweenMax = 1 << 15

func (*Faults) Kind() Kind { return KindFaults }
