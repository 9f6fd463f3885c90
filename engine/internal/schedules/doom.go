package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// doom says why a schedule was certain to be skipped when the append that set it ended. Its receipt
// keeps it, so that a retry gets the same answer.
type doom struct {
	Cause     byte
	Condition int
	Event     firn.Position
}

const (
	doomNone     = 0
	doomMatch    = 1
	doomRevision = 2
	doomDelete   = 3
)

func (d doom) String() string {
	switch d.Cause {
	case doomMatch:
		return firn.DoomedByMatch(d.Condition, d.Event)
	case doomRevision:
		return firn.DoomedByRevision
	case doomDelete:
		return firn.DoomedByDelete
	}
	return ""
}

// findDoom is called after the append that has set s, whose other writes are appended. It needs no
// search: the setting has looked at all events before these.
func (a *Applier) findDoom(s *Schedule, writes, appended []command.Write) (doom, error) {
	if s.Stop.Since > 0 {
		return doom{doomMatch, s.Stop.Condition, s.Stop.Event}, nil
	}
	for i, c := range command.Conditions(writes) {
		if event := a.log.FirstMatchAmong(c, appended); event > 0 {
			return doom{doomMatch, i, event}, nil
		}
	}
	for _, w := range writes {
		if passed, err := a.log.HasPassed(w.Stream, w.Expect); passed || err != nil {
			return doom{Cause: doomRevision}, err
		}
	}
	if s.FirstSet > 0 {
		if _, at, err := a.deletedSinceSet(s, writes); at > 0 || err != nil {
			return doom{Cause: doomDelete}, err
		}
	}
	return doom{}, nil
}
