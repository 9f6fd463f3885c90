package wire

import "github.com/firndb/firn"

// DefineGroup is the message for CreateGroup, UpdateGroup and UpdateGroupFilter; the answer is
// Changed. The id becomes that of the event that records the definition. A
// retry with the same id changes nothing more.
type DefineGroup struct {
	Is    Kind
	ID    firn.ID `wire:"required"`
	Group firn.Group
}

func (m *DefineGroup) Kind() Kind { return m.Is }

// DeleteGroup deletes a group. The answer is Changed.
type DeleteGroup struct {
	ID   firn.ID `wire:"required"` // as in DefineGroup
	Name string
}

func (*DeleteGroup) Kind() Kind { return KindDeleteGroup }
