package wire

import "github.com/firndb/firn"

// Groups asks for all groups, sorted by name. The node answers with GroupList
// frames as far as the credit allows, then End.
type Groups struct{ Credit uint64 }

func (*Groups) Kind() Kind { return KindGroups }

// GroupList is a part of the answer to Groups.
type GroupList struct{ Groups []firn.Group }

func (*GroupList) Kind() Kind { return KindGroupList }

// WaitGroup waits until a group has passed a position, however long that takes.
// The answer is Counted, with the number of events up to there that are parked.
type WaitGroup struct {
	Group    string
	Position firn.Position
}

func (*WaitGroup) Kind() Kind { return KindWaitGroup }
