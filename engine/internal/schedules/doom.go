package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// doom says why a schedule was certain to be skipped when the append that set it ended. Its receipt
// keeps it, so that a retry gets the same answer.
type doom struct {
	Cause byte
	Index int           // among the conditions for a match, and among the writes for a revision
	Event firn.Position // the match or the delete
}

const (
	doomNone     = 0
	doomMatch    = 1
	doomRevision = 2
	doomDelete   = 3
)

func (d doom) explain(writes []command.Write) string {
	switch {
	case d.Cause == doomMatch:
		return firn.DoomedByMatch(d.Index, d.Event)
	case d.Cause == doomRevision && d.Index < len(writes): // a retry's writes are not always compared
		return firn.DoomedByRevision(string(writes[d.Index].Stream), writes[d.Index].Expect)
	case d.Cause == doomDelete:
		return firn.DoomedByDelete(d.Event)
	}
	return ""
}

// findDoom needs no search: s.Stop accounts for all events but those that were just appended.
func (a *Applier) findDoom(s *Schedule, writes, appended []command.Write) (doom, error) {
	if s.Stop.Since > 0 {
		return doom{doomMatch, s.Stop.Condition, s.Stop.Event}, nil
	}
	for i, c := range command.Conditions(writes) {
		if event := a.log.FirstMatchAmong(c, appended); event > 0 {
			return doom{doomMatch, i, event}, nil
		}
	}
	for i, w := range writes {
		if passed, err := a.log.HasPassed(w.Stream, w.Expect); passed || err != nil {
			return doom{Cause: doomRevision, Index: i}, err
		}
	}
	if s.FirstSet > 0 {
		if _, at, err := a.deletedSinceSet(s, writes); at > 0 || err != nil {
			return doom{Cause: doomDelete, Event: at}, err
		}
	}
	return doom{}, nil
}
