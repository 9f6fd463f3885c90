//go:build integration

package engine_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/enginetest/vector"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// scheduling is an engine with a clock that is moved by hand. The test is its leader.
type scheduling struct {
	*enginetest.Store
	t   testing.TB
	now time.Time
}

func openScheduling(t testing.TB) *scheduling { return openSchedulingAt(t, command.VersionNow) }

func openSchedulingAt(t testing.TB, version uint64) *scheduling {
	s := &scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	s.Store = enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 32}, Now: func() time.Time { return s.now }})
	s.Apply(&command.Version{To: version})
	return s
}

func (s *scheduling) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scheduling) item(writes ...firn.Write) *command.Append {
	encoded, err := command.EncodeWrites(s.t.Context(), writes)
	s.must(err)
	_, ops := command.SplitSchedules(encoded)
	for _, op := range ops {
		s.must(s.Engine().PlanRecurrence(op, s.now))
	}
	return &command.Append{Writes: encoded}
}

func (s *scheduling) due() *command.Fire {
	fire, err := enginetest.Due(s.Engine(), s.now, func(*engine.DueSchedule) *firn.Error { return nil })
	s.must(err)
	return fire
}

func (s *scheduling) show(key string) firn.ScheduleInfo {
	info, err := s.Engine().Schedule(engine.ScheduleCaller{}, key)
	s.must(err)
	return info
}

// keys returns the keys of schedules with their values.
func (s *scheduling) keys() map[string]string {
	it, err := s.Engine().DB().NewIter(&pebbledb.IterOptions{LowerBound: []byte("w"), UpperBound: []byte("x")})
	s.must(err)
	all := map[string]string{}
	for it.First(); it.Valid(); it.Next() {
		all[string(it.Key())] = string(it.Value())
	}
	s.must(it.Close())
	return all
}

// cutCopy returns a copy of the store that was cut at a position.
func (s *scheduling) cutCopy(to firn.Position) (*engine.Engine, error) {
	dir, o := rand.Text(), engine.Options{FS: s.FS(), CacheBytes: 1 << 20}
	_, err := s.Engine().Checkpoint(engine.DataDir(o.FS, dir))
	s.must(err)
	if err := engine.Cut(dir, o, to, nil); err != nil {
		return nil, err
	}
	e, err := engine.Open(dir, o)
	s.must(err)
	s.t.Cleanup(func() { s.must(e.Close()) })
	if report, err := e.Verify(s.t.Context(), nil); err != nil || len(report.Faults) > 0 {
		s.t.Fatalf("cut at %d: %v %v", to, report.Faults, err)
	}
	return e, nil
}

func dueEvent(stream, data string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: "Due", Data: []byte(data)})
}

// What comes between the leader's look and its proposal wins, also in the same entry.
func TestOutdatedFire(t *testing.T) {
	s := openScheduling(t)
	for name, between := range map[string]func() command.Item{
		"cancelled": func() command.Item { return s.item(firn.CancelSchedule("k")) },
		"moved":     func() command.Item { return s.item(firn.RescheduleIn("k", time.Hour)) },
		"replaced":  func() command.Item { return s.item(firn.ScheduleIn("k", 0, dueEvent("other-1", "")).RequirePending()) },
		"fired":     func() command.Item { return s.due() },
		"paused":    func() command.Item { return &command.PauseSchedules{Paused: true} },
		"defined": func() command.Item {
			return &command.Define{ID: firn.NewID(), Class: command.ClassSchema, Name: []byte("s"), Body: []byte("{}")}
		},
		"the clock is set back": func() command.Item {
			s.now = s.now.Add(-time.Microsecond)
			return s.item(dueEvent("other-1", ""))
		},
	} {
		s.Apply(&command.PauseSchedules{}, s.item(firn.ScheduleIn("k", 0, dueEvent("a-1", ""))))
		fire := s.due()
		if results := s.Apply(between(), fire); results[0].Err != nil || results[1].Appended.Schedules != nil {
			t.Errorf("%s: the results are %+v", name, results)
		}
	}
}

func TestGroupsDoNotDelayFiring(t *testing.T) {
	s := openScheduling(t)
	s.Apply(s.item(firn.ScheduleIn("k", 0, dueEvent("a-1", ""))))
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("g"), Body: []byte("{}")}, s.due())
	if info := s.show("k"); info.State != firn.ScheduleFired {
		t.Errorf("the schedule is %+v", info)
	}
}

