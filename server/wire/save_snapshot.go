package wire

import "github.com/firndb/firn"

// SaveSnapshot saves a snapshot. The answer is Done.
type SaveSnapshot struct {
	Snapshot firn.Snapshot `wire:"inline"`
}

func (*SaveSnapshot) Kind() Kind { return KindSaveSnapshot }
