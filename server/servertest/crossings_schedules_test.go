//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// The steps of TestCrossings with schedules. Each is due far in the future, and fires in the step
// that moves it to now.

const farAway = 1000 * time.Hour

type modelSchedule struct {
	key       string // teams may choose the same
	id        firn.ID
	user      string // who set it
	setAfter  int    // the number of events before its setting
	event     modelEvent
	expected  int             // the revision that the event must get; -1: any
	condition *modelCondition // nil: none

	obstacle string // the first thing since the setting for which it must be skipped; "": none
}

func (s *modelSchedule) String() string {
	return fmt.Sprintf("%s of %s (%v at revision %d, %v)", s.key, s.user, s.event, s.expected, s.condition)
}

func (s *modelSchedule) noteDelete(stream string) {
	if s.obstacle == "" && stream == s.event.stream {
		s.obstacle = "its stream was deleted"
	}
}

func (s *modelSchedule) observe(m *storeModel) {
	if s.obstacle != "" || s.condition == nil {
		return
	}
	if e, found := m.firstMatch(*s.condition); found {
		s.obstacle = fmt.Sprintf("%v was visible and matched", e)
		return
	}
	// An event that came after the setting counts even if it was hidden before a rename or a rule
	// made it match, unless a scavenge lies in between.
	for _, e := range m.events[max(s.setAfter, m.scavengedAfter):] {
		if m.matches(s.condition.unless, e) {
			s.obstacle = fmt.Sprintf("%v came after the setting and matched", e)
		}
	}
}

// refusals returns the errors for a user who may not make the schedule's append.
func (s *modelSchedule) refusals(user modelUser) []firn.Kind {
	refusals := user.refusals(user.covers(s.event.stream))
	if refusals == nil && s.condition != nil {
		return user.refusalsForWhole(s.condition.unless)
	}
	return refusals
}

// refusalsOfSetting also has those for a schedule that could never fire, or would replace one for another stream.
func (s *modelSchedule) refusalsOfSetting(m *storeModel) []firn.Kind {
	if refusals := s.refusals(m.users[s.user]); refusals != nil {
		return refusals
	}
	for _, old := range m.schedules {
		if old.key == s.key && teamOf(old.event.stream) == teamOf(s.event.stream) && old.event.stream != s.event.stream {
			return []firn.Kind{firn.ErrConflict}
		}
	}
	if s.condition != nil {
		if _, found := m.firstMatch(*s.condition); found {
			return []firn.Kind{firn.ErrInvalid}
		}
	}
	return nil
}

// verdict returns what becomes of the schedule if it is due now.
func (s *modelSchedule) verdict(m *storeModel) (state firn.ScheduleState, why string) {
	switch stream := m.streams[s.event.stream]; {
	case s.refusals(m.users[s.user]) != nil:
		return firn.ScheduleFailed, "its user has lost a right"
	case stream.tombstoned:
		return firn.ScheduleFailed, "its stream is tombstoned"
	case s.obstacle != "":
		return firn.ScheduleSkipped, s.obstacle
	case s.expected >= 0 && s.expected != stream.next:
		return firn.ScheduleSkipped, "its stream has moved on"
	}
	return firn.ScheduleFired, "nothing stands in its way"
}

// changeSchedule gives the operation an id, so that it can be repeated.
func (x *crossing) changeSchedule(r crossingRoute, w firn.Write) {
	w.Schedule.ID = firn.NewID()
	x.expect(x.write(r, w))
}

// nameFor returns how a user names the schedule. An admin sees those of all teams, so it needs the id.
func (s *modelSchedule) nameFor(user string) string {
	if user == "admin" {
		return s.id.String()
	}
	return s.key
}

