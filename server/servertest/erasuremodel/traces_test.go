//go:build integration

package erasuremodel_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/erasure"
)

func TestTracesOfScavengedSchedules(t *testing.T) {
	s, ctx := open(t), t.Context()
	for _, c := range []struct {
		stream string
		due    time.Duration
		life   firn.Life
	}{
		{"tombstoned", time.Hour, firn.Tombstone{}},
		{"deleted", 0, firn.Delete{}},
		{"pending", time.Hour, firn.Delete{}},
		{"readable", 0, firn.Truncate{Before: 1}},
	} {
		w := firn.ScheduleIn(c.stream, c.due, firn.To(c.stream, firn.Any, firn.Draft{Type: "Due"}))
		w.Schedule.CorrelationID = c.stream
		if _, err := s.Append(ctx, firn.To(c.stream, firn.Any, firn.Draft{Type: "Begun"}), w); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Change(ctx, c.stream, firn.Any, c.life); err != nil {
			t.Fatal(err)
		}
	}
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	for _, work := range []bool{true, false} {
		through, err := erasure.New(s.Engine(), s.propose, s.now).EraseScavengedTraces(ctx, "")
		if err != nil || (through > 0) != work {
			t.Fatalf("through %d, %v", through, err)
		}
		s.Restart()
	}
	var left []string
	for e, err := range s.Read(ctx, firn.Query{Stream: firn.SchedulesStream}) {
		if err != nil {
			t.Fatal(err)
		}
		left = append(left, e.CorrelationID)
	}
	if strings.Join(left, ",") != ",,pending,readable" {
		t.Errorf("the correlation ids are %q", left)
	}
}
