package wire

import "github.com/firndb/firn"

// Diff asks what changed between two points in a stream's past.
type Diff struct {
	Query firn.DiffQuery `wire:"inline"`
}

func (*Diff) Kind() Kind { return KindDiff }

// DiffIs answers Diff. Its states have all fields except the states' bytes.
type DiffIs struct {
	Diff firn.StateDiff `wire:"inline"`
}

func (*DiffIs) Kind() Kind { return KindDiffIs }
