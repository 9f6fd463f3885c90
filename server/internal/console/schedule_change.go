package console

import (
	"cmp"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/sleep"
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

func (s *scheduleView) MayEdit() bool { return s.MayMove() && s.Repeats() != "" && !s.Withheld }

// Edited returns the values of the form that edits the schedule.
func (s *scheduleView) Edited() jsonapi.EditScheduleRequest {
	if s.Do == "edit" {
		return s.Typed
	}
	r := jsonapi.EditScheduleRequest{Every: s.Every, Cron: s.Cron, TimeZone: s.TimeZone, CatchUp: s.CatchUp}
	if !s.Until.IsZero() {
		r.Until = firnTime(s.Until)
	}
	return r
}

// scheduleChange is a move, a retry, an edit or a cancellation.
type scheduleChange struct {
	*scheduleView
	At      string // the typed due time as a timestamp, once the viewer was asked
	Preview jsonapi.SchedulePreview
}

func readScheduleChange(v *visit) (*scheduleChange, error) {
	if do := v.param("do"); !slices.Contains([]string{"move", "retry", "edit", "cancel"}, do) {
		return nil, firn.Errorf(firn.ErrInvalid, "the action %.20q is unknown; choose move, retry, edit or cancel", do)
	}
	s, err := readSchedule(v)
	return &scheduleChange{scheduleView: s, At: v.param("at")}, err
}

// Fields are the change as the viewer has typed it.
func (c *scheduleChange) Fields() params {
	t := c.Typed
	return params{"key": c.Key, "id": c.ID, "do": c.Do, "due": t.Due, "every": t.Every, "cron": t.Cron, "zone": t.TimeZone, "catch-up": t.CatchUp, "until": t.Until}
}

func (c *scheduleChange) Back() string { return link("schedule", c.Fields()) }

func (c *scheduleChange) ask(v *visit) (page, error) {
	if c.Do != "cancel" {
		if err := c.preview(v, ""); err != nil {
			return c.refused(ignore(err, firn.ErrConflict)) // the page shows how it has ended
		}
	} else if !c.MayCancel() {
		return c.page(), nil
	}
	return page{template: "reschedule", data: c, Title: c.Key, Section: "schedules"}, nil
}

func (c *scheduleChange) apply(v *visit, plan string) (answer, error) {
	if c.Do != "cancel" && v.param("asked") == "" {
		if err := c.preview(v, plan); err != nil {
			return c.failed(err)
		}
		if isOrdinary := c.Do == "move" && c.Repeats() == "" && !c.Preview.AtOnce; !isOrdinary {
			return redirect(link("reschedule", c.Fields())), nil
		}
		plan = c.Preview.Schedule.Plan
	}
	done, err := postSchedule[firn.ScheduleResult](v, "/v1/schedule/"+c.Do, c.request(plan))
	if err != nil {
		return c.failed(err)
	}
	return redirect(link("schedule", params{"key": c.Key, "id": done.ID})), nil
}

// preview also fixes the due time, which may have been typed as a length of time.
func (c *scheduleChange) preview(v *visit, plan string) (err error) {
	c.Preview, err = postSchedule[jsonapi.SchedulePreview](v, "/v1/schedule/preview?action="+c.Do, c.request(plan))
	if err == nil && c.Typed.Due != "" {
		c.At = firnTime(c.Preview.Schedule.Due)
	}
	return err
}

func (c *scheduleChange) request(plan string) jsonapi.EditScheduleRequest {
	r := c.Typed
	r.Key, r.Due, r.Plan = c.ID.String(), cmp.Or(c.At, r.Due), plan // several teams may have the key
	return r
}

// failed leaves a conflict to confirm, which asks again.
func (c *scheduleChange) failed(err error) (answer, error) {
	if isAny(err, firn.ErrConflict) {
		return nil, err
	}
	return c.refused(err)
}

// refused shows the form again, with what was typed.
func (c *scheduleChange) refused(err error) (page, error) {
	if isAny(err, firn.ErrUnauthenticated) {
		return page{}, err
	}
	c.Problem = err
	return c.page(), nil
}

// postSchedule tries again while the schedule is firing, which a frequent one often is.
func postSchedule[T any](v *visit, target string, request jsonapi.EditScheduleRequest) (T, error) {
	const firingTime = 6 * time.Second // then the node says that it is overdue
	for start := time.Now(); ; {
		result, err := post[T](v, target, request)
		if !isAny(err, firn.ErrBusy) || time.Since(start) > firingTime || sleep.For(v.r.Context(), retryPause) != nil {
			return result, err
		}
	}
}
