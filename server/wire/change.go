package wire

import "github.com/firndb/firn"

// Change changes a stream as a whole; the answer is Changed. The id becomes
// that of the event that records the change. A retry with the same id changes
// nothing more.
type Change struct {
	Stream string
	ID     firn.ID `wire:"required"`
	Expect firn.Expectation
	Life   firn.Life `wire:"required"`
}

func (*Change) Kind() Kind { return KindChange }

// Changed answers Change, CreateGroup, UpdateGroup and DeleteGroup, with the
// position of the event that records the change.
type Changed struct{ Position firn.Position }

func (*Changed) Kind() Kind { return KindChanged }
