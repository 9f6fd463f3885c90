package storetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// erasureTester tests a store that is a [firn.Eraser].
type erasureTester struct {
	scheduleTester
	firn.Eraser
	firn.Snapshots
}

// RunErasures tests what [Random] leaves out: how erasures meet snapshots and schedules. open
// returns an empty store that has snapshots, schedules and erasures, and knows [PersonalFields].
func RunErasures(t *testing.T, open func(t *testing.T) firn.Store) {
	for name, test := range map[string]func(erasureTester){
		"snapshots":  erasureTester.testSnapshots,
		"schedules":  erasureTester.testSchedules,
		"conditions": erasureTester.testConditions,
		"stream":     erasureTester.testStream,
	} {
		t.Run(name, func(t *testing.T) {
			store := open(t)
			test(erasureTester{scheduleTester{&tester{t, store}, store.(firn.Scheduler)}, store.(firn.Eraser), store.(firn.Snapshots)})
		})
	}
}

// paid returns an event whose data and tags belong to the subject idle:1.
func paid() firn.Draft {
	return firn.Draft{ID: firn.NewID(), Type: "Paid", Data: []byte(`{"n":1}`), Tags: []string{"idle:1", "busy:1"}}
}

func (s erasureTester) erases(events, schedules uint64, r firn.EraseRequest) firn.Erasure {
	s.t.Helper()
	e, err := s.Erase(s.t.Context(), r)
	if err != nil || e.Events != events || e.Schedules != schedules {
		s.t.Fatalf("erasing gives %s, %v; want %d events and %d schedules", erasureLine(&e), err, events, schedules)
	}
	return e
}

func (s erasureTester) testSnapshots() {
	ctx, subject := s.t.Context(), firn.EraseRequest{Subject: "idle:1"}
	s.append(firn.To("a-1", firn.Any, draft("T"), paid(), draft("T")), firn.To("b-1", firn.Any, draft("T"), draft("T"), paid()))
	stale := firn.Snapshot{Stream: "b-1", Fold: "f", Revision: 2, State: []byte("1"), ReadAt: s.head()}
	save := func(stream string, revision firn.Revision) {
		s.t.Helper()
		if err := s.SaveSnapshot(ctx, firn.Snapshot{Stream: stream, Fold: "f", Revision: revision, State: []byte("1"), ReadAt: s.head()}); err != nil {
			s.t.Fatal(err)
		}
	}
	save("a-1", 2)
	save("b-1", 1)
	save("b-1", 2)
	s.change("a-1", firn.Truncate{Before: 1})
	s.change("b-1", firn.Truncate{Before: 1})

	_, err := s.Erase(ctx, subject)
	_ = s.want(firn.ErrConflict, err)
	if e := s.erases(2, 0, firn.EraseRequest{Subject: "idle:1", DryRun: true}); !slices.Equal(e.NeedsForce, []string{"a-1"}) {
		s.t.Errorf("force is needed for %q, want a-1", e.NeedsForce)
	}
	subject.Force = true
	s.erases(2, 0, subject)
	_ = s.want(firn.ErrConflict, s.SaveSnapshot(ctx, stale))
	a, errA := s.Load(ctx, firn.LoadQuery{Stream: "a-1"})
	b, errB := s.Load(ctx, firn.LoadQuery{Stream: "b-1"})
	if errA != nil || errB != nil || a.Snapshot != nil || !a.Partial || b.Snapshot == nil || b.Snapshot.Revision != 1 {
		s.t.Fatalf("loaded are %+v, %v and %+v, %v", a, errA, b, errB)
	}
	if tail, err := collect(b.Events); err != nil || len(tail) != 1 || string(tail[0].Data) != "{}" {
		s.t.Errorf("after the snapshot come %+v, %v", tail, err)
	}
	save("b-1", 2)
}