func TestScheduleSetAfterRightsWereChecked(t *testing.T) {
	s := openScheduling(t)
	cancel := s.item(firn.CancelSchedule("k"))
	op := cancel.Writes[0].Schedule
	op.Limited, op.Allowed = true, []string{"a-1"}
	set := s.item(firn.ScheduleIn("k", time.Hour, dueEvent("a-1", ""), dueEvent("b-1", "")))
	if err := s.Apply(set, cancel)[1].Err; err == nil || err.Kind != firn.ErrBusy || s.show("k").State != firn.SchedulePending {
		t.Errorf("the error is %v, and the schedule %+v", err, s.show("k"))
	}
}

func TestScheduleWaitsForDerivedTags(t *testing.T) {
	s := openScheduling(t)
	paid := firn.Unless(firn.Match{{Tags: []string{"order:42"}}})
	s.Apply(s.item(firn.To("pay-1", firn.Any, firn.Draft{Type: "Paid", Data: []byte(`{"order":42}`)}),
		firn.ScheduleIn("a", 0, dueEvent("a-1", ""), paid), firn.ScheduleIn("b", 0, dueEvent("b-1", ""))))
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u"),
		Body: []byte(`{"source":"upcaster: u\ncategory: pay\ntags: [{type: Paid, key: order, value: /order}]"}`)})
	s.Apply(s.due())
	if a, b := s.show("a"), s.show("b"); a.State != firn.SchedulePending || b.State != firn.ScheduleFired || s.due() != nil {
		t.Fatalf("before the rules are in force, the schedules are %+v and %+v", a, b)
	}
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte("order"), Body: s.Engine().TagRules().Derivations[0].Body()})
	if s.Apply(s.due()); s.show("a").State != firn.ScheduleSkipped {
		t.Errorf("the schedule is %+v", s.show("a"))
	}
}

func TestPurgeErasesSchedules(t *testing.T) {
	s := openScheduling(t)
	secrets := map[string]string{"reason": rand.Text()}
	set := func(name, key string, in time.Duration, stream string) {
		secrets[name] = rand.Text()
		s.Apply(s.item(firn.ScheduleIn(key, in, dueEvent(stream, secrets[name]))))
	}
	set("replaced", "a", time.Hour, "person-1")
	set("pending", "a", time.Hour, "person-1")
	set("failed", "b", 0, "person-1")
	set("fired and deleted", "c", 0, "person-2")
	set("kept", "d", time.Hour, "person-2")
	set("kept to be set again", "e", 0, "log-1")
	s.Apply(s.item(dueEvent("log-1", "")), &command.Change{ID: firn.NewID(), Stream: []byte("log-1"), Life: firn.Truncate{Before: 1}})
	fire := s.due()
	fire.Firings[2].Refusal = firn.Errorf(firn.ErrForbidden, "no")
	fire.Firings[0].Refusal = firn.Errorf(firn.ErrInvalid, "%s", secrets["reason"])
	s.Apply(fire)
	_, _, err := s.Engine().Flush()
	s.must(err)
	for name, text := range secrets {
		if !held(t, s.FS(), text) {
			t.Fatalf("%s was never in a file", name)
		}
	}
	deleted := s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("person-2"), Life: firn.Delete{}})[0].Appended.Position
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Life: firn.Tombstone{}}, &command.Scavenge{ID: firn.NewID()})
	_, err = s.Engine().Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
	s.must(errors.Join(err, s.Engine().Purge(t.Context())))
	for name, text := range secrets {
		if found := held(t, s.FS(), text); found != strings.HasPrefix(name, "kept") {
			t.Errorf("%s is in a file: %t", name, found)
		}
	}
	s.now = s.now.Add(time.Hour)
	fire = s.due()
	s.Apply(fire)
	if a, d := s.show("a"), s.show("d"); a.Reason.Kind != firn.ErrTombstoned || a.Writes != nil || d.State != firn.ScheduleSkipped || d.Writes == nil {
		t.Errorf("the schedules are %+v and %+v", a, d)
	}

	restored, err := s.cutCopy(deleted + 1) // before the tombstone
	s.must(err)
	index, _ := restored.Applied()
	(&stepper{t, restored, index}).apply(s.now.UnixMicro(), command.AppendItem(nil, fire))
	if a, err := restored.Schedule(engine.ScheduleCaller{}, "a"); err != nil || a.Reason.Kind != firn.ErrDeleted {
		t.Errorf("a restored schedule without its events is %+v (%v)", a, err)
	}
}

