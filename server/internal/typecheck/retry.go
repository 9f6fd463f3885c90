package typecheck

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// isRetry reports whether an append's first event is stored, or without events all its operations on
// schedules. The similar type may be newer than that attempt, and the log answers a repetition.
func isRetry(ctx context.Context, e *engine.Engine, writes []command.Write) (bool, error) {
	i := slices.IndexFunc(writes, func(w command.Write) bool { return len(w.Records) > 0 })
	if i < 0 {
		_, ops := command.SplitSchedules(writes)
		for _, op := range ops {
			if _, known, err := e.ScheduleReceipt(op.ID); !known || err != nil {
				return false, err
			}
		}
		return len(ops) > 0, nil
	}
	d, err := record.ParseDraft(writes[i].Records[0])
	if err != nil {
		return false, err
	}
	for stored, err := range e.RecordsWithHidden(ctx, firn.Query{ID: d.ID}) {
		if err != nil || stored.Stream == string(writes[i].Stream) {
			return err == nil, err
		}
	}
	return false, nil
}

// isStored reports whether a question is about a schedule that was set with these types before. Start-up
// code sets such a schedule again, and so does whoever retries it or takes it over.
func isStored(e *engine.Engine, who engine.ScheduleCaller, q *question) (bool, error) {
	if q.schedule == nil {
		return false, nil
	}
	if _, known, err := e.ScheduleReceipt(q.schedule.ID); known || err != nil {
		return known, err
	}
	old, err := e.Schedule(who, q.schedule.Key)
	if errors.Is(err, firn.ErrNotFound) {
		return false, nil
	}
	isOpen := old.State == firn.SchedulePending || old.State == firn.ScheduleFailed
	isFinished := old.State == firn.ScheduleFired && !old.Recurrence.IsZero()
	continues := isOpen || isFinished || q.schedule.CausationID == old.ID.String()
	return continues && slices.ContainsFunc(old.Writes, func(w firn.Write) bool {
		c, now := w.Condition, q.condition
		return c != nil && c.Stream == now.Stream && c.Category == now.Category && c.Prefix == now.Prefix && slices.Equal(typesOf(c), q.types)
	}), err
}