func (s erasureTester) testSchedules() {
	set := firn.ScheduleIn("pay", day, firn.To("b-1", firn.Any, paid()))
	set.Schedule.ID = firn.NewID()
	s.append(set, firn.ScheduleIn("deadline", day, remind("c-1"), firn.Unless(firn.Match{{Tags: []string{"busy:1"}}})))
	s.append(firn.To("a-1", firn.Any, paid()))
	s.erases(1, 2, firn.EraseRequest{Subject: "idle:1"})
	if !s.append(set).Repeated {
		s.t.Error("the retry of an erased setting is no repetition")
	}
	s.append(firn.RescheduleIn("deadline", 0))
	s.ends(firn.ScheduleSkipped, "deadline") // its match has lost the tag, but did happen
	s.append(firn.RescheduleIn("pay", 0))
	s.ends(firn.ScheduleFired, "pay")
	if got := s.read(firn.Query{Stream: "b-1"}); len(got) != 1 || string(got[0].Data) != "{}" || !got[0].Erased {
		s.t.Errorf("the schedule has appended %+v", got)
	}
}

// The rules drop the tags busy:… from the subject's events.
func (s erasureTester) testConditions() {
	tagged := func(tags ...string) firn.Draft {
		d := paid()
		d.Tags = tags
		return d
	}
	s.append(firn.To("a-1", firn.Any, tagged("idle:1", "busy:ann", "busy:shared"), tagged("idle:2", "busy:shared")), firn.To("p-1", firn.Any, tagged("mail:cy", "busy:shared")))
	cases := []struct {
		key, tags, want string
		event           firn.Draft
		state           firn.ScheduleState
	}{
		{"lost", "busy:ann", "$erased", draft("T"), firn.ScheduleCancelled},
		{"own", "busy:new", "$erased", tagged("idle:1", "busy:new"), firn.ScheduleCancelled},
		{"beside the subject", "idle:1 busy:unused busy:ann", "idle:1 $erased", draft("T"), firn.ScheduleCancelled},
		{"of the stream", "mail:cy", "$erased", draft("T"), firn.ScheduleCancelled},
		{"subject", "idle:1", "idle:1", draft("T"), firn.SchedulePending},
		{"shared", "busy:shared", "busy:shared", draft("T"), firn.SchedulePending},
		{"somebody else's", "busy:bo", "busy:bo", draft("T"), firn.SchedulePending},
		{"claimed again", "busy:ann", "busy:ann", tagged("idle:3", "busy:ann"), firn.SchedulePending},
	}
	var sets []firn.Write
	for _, c := range cases {
		set := firn.ScheduleIn(c.key, day, firn.To("b-1", firn.Any, c.event), firn.Unless(firn.Match{{Types: []string{"Verified"}, Tags: strings.Fields(c.tags)}}))
		set.Schedule.ID, sets = firn.NewID(), append(sets, set)
		s.append(set)
	}
	s.erases(1, 3, firn.EraseRequest{Subject: "idle:1"})
	s.erases(1, 1, firn.EraseRequest{Stream: "p-1"})
	for i, c := range cases {
		info, err := s.Schedule(s.t.Context(), c.key)
		if err != nil || info.State != c.state || strings.Join(info.Writes[1].Condition.FailIfEventsMatch[0].Tags, " ") != c.want {
			s.t.Errorf("the schedule %q is %v with the condition %+v, %v", c.key, info.State, info.Writes[1].Condition, err)
		}
		if !s.append(sets[i]).Repeated {
			s.t.Errorf("the retry of the setting of %q is no repetition", c.key)
		}
	}
}

func (s erasureTester) testStream() {
	s.append(firn.To("a-1", firn.Any, paid()), firn.ScheduleIn("pay", day, firn.To("a-1", firn.Any, paid())))
	first := s.erases(1, 1, firn.EraseRequest{Stream: "a-1"})
	_ = s.want(firn.ErrTombstoned, s.readError(firn.Query{Stream: "a-1"}))
	if info := s.ends(firn.ScheduleCancelled, "pay"); len(info.Writes) > 0 && string(info.Writes[0].Drafts[0].Data) != "null" {
		s.t.Errorf("the schedule keeps %+v", info.Writes)
	}
	if again := s.erases(1, 1, firn.EraseRequest{Stream: "a-1"}); !again.Repeated || again.ID != first.ID {
		s.t.Errorf("the second time it is %s", erasureLine(&again))
	}
	if all, err := collect(s.Erasures(s.t.Context(), firn.Consistency{})); err != nil || len(all) != 1 || all[0].ID != first.ID {
		s.t.Errorf("the erasures are %+v, %v", all, err)
	}
}
