package engine

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// A consumer is owed every event that was not hidden when it began, until that is tombstoned or gone.

// OwedAfter returns the cutoff of a consumer that was created at a position. It is zero while the
// cluster is below [command.VersionHolds]: then only visible events are owed.
func (e *Engine) OwedAfter(created firn.Position) (command.Cutoff, error) {
	s := e.store.State()
	if s.Version < command.VersionHolds {
		return command.Cutoff{}, nil
	}
	if created <= s.HoldsBegan.Position {
		return s.HoldsBegan, nil
	}
	at, err := e.TimeAt(created)
	return command.Cutoff{Position: created, Micros: record.Micros(at)}, err
}

// NotOwed is like [Engine.Hidden], but false for the events that are owed after a cutoff.
func (e *Engine) NotOwed(events []Place, after command.Cutoff, now time.Time) ([]bool, error) {
	notOwed, err := e.hiddenAsOf(e.store.State(), owedBound(after), events)
	if err != nil || !slices.Contains(notOwed, true) {
		return notOwed, err
	}
	hidden, err := e.Hidden(events, now) // a limit may have been lifted
	for i := range hidden {
		notOwed[i] = notOwed[i] && hidden[i]
	}
	return notOwed, err
}

func owedBound(after command.Cutoff) lookup.Bound {
	return lookup.Bound{Position: after.Position, Time: after.Micros, WithTruncated: true}
}

// KeepsHidden reports whether the newest scavenge has left events for a holder.
func (e *Engine) KeepsHidden() bool {
	all := e.store.State().Scavenges
	return len(all) > 0 && all[len(all)-1].Kept.HasHolds()
}

// HiddenThen reports for each event whether it was hidden at a cutoff, whatever has happened since.
func (e *Engine) HiddenThen(events []Place, at command.Cutoff) ([]bool, error) {
	return e.hiddenAsOf(e.store.State(), lookup.Bound{Position: at.Position, Time: at.Micros, AsThen: true}, events)
}
