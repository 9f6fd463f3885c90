package wire

import "github.com/firndb/firn"

// Marks tells a subscriber about progress, and about changes to streams; see
// [firn.Mark].
type Marks struct {
	Marks []firn.Mark `wire:"max=4096"`
}

func (*Marks) Kind() Kind { return KindMarks }
