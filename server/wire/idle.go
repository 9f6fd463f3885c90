package wire

import (
	"time"

	"github.com/firndb/firn"
)

// IdleGroupsMax limits the groups that one call waits for.
const IdleGroupsMax = 256

// WaitIdle waits until groups are idle at the same time.
type WaitIdle struct {
	Groups []string `wire:"max=IdleGroupsMax"`
	Wait   time.Duration
}

func (*WaitIdle) Kind() Kind { return KindWaitIdle }

// IdleIs answers WaitIdle.
type IdleIs struct {
	Idle firn.Idle `wire:"inline"`
}

func (*IdleIs) Kind() Kind { return KindIdleIs }
