package command_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest/vector"
)

func TestScheduleVectors(t *testing.T) {
	appending := func(w firn.Write, allowed ...string) command.Item {
		w.Schedule.ID = id
		writes, err := command.EncodeWrites(firn.Correlated(t.Context(), "checkout"), []firn.Write{w})
		if err != nil {
			t.Fatal(err)
		}
		writes[0].Schedule.Limited, writes[0].Schedule.Allowed = allowed != nil, allowed
		return &command.Append{Actor: []byte("ann"), Writes: writes}
	}
	overdue, paid := firn.To("order-42", firn.At(0), firn.Draft{Type: "Overdue"}), firn.Match{{Types: []string{"Paid"}}}
	shared := appending(firn.CancelSchedule("k"))
	shared.(*command.Append).Writes[0].Schedule.Target = "k\x00\x00\x00\x00\x01"
	due := time.UnixMicro(micros).UTC()
	monthly := appending(firn.ScheduleCron("k", "0 6 1 * *", "Europe/Zurich", firn.To("account-7", firn.Any, firn.Draft{Type: "Due"})))
	monthly.(*command.Append).Writes[0].Schedule.First = due
	edit := appending(firn.ScheduleEvery("k", time.Hour, firn.To("account-7", firn.Any, firn.Draft{Type: "Due"})))
	edited := edit.(*command.Append).Writes[0].Schedule
	edited.First, edited.Follows = due.Add(time.Hour), due
	seen := appending(firn.CancelSchedule("k"))
	seen.(*command.Append).Writes[0].Schedule.Seen = 300
	var made []vector.Vector
	for name, item := range map[string]command.Item{
		"set-in-an-hour": appending(firn.ScheduleIn("k", time.Hour, overdue, firn.Unless(paid))),
		"move":           appending(firn.RescheduleAt("k", time.UnixMicro(micros).UTC())),
		"cancel-pending": appending(firn.CancelSchedule("k").RequirePending(), "order-42"),
		"cancel-target":  shared,
		"review":         &command.ReviewSchedules{},
		"review-key":     &command.ReviewSchedules{Key: "k"},
		"pause":          &command.PauseSchedules{Paused: true},
		"set-cron":       monthly,
		"set-follows":    edit,
		"cancel-seen":    seen,
		"fire-dated":     &command.Fire{Defined: 3, Firings: []command.Firing{{Key: "l", Position: 7, Advance: &command.Advance{Due: due}}}, Dated: true},
		"fire-recurring": &command.Fire{Defined: 3, Firings: []command.Firing{
			{Key: "k", Position: 300}, {Key: "l", Position: 7, Advance: &command.Advance{Due: due, Missed: 2, Next: due.Add(time.Hour)}},
		}},
		"fire": &command.Fire{Defined: 3, Firings: []command.Firing{
			{Key: "k", Position: 300}, {Key: "l", Position: 7, Refusal: firn.Errorf(firn.ErrForbidden, "no")},
		}},
	} {
		b := command.AppendItem(nil, item)
		if parsed, err := command.ParseItem(b); err != nil || !bytes.Equal(command.AppendItem(nil, parsed), b) {
			t.Errorf("%s is read as %+v (%v)", name, parsed, err)
		}
		made = append(made, vector.Vector{Name: name, Fields: []vector.Field{vector.Expect("ok")}, Bytes: encode([]command.Item{item})})
	}
	vector.Check(t, "testdata/schedules", made)
}
