package schedules

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

// Dump describes a key and its value, with at most max bytes of what users have written.
func Dump(l *dump.Line, key, value []byte, max int) error {
	parsed, err := parseAny(key, value)
	if err != nil {
		return err
	}
	switch v := parsed.(type) {
	case *Schedule:
		v.dump(l)
		l.Flag("replaced", key[1] == kindReplaced)
	case *receipt:
		l.Kind += "-receipt"
		l.Text("id", firn.ID(key[kindBytes:]).String())
		l.Text("action", ActionName(v.Action))
		l.Text("schedule", v.Key)
		l.Uint("set", uint64(v.Set))
		l.Uint("begin", uint64(v.Begin))
		l.Uint("end", uint64(v.End))
	case *beforeFiring:
		set, end := firingPositions(key)
		l.Kind += "-firing"
		l.Uint("set", uint64(set))
		l.Uint("end", uint64(end))
		l.Time("due", record.Time(v.Due))
	case Totals:
		l.Kind += "-totals"
		l.Flag("paused", v.Paused)
		for s := firn.SchedulePending; s <= firn.ScheduleFailed; s++ {
			l.Uint(s.String(), v.Keys[s])
		}
	case *Review:
		l.Kind += "-review"
		l.Uint("sweepable", uint64(v.Sweepable))
		l.Uint("goal", uint64(v.Goal))
		l.Text("next", v.Next)
		l.Flag("again", v.Again)
	case orderEntry:
		l.Kind += "-order"
		l.Text("state", v.state.String())
		l.Uint("rank", v.rank)
		l.Text("schedule", v.key)
	case []command.Write:
		l.Kind += "-writes"
		l.Uint("set", binary.BigEndian.Uint64(key[kindBytes:]))
		l.Payload("writes", value[1:], max)
	case string:
		l.Kind += "-reason"
		l.Uint("set", binary.BigEndian.Uint64(key[kindBytes:]))
		l.Payload("reason", []byte(v), max)
	}
	return nil
}

func (s *Schedule) dump(l *dump.Line) {
	l.Text("schedule", s.Key)
	l.Text("id", s.ID.String())
	l.Text("state", s.State.String())
	l.Time("due", record.Time(s.Due))
	l.Text("actor", s.Actor)
	l.Texts("streams", s.Streams)
	l.Uint("events", uint64(s.Events))
	l.Uint("previous", uint64(s.Previous))
	l.Uint("set", uint64(s.Set))
	l.Uint("moved", uint64(s.Moved))
	l.Uint("ended", uint64(s.Ended))
	l.Flag("erased", s.Erased)
	if s.FirstSet > 0 {
		l.Uint("first_set", uint64(s.FirstSet))
	}
	if s.Stop.Since > 0 {
		l.Uint("stopped_by", uint64(s.Stop.Event))
	}
	if s.Reason != 0 {
		l.Text("reason", s.Reason.String())
	}
	DumpRecurrence(l, s.Recurrence)
	if s.Fired > 0 {
		l.Uint("fired", s.Fired)
		l.Time("last_due", s.lastDue())
	}
}

// DumpRecurrence describes a recurrence, unless it is zero.
func DumpRecurrence(l *dump.Line, r firn.Recurrence) {
	switch {
	case r.IsZero():
		return
	case r.Cron == "":
		l.Text("every", r.Every.String())
	default:
		l.Text("cron", r.Cron)
		l.Text("time_zone", r.TimeZone)
	}
	l.Text("catch_up", r.CatchUp.String())
	if !r.Until.IsZero() {
		l.Time("until", r.Until)
	}
}

// ActionName returns the name of an action in dumps.
func ActionName(a firn.ScheduleAction) string {
	return map[firn.ScheduleAction]string{firn.ScheduleSet: "set", firn.ScheduleMove: "move", firn.ScheduleCancel: "cancel"}[a]
}
