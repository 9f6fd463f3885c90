package erasure

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Log returns an entry of the Raft log, and whether it is a command. The error is an ErrNotFound if the
// log does not have it.
type Log func(index uint64) (engine.Entry, bool, error)

// CheckLog is NoteResent and RecordResent for all that is in the log since the last purge began. A new
// leader calls it: the previous one may have failed before its record, or have run a release that makes
// none, and this one has noted nothing before it had read the ledger.
func (x *Eraser) CheckLog(ctx context.Context, log Log) error {
	var purge, last firn.ID
	if err := x.look(ctx, func() { purge = x.purgeID }); purge.IsZero() || err != nil {
		return err
	}
	found, err := x.resentSince(ctx, log, purge)
	if len(found) == 0 || err != nil {
		return err
	}
	return x.inTurn(ctx, func(s *steps) error {
		if err := x.look(ctx, func() { last = x.purgeID }); last != purge || err != nil { // a later purge removes the entries
			return err
		}
		for id := range found {
			if err := s.recordResent(ctx, id); err != nil {
				return err
			}
		}
		return nil
	})
}

func (x *Eraser) resentSince(ctx context.Context, log Log, purge firn.ID) (map[firn.ID]bool, error) {
	found := map[firn.ID]bool{}
	for index, _ := x.Engine.Applied(); index > 0 && ctx.Err() == nil; index-- {
		entry, err := log.entry(index)
		if errors.Is(err, firn.ErrNotFound) {
			break
		} else if err != nil {
			return nil, err
		}
		for _, item := range slices.Backward(entry.Items) {
			item = command.Unwrap(item)
			if step, ok := item.(*command.Erase); ok && step.ID == purge {
				return found, nil
			}
			if ids := x.erasuresOfItem(item); len(ids) > 0 && !x.wasAccepted(ctx, command.WritesOf(item), entry.Micros) {
				for _, id := range ids {
					found[id] = true
				}
			}
		}
	}
	return found, ctx.Err()
}

func (log Log) entry(index uint64) (command.Entry, error) {
	entry, isCommand, err := log(index)
	if !isCommand || err != nil {
		return command.Entry{}, err
	}
	return command.ParseEntry(entry.Data)
}

// wasAccepted reports whether an append with a time is known to have stored its events or schedules.
// The log has no results. A wrong "no" only costs a purge.
func (x *Eraser) wasAccepted(ctx context.Context, writes []command.Write, micros int64) bool {
	for _, w := range writes {
		if len(w.Records) > 0 {
			d, err := record.ParseDraft(w.Records[0])
			return err == nil && x.hasStored(ctx, string(w.Stream), d.ID, micros)
		}
	}
	return slices.ContainsFunc(writes, func(w command.Write) bool {
		return w.Schedule != nil && x.hasStored(ctx, firn.SchedulesStream, w.Schedule.ID, micros)
	})
}

// hasStored reports whether an event was stored at or after a time, and is not erased.
func (x *Eraser) hasStored(ctx context.Context, stream string, id firn.ID, micros int64) bool {
	e, err := x.recentEvent(ctx, stream, id)
	return err == nil && !e.Erased && !e.Time.Before(record.Time(micros))
}