func TestCutDoesNotSeparateScheduleAndEvents(t *testing.T) {
	s := openScheduling(t)
	done := s.Apply(s.item(dueEvent("a-1", ""), firn.ScheduleIn("k", time.Hour, dueEvent("a-1", ""))))[0].Appended
	if _, err := s.cutCopy(done.Position - 1); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("the error is %v", err)
	}
}

// The keys never change, and verify notices if one is damaged, or missing where it counts.
func TestScheduleKeys(t *testing.T) {
	s := &scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	s.Store = enginetest.Open(t, enginetest.Options{Now: func() time.Time { return s.now }})
	s.Apply(&command.Version{To: command.Version3})
	for i, w := range []firn.Write{
		firn.ScheduleIn("k", 0, dueEvent("a-1", "1")), firn.ScheduleIn("k", time.Hour, dueEvent("a-1", "2")), firn.RescheduleIn("k", time.Minute),
	} {
		w.Schedule.ID = firn.ID{byte(1 + i)}
		if s.Apply(s.item(w)); i == 0 {
			s.Apply(&command.Fire{Firings: []command.Firing{{Key: "k", Position: 1, Refusal: firn.Errorf(firn.ErrForbidden, "no")}}})
		}
	}
	all, db := s.keys(), s.Engine().DB()
	names := strings.Fields("replaced receipt-1 receipt-2 receipt-of-move latest totals order writes-of-failed reason writes")
	var made []vector.Vector
	for i, key := range slices.Sorted(maps.Keys(all)) {
		made = append(made, vector.Vector{Name: names[i], Fields: []vector.Field{vector.Expect("ok"), vector.F("key", fmt.Sprintf("%x", key))}, Bytes: []byte(all[key])})
		if strings.Contains(names[i], "-of-") || names[i] == "reason" {
			s.must(db.Set([]byte(key), []byte(all[key]+"x")))
		} else {
			s.must(db.Delete([]byte(key)))
		}
		if report, err := s.Engine().Verify(t.Context(), nil); err != nil || len(report.Faults) == 0 {
			t.Errorf("verify does not notice the damage to %s (%v)", names[i], err)
		}
		s.must(db.Set([]byte(key), []byte(all[key])))
	}
	vector.Check(t, "internal/schedules/testdata", slices.Concat(made, version4ScheduleVectors(t), version6ScheduleVectors(t)))
}

func version4ScheduleVectors(t *testing.T) (made []vector.Vector) {
	s := &scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	s.Store = enginetest.Open(t, enginetest.Options{Now: func() time.Time { return s.now }})
	s.Apply(&command.Version{To: command.Version5})
	s.wantRefusal(firn.ErrInvalid, s.item(firn.ScheduleEvery("k", time.Hour, dueEvent("a-1", ""))))
	s.do(s.item(dueEvent("a-1", "")))
	for i, target := range []string{"", "k\x00\x00\x00\x00\x01"} {
		set := firn.ScheduleIn("k", time.Hour, dueEvent("a-1", ""), firn.UnlessHas("a-1", "Due"))
		set.Schedule.ID = firn.ID{byte(1 + i)}
		item := s.item(set)
		item.Writes[0].Schedule.Target = target
		s.do(item)
	}
	var many []firn.Write
	for i := range 300 {
		many = append(many, firn.ScheduleIn(fmt.Sprintf("%03d", i), time.Hour, dueEvent("a-1", "")))
	}
	s.do(s.item(many...))
	s.do(&command.Scavenge{ID: firn.NewID()})
	all, second := s.keys(), firn.ID{2}
	for name, key := range map[string]string{"stopped-in-second-slot": "wkk\x00\x00\x00\x00\x01", "receipt-with-duration": "wi" + string(second[:]), "review": "wr"} {
		made = append(made, vector.Vector{Name: name, Fields: []vector.Field{vector.Expect("ok"), vector.F("key", fmt.Sprintf("%x", key))}, Bytes: []byte(all[key])})
	}
	return made
}
