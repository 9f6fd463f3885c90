package storetest

import (
	"errors"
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
		"prefix":     erasureTester.testPrefix,
		"findings":   erasureTester.testFindings,
		"traces":     erasureTester.testTraces,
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
	_, err := s.Erase(s.t.Context(), firn.EraseRequest{Stream: "p-1"})
	_ = s.want(firn.ErrConflict, err) // it cancels an event for b-1
	s.erases(1, 1, firn.EraseRequest{Stream: "p-1", Force: true})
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

func (s erasureTester) testPrefix() {
	ctx, shared := s.t.Context(), paid()
	shared.Tags = append(shared.Tags, "idle:2")
	s.append(firn.To("north-1", firn.Any, shared), firn.To("south-1", firn.Any, paid()))
	unless := firn.Unless(firn.Match{{Types: []string{"Verified"}, Tags: []string{"busy:1"}}})
	for _, tenant := range []string{"north", "south"} {
		s.append(firn.ScheduleIn(tenant, day, firn.To(tenant+"-2", firn.Any, paid()), unless))
	}
	s.append(firn.ScheduleIn("reminder", day, remind("south-3"), unless))
	if err := s.SaveSnapshot(ctx, firn.Snapshot{Stream: "south-1", Fold: "f", State: []byte("1"), ReadAt: s.head()}); err != nil {
		s.t.Fatal(err)
	}
	_, err := s.Erase(ctx, firn.EraseRequest{Subject: "idle:1", Prefix: "north-"})
	_ = s.want(firn.ErrConflict, err) // idle:2 loses its data too
	plan := s.erases(1, 1, firn.EraseRequest{Subject: "idle:1", Prefix: "north-", DryRun: true, Force: true})
	if !slices.Equal(plan.Streams, []string{"north-1", "north-2"}) || plan.StreamCount != 2 || plan.SharedEvents != 1 {
		s.t.Errorf("the dry run is %s", erasureLine(&plan))
	}
	north := s.erases(1, 1, firn.EraseRequest{Subject: "idle:1", Prefix: "north-", Force: true})
	s.ends(firn.ScheduleCancelled, "north")
	for _, key := range []string{"south", "reminder"} {
		if info, err := s.Schedule(ctx, key); err != nil || info.State != firn.SchedulePending {
			s.t.Errorf("the other tenant's schedule is %+v, %v", info, err)
		}
	}
	if south, err := s.Load(ctx, firn.LoadQuery{Stream: "south-1"}); err != nil || south.Snapshot == nil {
		s.t.Errorf("the other tenant has lost its snapshot: %v", err)
	}
	_ = s.want(firn.ErrNotFound, s.readError(firn.Query{Stream: firn.LifeStream("south-1")})) // so its followers are told nothing
	for kind, r := range map[firn.Kind]firn.EraseRequest{
		firn.ErrIDReused: {ID: north.ID, Subject: "idle:1"},
		firn.ErrNotFound: {Subject: "idle:1", Prefix: "west-"},
		firn.ErrInvalid:  {Stream: "south-1", Prefix: "north-"},
	} {
		_, err := s.Erase(ctx, r)
		_ = s.want(kind, err)
	}
	if south := s.erases(1, 2, firn.EraseRequest{Subject: "idle:1", Prefix: "south-"}); south.Repeated || south.Prefix != "south-" {
		s.t.Errorf("the other tenant's erasure is %s", erasureLine(&south))
	}
}

// The event loses the subject's tag, so only the record leads a repetition to it.
func (s erasureTester) testFindings() {
	d := paid()
	d.Data, d.Metadata = []byte(`{"name":"Ada Vale"}`), []byte(`{"imported":{"who":"Ada Vale"}}`)
	s.append(firn.To("a-1", firn.Any, d))
	want := firn.ErasureFinding{Kind: firn.FindingValueRemains, Type: "Paid", Path: "metadata /imported/who", Events: 1, Positions: []firn.Position{s.head()}}
	if e, err := s.Erase(s.t.Context(), firn.EraseRequest{Subject: "idle:1", Force: true}); !errors.Is(err, firn.ErrIncomplete) || !e.Finished.IsZero() {
		s.t.Errorf("an erasure that would lose track of a value gives %s, %v", erasureLine(&e), err)
	}
	for _, dryRun := range []bool{true, false, false} {
		if e := s.erases(1, 0, firn.EraseRequest{Subject: "idle:1", DryRun: dryRun, AcceptFindings: true}); len(e.Findings) != 1 || !e.Findings[0].Equal(want) {
			s.t.Errorf("the erasure is %s", erasureLine(&e))
		}
	}
	s.erases(1, 0, firn.EraseRequest{Stream: "a-1"})
	s.erases(1, 0, firn.EraseRequest{Subject: "idle:1"})
	if all, err := collect(s.Erasures(s.t.Context(), firn.Consistency{})); err != nil || !all[0].Checked || len(all[0].Findings) > 0 {
		s.t.Errorf("once the value is gone, the erasures are %+v, %v", all, err)
	}
}

func (s erasureTester) testTraces() {
	for _, stream := range []string{"a-1", "b-1"} {
		for _, w := range []firn.Write{firn.ScheduleIn(stream, day, remind(stream)), firn.RescheduleIn(stream, 2*day), firn.RescheduleIn(stream, day)} {
			w.Schedule.CorrelationID, w.Schedule.CausationID = stream, "!"
			s.append(w)
		}
	}
	s.erases(0, 1, firn.EraseRequest{Stream: "a-1"})
	left := ""
	for _, e := range s.read(firn.Query{Stream: firn.SchedulesStream}) {
		left += e.CorrelationID + e.CausationID
	}
	if left != "b-1!b-1!b-1!" {
		s.t.Errorf("the ids %q are left", left)
	}
}
