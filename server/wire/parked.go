package wire

import "github.com/firndb/firn"

// Parked asks for the parked events of a group, sorted by position. The node
// answers with ParkedList frames as far as the credit allows, then End.
type Parked struct {
	Group  string
	Credit uint64
}

func (*Parked) Kind() Kind { return KindParked }

// ParkedList is a part of the answer to Parked.
type ParkedList struct{ Events []firn.ParkedEvent }

func (*ParkedList) Kind() Kind { return KindParkedList }

// Unpark delivers parked events again, or gives them up. The answer is Counted,
// with the number of parked events concerned.
type Unpark struct {
	Group string
	What  Unparking            `wire:"required,max=2"`
	Which firn.ParkedSelection `wire:"inline"`
}

// Unparking is what to do with parked events.
type Unparking uint8

// The values of Unparking.
const (
	UnparkReplay Unparking = 1
	UnparkDrop   Unparking = 2
)

func (*Unpark) Kind() Kind { return KindUnpark }