func (x *crossing) setSchedule() {
	s := &modelSchedule{id: firn.NewID(), setAfter: len(x.model.events), event: x.newEvent(x.stream()), expected: -1}
	s.user = x.userFor(s.event.stream)
	writes := []firn.Write{writeOf(s.event)}
	if next := x.model.streams[s.event.stream].next; next > 0 && x.oneIn(6) {
		s.expected, writes[0].Expect = next, firn.At(firn.Revision(next-1))
	} else if !x.oneIn(5) {
		s.condition = new(modelCondition)
		*s.condition, s.user = x.condition(s.event.stream)
		writes = append(writes, s.condition.write())
	}
	team := teamOf(s.event.stream)
	s.key = fmt.Sprint(s.event.stream, "/", x.random.IntN(3))
	if s.user == team && x.model.users[team].denied == "" { // it sees all schedules of its team, and no others
		s.key = fmt.Sprint("shared/", x.random.IntN(2))
	}
	r := x.route(s.user, byTCP, byHTTP)
	x.say("%v sets the schedule %v", r, s)
	setting := firn.ScheduleIn(s.key, farAway, writes...)
	setting.Schedule.ID = s.id
	err := x.write(r, setting)
	if errors.Is(err, firn.ErrConflict) && strings.Contains(err.Error(), "has a failed schedule") { // the model forgets these
		return
	}
	if x.expect(err, s.refusalsOfSetting(x.model)...) {
		x.forgetSchedule(s)
		x.model.schedules = append(x.model.schedules, s)
	}
}

// forgetSchedule removes the schedule of the same team with the same key.
func (x *crossing) forgetSchedule(like *modelSchedule) {
	x.model.schedules = slices.DeleteFunc(x.model.schedules, func(s *modelSchedule) bool {
		return s.key == like.key && teamOf(s.event.stream) == teamOf(like.event.stream)
	})
}

// listSchedules checks that a user sees the pending schedules of its streams, and no others.
func (x *crossing) listSchedules() {
	r := x.route(oneOf(x, crossingUsers...), byTCP)
	x.say("%v lists the schedules", r)
	var got, want []string
	err := x.call(r, func(d crossingDoor) error {
		got = nil
		for info, err := range d.(tcpDoor).db.Schedules(x.ctx, firn.ScheduleQuery{State: firn.SchedulePending}) {
			if err != nil {
				return err
			}
			got = append(got, fmt.Sprint(info.Key, " of ", strings.TrimSuffix(info.Actor, "::ann"), " for ", info.Streams))
		}
		return nil
	})
	user := x.model.users[r.user]
	x.expect(err, user.refusals(true)...)
	for _, s := range x.model.schedules {
		if user.covers(s.event.stream) {
			want = append(want, fmt.Sprint(s.key, " of ", s.user, " for ", []string{s.event.stream}))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		x.fail("the pending schedules are %q, but must be %q", got, want)
	}
}

// pendingSchedule chooses a schedule, and a route by which it can be changed. It leaves a few
// pending, so that much happens between their setting and their firing.
func (x *crossing) pendingSchedule() (*modelSchedule, crossingRoute) {
	if len(x.model.schedules) < 3 {
		return nil, crossingRoute{}
	}
	s := oneOf(x, x.model.schedules...)
	if x.model.users[s.user].covers(s.event.stream) {
		return s, x.route(s.user, byTCP, byHTTP)
	}
	return s, x.route("admin", byTCP, byHTTP)
}

func (x *crossing) postponeSchedule() {
	if s, r := x.pendingSchedule(); s != nil {
		x.say("%v postpones the schedule %v", r, s)
		x.changeSchedule(r, firn.RescheduleIn(s.nameFor(r.user), farAway))
	}
}

func (x *crossing) cancelSchedule() {
	if s, r := x.pendingSchedule(); s != nil {
		x.say("%v cancels the schedule %v", r, s)
		x.changeSchedule(r, firn.CancelSchedule(s.nameFor(r.user)))
		x.checkScheduleEnds(s, firn.ScheduleCancelled, "it was cancelled")
	}
}

func (x *crossing) fireSchedule() {
	s, r := x.pendingSchedule()
	if s == nil {
		return
	}
	want, why := s.verdict(x.model)
	x.say("%v makes the schedule %v due; %v: %s", r, s, want, why)
	x.changeSchedule(r, firn.RescheduleIn(s.nameFor(r.user), 0))
	x.checkScheduleEnds(s, want, why)
	if want == firn.ScheduleFired {
		x.model.append(s.event)
	}
}

func (x *crossing) checkScheduleEnds(s *modelSchedule, want firn.ScheduleState, why string) {
	var info firn.ScheduleInfo
	x.await("the schedule ends", func() bool {
		var err error
		info, err = x.nodes.admin.Schedule(x.ctx, s.nameFor("admin"))
		return x.expect(err) && info.State != firn.SchedulePending
	})
	if info.State != want {
		x.fail("the schedule has ended as %v (reason: %v), but must end as %v: %s", info.State, info.Reason, want, why)
	}
	x.forgetSchedule(s)
}
