package console

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

type schedulesView struct {
	jsonapi.SchedulePage
	Status               firn.ScheduleStatus
	States               []string
	State, Prefix, Order string
	NextPage             string
}

// Remaining says how long it is until a due time, or since it.
func (s schedulesView) Remaining(due time.Time) string {
	left := due.Sub(s.Status.Now)
	if left <= 0 {
		return span(left.Abs()) + " overdue"
	}
	// span rounds down, and would show 13 days for what was just set to 14.
	for _, unit := range []time.Duration{time.Minute, time.Hour, 24 * time.Hour} {
		if left > 2*unit {
			left = left.Round(unit)
		}
	}
	return "in " + span(left)
}

func showSchedules(v *visit) (_ answer, err error) {
	s := schedulesView{
		States: []string{"pending", "failed", "skipped", "fired", "cancelled"},
		State:  cmp.Or(v.param("state"), "pending"), Prefix: v.param("prefix"), Order: v.param("order"),
	}
	if s.Status, err = get[firn.ScheduleStatus](v, "/v1/schedules/status"); err != nil {
		return nil, err
	}
	filter, order := params{"state": s.State, "prefix": s.Prefix, "after": v.param("after")}, params{"order": s.Order}
	if s.SchedulePage, err = get[jsonapi.SchedulePage](v, "/v1/schedules", filter, params{"by-key": s.Order == "key", "limit": eventsPerPage}); err != nil {
		return nil, err
	}
	s.NextPage = link("schedules", filter, order, params{"after": s.Next})
	return page{template: "schedules", data: s, Title: "Schedules", Section: "schedules", Poll: link("schedules", filter, order)}, nil
}

type scheduleView struct {
	jsonapi.Schedule
	Events, Conditions json.RawMessage
	Commands           commands
	mayChange          bool

	Do      string // the viewer's change: move, retry, edit or cancel; "": none
	Typed   jsonapi.EditScheduleRequest
	Problem error // with the viewer's change
}

func (s *scheduleView) page() page {
	return page{template: "schedule", data: s, status: formStatus(s.Problem), Title: s.Key, Section: "schedules", Poll: link("schedule", params{"key": s.Key, "id": s.ID})}
}

func showSchedule(v *visit) (answer, error) {
	s, err := readSchedule(v)
	if err != nil {
		return nil, err
	}
	return s.page(), nil
}

func readSchedule(v *visit) (*scheduleView, error) {
	key := v.param("key")
	if key == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "the URL requires a schedule; choose one from the list of schedules")
	}
	route := link("/v1/schedule", params{"key": key})
	s, err := get[scheduleView](v, route)
	if id := v.param("id"); id != "" && id != s.ID.String() { // several teams may have the key
		byID := link("/v1/schedule", params{"key": id})
		if listed, missing := get[scheduleView](v, byID); missing == nil {
			s, key, route, err = listed, id, byID, nil
		}
	}
	if err != nil {
		return nil, err
	}
	s.Do, s.Typed = v.param("do"), jsonapi.EditScheduleRequest{
		Due: v.param("due"), Every: v.param("every"), Cron: v.param("cron"), TimeZone: v.param("zone"), CatchUp: v.param("catch-up"), Until: v.param("until"),
	}
	s.mayChange = v.viewer.mayChange(&s.Schedule)
	lines := []string{streamCommand(key, "schedule", "show")}
	if s.MayMove() {
		lines = append(lines, streamCommand(key, "schedule", "move", "--due", "1d"), streamCommand(key, "schedule", "delete"))
	} else if s.MayCancel() {
		lines = append(lines, streamCommand(key, "schedule", "retry"), streamCommand(key, "schedule", "delete"))
	}
	s.Commands = v.commands(route, lines...)
	return &s, nil
}
