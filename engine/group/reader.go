package group

import (
	"time"

	"github.com/firndb/firn/engine"
)

// reader answers questions about a group from what the engine has stored. It has no state and knows
// no coordinator, so any goroutine may use it, with or without a lock. Its methods are with their subjects.
type reader struct {
	engine      *engine.Engine
	group       string
	now         func() time.Time
	withDeleted bool // see Options
}
