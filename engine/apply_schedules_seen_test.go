//go:build integration

package engine_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func (s *scheduling) applySeen(w firn.Write, seen firn.Position) *firn.Error {
	encoded, err := command.EncodeWrites(s.t.Context(), []firn.Write{w})
	s.must(err)
	encoded[0].Schedule.Seen = seen
	s.must(s.Engine().PlanRecurrence(encoded[0].Schedule, s.now))
	return s.Apply(&command.Append{Writes: encoded})[0].Err
}

func TestOnlyFiringsLeaveAScheduleAsItWasSeen(t *testing.T) {
	s := openScheduling(t)
	set := firn.ScheduleEvery("k", time.Hour, dueEvent("fee-1", ""))
	if err := s.applySeen(set, 0); err != nil {
		t.Fatal(err)
	}
	fireTwice := func() {
		for range 2 {
			s.now = s.show("k").Due
			s.do(s.due())
		}
	}
	for _, c := range []struct {
		change firn.Write
		want   string
	}{{firn.RescheduleIn("k", time.Minute), "moved"}, {set, "replaced"}, {firn.CancelSchedule("k"), "cancelled"}} {
		seen := s.show("k").Position
		fireTwice()
		if err := s.applySeen(c.change, seen); err != nil {
			t.Fatalf("after firings: %v", err)
		}
		if s.show("k").State == firn.SchedulePending {
			fireTwice()
		}
		if err := s.applySeen(firn.CancelSchedule("k"), seen); err == nil || err.Kind != firn.ErrConflict || !strings.Contains(err.Message, c.want) {
			t.Errorf("got %v; want a conflict because it was %s", err, c.want)
		}
	}
}

func TestSeenNeedsItsClusterVersion(t *testing.T) {
	s := openSchedulingAt(t, command.VersionSeenSchedules-1)
	if err := s.applySeen(firn.CancelSchedule("k"), 1); err == nil || err.Kind != firn.ErrInvalid {
		t.Errorf("got %v; want ErrInvalid", err)
	}
}
