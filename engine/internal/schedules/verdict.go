package schedules

import (
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fixedtext/reasons"
	"github.com/firndb/firn/internal/testing/planted"
)

// Weeks may lie between the setting of a schedule and its firing, so the rules of an
// ordinary append are not enough: "no such event can be seen" does not mean that it never
// happened. Since command.VersionDeadlines a schedule is also skipped if
//
//  1. one of its streams was deleted since it was set. The stream's life records that for good.
//  2. a condition had a visible match when it was set. The setting notes that as a [Stop].
//  3. a matching event was appended since, even if it is hidden by now. The log has that
//     event until a scavenge, and it matches until the rules for types and tags change. A
//     review notes a Stop before either can make it disappear; see review.go.

// Stop records that a condition of a schedule has had a match.
type Stop struct {
	Since     firn.Position // from which on it holds, for cuts; 0: there was no match
	Event     firn.Position
	Condition int // among those of the schedule
}

// watchedFrom returns the position after which deletes and matches stop the schedule.
func (s *Schedule) watchedFrom() firn.Position { return cmp.Or(s.FirstSet, s.Set) }

// continues reports whether a setting takes the place of an open schedule without
// forgetting what has happened to it, as a retry or a takeover does.
func continues(op *command.ScheduleOp, before *Schedule) bool {
	return before.open() && op.CausationID == before.ID.String()
}

// beginWatch notes in a new schedule what stops it already.
func (a *Applier) beginWatch(s *Schedule, op *command.ScheduleOp, before *Schedule) (err error) {
	if a.log.Version() < command.VersionDeadlines {
		return nil
	}
	if continues(op, before) {
		s.FirstSet, s.Stop = before.watchedFrom(), before.Stop
	}
	if s.Stop.Since == 0 && !a.isJudgedSound(op, before) { // that has found no match
		s.Stop, err = a.findStop(op.Writes, a.log.FirstVisibleMatch)
	}
	return err
}

// whyStopped returns the [reason] that keeps a schedule from firing although an ordinary
// append of its writes would be accepted, or nil.
func (a *Applier) whyStopped(s *Schedule, writes []command.Write) error {
	if a.log.Version() < command.VersionDeadlines {
		return nil
	}
	stream, deleted, err := a.deletedSinceSet(s, writes)
	if err != nil {
		return err
	}
	if deleted > 0 && !planted.Is(planted.DeadlineRevives) {
		return &reason{firn.ErrConflict, reasons.DeletedSinceSet(stream, uint64(deleted))}
	}
	if planted.Is(planted.DeadlineForgets) {
		return nil
	}
	stop := s.Stop
	if stop.Since == 0 {
		if stop, err = a.findAppendedStop(s, writes); err != nil || stop.Since == 0 {
			return err
		}
	}
	return &reason{firn.ErrConflict, reasons.MatchedSinceSet(uint64(stop.Condition+1), uint64(stop.Event))}
}

// deletedSinceSet returns the first stream whose delete stops a schedule. at is 0 if there is none.
func (a *Applier) deletedSinceSet(s *Schedule, writes []command.Write) (stream string, at firn.Position, err error) {
	for _, w := range writes {
		if w.Condition != nil || len(w.Records) == 0 && w.Expect == firn.Any {
			continue
		}
		if at, err = a.log.DeletedAt(string(w.Stream)); at > s.watchedFrom() || err != nil {
			return string(w.Stream), at, err
		}
	}
	return "", 0, nil
}

// findAppendedStop looks for a match among the events that were appended since a schedule
// was set, hidden ones included. It leaves out those that a node may have swept: an
// earlier review has seen them.
func (a *Applier) findAppendedStop(s *Schedule, writes []command.Write) (Stop, error) {
	after := max(s.watchedFrom(), a.sweepable())
	stop, err := a.findStop(writes, func(c *firn.Condition) (firn.Position, error) {
		return a.log.FirstAppendedMatch(c, after)
	})
	stop.Since = stop.Event
	return stop, err
}

// findStop returns the first condition for which a search finds an event.
func (a *Applier) findStop(writes []command.Write, search func(*firn.Condition) (firn.Position, error)) (Stop, error) {
	for i, c := range command.Conditions(writes) {
		event, err := search(c)
		if err != nil {
			return Stop{}, err
		}
		if event > 0 {
			return Stop{Since: a.log.Head(), Event: event, Condition: i}, nil
		}
	}
	return Stop{}, nil
}
