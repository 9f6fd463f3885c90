package output

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Schedule returns the fields of a schedule, without its events. They are in another order
// than over HTTP, and "withheld" is a note on standard error.
func Schedule(s *firn.ScheduleInfo) []Field {
	// Only some cancelled schedules have a reason, and all rows of a list need the same columns.
	if s.Reason == nil || s.State == firn.ScheduleCancelled {
		return Fields(jsonapi.ScheduleOf(s), "key", "state", "due", "streams", "event_count", "position", "actor", "id")
	}
	return Fields(jsonapi.ScheduleOf(s), "key", "state", "due", "reason_kind", "streams", "event_count", "position", "actor", "id", "reason")
}

// ScheduleRow is like Schedule, for a list in a format. Only JSON lets some rows have more fields.
func ScheduleRow(s *firn.ScheduleInfo, format string) []Field {
	fields := Schedule(s)
	switch {
	case format == "json":
		return append(fields, Recurrence(s)...)
	case format == "table" && !s.Recurrence.IsZero():
		fields[1] = Text("state", s.State.String()+" ("+jsonapi.ScheduleOf(s).Repeats()+")")
	}
	return fields
}

// ScheduleResult returns the fields of what setting, moving or cancelling has answered.
func ScheduleResult(r *firn.ScheduleResult) []Field {
	fields := Fields(r)
	return slices.DeleteFunc(fields, func(f Field) bool {
		return f.name == "doomed" && r.Doomed == "" || f.name == "warning" && r.Warning == ""
	})
}

// Recurrence returns the further fields of a recurring schedule.
func Recurrence(s *firn.ScheduleInfo) []Field {
	if s.Recurrence.IsZero() {
		return nil
	}
	names := []string{"every"}
	if s.Recurrence.Cron != "" {
		names = []string{"cron", "time_zone"}
	}
	return append(Fields(jsonapi.ScheduleOf(s), append(names, "catch_up", "until", "last_due")...), Number("fired", s.Fired))
}

// Objects is a list of objects, for JSON.
func Objects[T any](name string, items []T, fields func(*T) []Field) Field {
	lines := make([][]byte, len(items))
	for i := range items {
		lines[i] = ObjectLine(fields(&items[i]))
	}
	return JSON(name, jsonline.List(lines))
}
