package console

import (
	"fmt"

	"github.com/firndb/firn"
)

func (s *scheduleView) MayMove() bool { return s.mayChange && s.State == "pending" }

func (s *scheduleView) MayCancel() bool {
	return s.mayChange && (s.State == "pending" || s.State == "failed")
}

// MayRetry needs all of the schedule's events.
func (s *scheduleView) MayRetry() bool {
	hasEvents := !s.Withheld && string(s.Events) != "[]"
	return s.mayChange && hasEvents && (s.State == "failed" || s.State == "skipped")
}

// Seen is what a form sends to name the schedule as the viewer saw it.
func (s *scheduleView) Seen() params { return params{"key": s.Key, "id": s.ID, "seen": s.Position} }

func confirmCancel(v *visit) (answer, error) {
	s, err := readSchedule(v)
	if err != nil {
		return nil, err
	}
	p := s.page()
	if s.MayCancel() {
		p.template = "cancel"
	}
	return p, nil
}

func changeSchedule(v *visit) (answer, error) {
	s, err := readSchedule(v)
	if err != nil {
		return nil, err
	}
	s.NewDue = v.param("due")
	done, err := s.change(v)
	if isAny(err, firn.ErrUnauthenticated) {
		return nil, err
	}
	if s.Problem = err; err != nil {
		return s.page(), nil
	}
	return redirect(link("schedule", params{"key": s.Key, "id": done.ID})), nil
}

func (s *scheduleView) change(v *visit) (none firn.ScheduleResult, err error) {
	action := v.param("do")
	request := map[string]any{"key": s.ID} // several teams may have the key
	switch action {
	case "move":
		request["due"], request["require_pending"] = s.NewDue, true
	case "retry":
		request["due"] = s.NewDue
	case "cancel":
	default:
		return none, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose retry, move or cancel", action)
	}
	stillRecurs := s.Repeats() != "" && s.MayMove() && v.param("id") == s.ID.String() // each firing changes its position
	endsSeries := stillRecurs && action == "cancel"
	if v.param("seen") != fmt.Sprint(s.Position) && !endsSeries {
		return none, firn.Errorf(firn.ErrConflict, "the schedule has changed since you opened it, so this request did nothing; check its new state below")
	}
	return post[firn.ScheduleResult](v, "/v1/schedule/"+action, request)
}
