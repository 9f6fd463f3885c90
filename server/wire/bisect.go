package wire

import "github.com/firndb/firn"

// Bisect asks for the first event after which a condition on the state holds.
type Bisect struct {
	Query firn.BisectQuery `wire:"inline"`
	Scan  bool             // without it, a node of release 0.6 looks at only some events
}

func (*Bisect) Kind() Kind { return KindBisect }

// Bisected answers Bisect. Its state has all fields except the state's bytes.
type Bisected struct {
	Bisected firn.Bisected `wire:"inline,only=State Found Event HasState Had AtStart AtEnd Changes Exact Skipped State.Warnings"`
	Loads    int           `wire:"9"` // unused
}

func (*Bisected) Kind() Kind { return KindBisected }
