package wire

import "github.com/firndb/firn"

// Rewind makes a group start again after a point. A dry run only reports what
// that would deliver again. The answer is Rewound.
type Rewind struct {
	Group  string
	To     firn.Point
	DryRun bool
}

func (*Rewind) Kind() Kind { return KindRewind }

// Rewound answers Rewind.
type Rewound struct {
	Rewound firn.Rewound `wire:"inline"`
}

func (*Rewound) Kind() Kind { return KindRewound }
