package output

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonline"
)

// Schedule returns the fields of a schedule, without its events.
func Schedule(s *firn.ScheduleInfo) []Field {
	fields := []Field{Text("key", s.Key), Text("state", s.State.String()), Time("due", s.Due)}
	// Only some cancelled schedules have a reason, and all rows of a list need the same columns.
	refused := s.Reason != nil && s.State != firn.ScheduleCancelled
	if refused {
		fields = append(fields, Text("reason_kind", s.Reason.Kind.String()))
	}
	fields = append(fields, List("streams", s.Streams), Number("event_count", s.Events), Number("position", s.Position),
		TextOrNull("actor", s.Actor), Text("id", s.ID.String()))
	if refused {
		fields = append(fields, Text("reason", s.Reason.Message))
	}
	return fields
}

// ScheduleResult returns the fields of what setting, moving or cancelling has answered.
func ScheduleResult(r *firn.ScheduleResult) []Field {
	position, id := TextOrNull("position", ""), TextOrNull("id", "")
	if r.State != firn.ScheduleNone {
		position, id = Number("position", r.Position), Text("id", r.ID.String())
	}
	return []Field{
		Text("key", r.Key), Text("state", r.State.String()), Time("due", r.Due), position, id, Bool("overdue", r.Overdue), Bool("repeated", r.Repeated),
	}
}

// Objects is a list of objects, for JSON.
func Objects[T any](name string, items []T, fields func(*T) []Field) Field {
	lines := make([][]byte, len(items))
	for i := range items {
		lines[i] = ObjectLine(fields(&items[i]))
	}
	return JSON(name, jsonline.List(lines))
}
