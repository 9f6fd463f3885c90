package dumper

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) schedule(l *dump.Line, key, value []byte) error {
	return schedules.Dump(l, key, value, d.max)
}

// scheduleOp prints an operation on a schedule, and the writes that it sets.
func (d *printer) scheduleOp(op *command.ScheduleOp, of func(kind string) *dump.Line, print func(*dump.Line) error) error {
	ofSchedule := func(kind string) *dump.Line {
		l := of(kind)
		l.Text("schedule", op.Key)
		return l
	}
	l := ofSchedule("schedule")
	l.Text("action", schedules.ActionName(op.Action))
	l.Text("id", op.ID.String())
	if op.Target != "" {
		l.Text("target", op.Target)
	}
	if op.In != nil {
		l.Text("in", op.In.String())
	} else if !op.Due.IsZero() {
		l.Time("due", op.Due)
	}
	schedules.DumpRecurrence(l, op.Recurrence)
	l.Flag("require_pending", op.RequirePending)
	if op.Seen > 0 {
		l.Uint("seen", uint64(op.Seen))
	}
	if err := print(l); err != nil {
		return err
	}
	return d.writes(op.Writes, ofSchedule, print)
}

func fire(l *dump.Line, item *command.Fire) {
	var due, refused []string
	for _, f := range item.Firings {
		if due = append(due, f.Key); f.Refusal != nil {
			refused = append(refused, f.Key)
		}
	}
	l.Text("command", "fire")
	l.Uint("defined", item.Defined)
	l.Texts("schedules", due)
	l.Texts("refused", refused)
}
