//go:build integration

package engine_test

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
)

// eraseStep returns the step that a leader would propose now, to replace events by these.
func eraseStep(t testing.TB, e *engine.Engine, events ...firn.Event) *command.Erase {
	t.Helper()
	item := &command.Erase{ID: firn.NewID(), Erasure: firn.NewID(), Type: []byte("$step"), Data: []byte("{}"), Subject: []byte("person:1"), Unchanged: firn.None}
	_, item.Defined = e.Definitions(command.ClassUpcaster)
	if info, err := e.Stream(t.Context(), firn.ErasuresStream, firn.Point{}, time.Time{}); err == nil {
		item.Unchanged = firn.At(info.Revision)
	}
	for _, event := range events {
		event.Erased = true
		item.Events = append(item.Events, command.Replacement{Stream: []byte(event.Stream), Record: record.Encode(&event)})
	}
	return item
}

func (s *scheduling) eraseStep(events ...firn.Event) *command.Erase {
	return eraseStep(s.t, s.Engine(), events...)
}

func withData(e firn.Event, data string) firn.Event {
	e.Data, e.Tags = []byte(data), nil
	return e
}

func withoutData(e firn.Event) firn.Event { return withData(e, "{}") }

func readAll(t testing.TB, e *engine.Engine, q firn.Query) (events []firn.Event) {
	t.Helper()
	for event, err := range e.Read(t.Context(), q, time.Time{}) {
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, event)
	}
	return events
}

// accept applies items, each in an entry of its own, and none may be refused.
func (s *scheduling) accept(items ...command.Item) {
	s.t.Helper()
	for _, item := range items {
		if r := s.Apply(item)[0]; r.Err != nil {
			s.t.Fatalf("%T: %v", item, r.Err)
		}
	}
}

// purge does what a leader and a node do for a purge.
func (s *scheduling) purge() {
	s.t.Helper()
	begin := s.eraseStep()
	begin.Salt = firn.NewID()
	s.accept(begin)
	s.must(s.Engine().Purge(s.t.Context()))
}

// people appends n events with a name and a tag to person-1, and returns all of the stream.
func (s *scheduling) people(n int) []firn.Event {
	s.t.Helper()
	for range n {
		s.accept(s.item(firn.To("person-1", firn.Any, firn.Draft{Type: "Named", Data: []byte(`{"name":"Ann"}`), Tags: []string{"mail:ann"}})))
	}
	return readAll(s.t, s.Engine(), firn.Query{Stream: "person-1"})
}

func (s *scheduling) erasePeople() {
	s.t.Helper()
	events := s.people(0)
	for i := range events {
		events[i] = withoutData(events[i])
	}
	s.accept(s.eraseStep(events...))
}

// inEveryPhase calls check with a replacement pending and in its layer, before and after restarts.
func (s *scheduling) inEveryPhase(check func(phase string)) {
	check("pending")
	s.Crash(50)
	check("pending, after a crash")
	s.purge()
	check("purged")
	s.Restart()
	check("purged, after a restart")
}

func TestErasedEventIsRepeatedByItsID(t *testing.T) {
	s := openScheduling(t)
	events := s.people(40)
	s.accept(s.eraseStep(withoutData(events[0]), withoutData(events[39])))
	s.inEveryPhase(func(phase string) {
		for i, want := range map[int]error{0: nil, 39: nil, 1: firn.ErrIDReused} {
			done, err := s.Append(t.Context(), firn.To("person-1", firn.Any, firn.Draft{ID: events[i].ID, Type: "Named", Data: []byte(`"a guess"`)}))
			if !errors.Is(err, want) || done.Repeated != (want == nil) {
				t.Errorf("%s: the id of revision %d gives %+v, %v", phase, i, done, err)
			}
		}
	})
}

func TestConditionSeesReplacement(t *testing.T) {
	s := openScheduling(t)
	events := s.people(40)
	for i := range events {
		events[i] = withoutData(events[i])
	}
	free := s.item(firn.Unless(firn.Match{{Tags: []string{"mail:ann"}}}))
	if r := s.Apply(free, s.eraseStep(events...), free); r[0].Err == nil || r[1].Err != nil || r[2].Err != nil {
		t.Fatalf("erasure: the tag must be taken before the step and free after it: %s", resultLines(r))
	}
	s.inEveryPhase(func(phase string) {
		if err := s.Apply(free)[0].Err; err != nil {
			t.Errorf("%s: %v", phase, err)
		}
		if found := readAll(t, s.Engine(), firn.Query{Match: firn.Match{{Tags: []string{"mail:ann"}}}}); len(found) > 0 {
			t.Errorf("%s: the dropped tag finds %d events", phase, len(found))
		}
	})
}

// nameRule returns the items that derive the tag "name" and put it into force.
func nameRule(t testing.TB) []command.Item {
	upcaster := &command.Define{ID: firn.ID{1}, Class: command.ClassUpcaster, Name: []byte("u"),
		Body: []byte(`{"source":"{upcaster: u, tags: [{type: Named, key: name, value: /name}]}"}`)}
	s := openScheduling(t)
	s.accept(upcaster)
	return []command.Item{upcaster, &command.Define{ID: firn.ID{2}, Class: command.ClassTags, Name: []byte("name"), Body: s.Engine().TagRules().Derivation("name").Body()}}
}

// A rule that is defined after an erasure derives tags from the replacement. That also holds
// on a replica that catches up, and applies both in one call.
func TestRuleAfterErasure(t *testing.T) {
	for _, oneCall := range []bool{false, true} {
		s := openScheduling(t)
		events := s.people(40)
		taken := s.item(firn.Unless(firn.Match{{Tags: []string{"name:nobody"}}}))
		items := slices.Concat([]command.Item{s.eraseStep(withData(events[0], `{"name":"nobody"}`))}, nameRule(t), []command.Item{taken})
		if oneCall {
			if r := s.ApplyEach(items...); r[3].Err == nil {
				t.Errorf("in one call the condition misses the replacement: %s", resultLines(r))
			}
		} else {
			s.accept(items[:3]...)
		}
		s.inEveryPhase(func(phase string) {
			if err := s.Apply(taken)[0].Err; err == nil || err.Kind != firn.ErrConflict {
				t.Errorf("%s, one call %t: the condition gives %v", phase, oneCall, err)
			}
			if found := readAll(t, s.Engine(), firn.Query{Match: firn.Match{{Tags: []string{"name:Ann"}}}}); len(found) != 39 {
				t.Errorf("%s, one call %t: the old name finds %d events", phase, oneCall, len(found))
			}
		})
	}
}

// The index of a rule that was deleted is of no use if events were erased before it returns.
func TestRuleReturnsAfterErasure(t *testing.T) {
	s := openScheduling(t)
	s.accept(nameRule(t)...)
	events := s.people(40)
	s.Restart() // indexes the sealed layer
	nobody := firn.Query{Match: firn.Match{{Tags: []string{"name:nobody"}}}}
	readAll(t, s.Engine(), nobody) // indexes the open one
	s.accept(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u")})
	s.accept(s.eraseStep(withData(events[0], `{"name":"nobody"}`), withData(events[39], `{"name":"nobody"}`)))
	for _, item := range nameRule(t) {
		item.(*command.Define).ID = firn.NewID()
		s.accept(item)
	}
	s.inEveryPhase(func(phase string) {
		if found := readAll(t, s.Engine(), nobody); len(found) != 2 {
			t.Errorf("%s: the tag of the replacements finds %d events", phase, len(found))
		}
	})
}

func TestStaleSnapshotIsRefused(t *testing.T) {
	s := openScheduling(t)
	events := s.people(10)
	snapshot := func(revision firn.Revision) *command.Snapshot {
		head, _ := s.Engine().Head()
		return &command.Snapshot{Stream: []byte("person-1"), Fold: []byte("f"), Revision: revision, State: []byte("1"), ReadAt: head}
	}
	stale := snapshot(9)
	s.accept(snapshot(4))
	if r := s.Apply(snapshot(5), s.eraseStep(withoutData(events[5])), stale); r[0].Err != nil || r[1].Err != nil || r[2].Err == nil {
		t.Fatalf("erasure: of two snapshots around the step, only the second must be refused: %s", resultLines(r))
	}
	s.accept(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Life: firn.Limits{MaxCount: 99}})
	s.inEveryPhase(func(phase string) {
		err := s.Apply(stale)[0].Err
		loaded, loadErr := s.Load(t.Context(), firn.LoadQuery{Stream: "person-1"})
		if err == nil || loadErr != nil || loaded.Snapshot == nil || loaded.Snapshot.Revision != 4 {
			t.Errorf("%s: saving gives %v, loading %+v, %v; want the snapshot from before the erased event", phase, err, loaded.Snapshot, loadErr)
		}
	})
	s.accept(snapshot(9))
}

// Two people are in one event. A step that was computed before the other's would undo it.
func TestOutdatedStepIsRefused(t *testing.T) {
	s := openScheduling(t)
	e := s.people(1)[0]
	if r := s.Apply(s.eraseStep(withData(e, `["","Bob"]`)), s.eraseStep(withData(e, `["Ann",""]`))); r[0].Err != nil || r[1].Err == nil || r[1].Err.Kind != firn.ErrConflict {
		t.Fatalf("two steps of one look: %s", resultLines(r))
	}
	if r := s.Apply(nameRule(t)[0], s.eraseStep(withData(e, `["",""]`))); r[1].Err == nil || r[1].Err.Kind != firn.ErrConflict {
		t.Fatalf("a step from before a definition: %s", resultLines(r))
	}
	s.accept(s.eraseStep(withData(e, `["",""]`)))
	s.inEveryPhase(func(phase string) {
		if got := s.people(0)[0]; string(got.Data) != `["",""]` || !got.Erased {
			t.Errorf("%s: the event is %+v", phase, got)
		}
	})
}

func TestPausedReadersGetReplacement(t *testing.T) {
	for _, purged := range []bool{false, true} {
		for _, q := range []firn.Query{{Stream: "person-1"}, {All: true}, {Category: "person", Backwards: true}, {Types: []string{"Named"}, All: true}} {
			s := openScheduling(t)
			s.people(70)
			f, err := s.Engine().FollowOwed(firn.Query{Stream: q.Stream, All: q.Stream == ""}, true, s.now, func(_, _ string) bool { return true })
			s.must(err)
			batch, err := f.Next(t.Context(), s.now)
			s.must(err)
			read := 0
			for e, err := range s.Read(t.Context(), q) {
				s.must(err)
				if read++; read == 1 {
					if s.erasePeople(); purged {
						s.purge()
					}
				} else if !e.Erased || string(e.Data) != "{}" {
					t.Fatalf("purged %t, %+v: a paused read gets %+v", purged, q, e)
				}
			}
			followed := 0
			for events, err := f.StillVisible(batch.Events, s.now); !batch.Head; events = batch.Events {
				s.must(err)
				for _, e := range events {
					if bytes.Contains(e.Bytes, []byte(`"Ann"`)) {
						t.Fatalf("purged %t, %+v: a paused follower gets the old record at %d", purged, q, e.Position)
					} else if !e.Change {
						followed++
					}
				}
				batch, err = f.Next(t.Context(), s.now)
			}
			if read != 70 || followed != 70 {
				t.Errorf("purged %t, %+v: %d events were read and %d followed", purged, q, read, followed)
			}
		}
	}
}

func TestDeadlineRemembersErasedMatch(t *testing.T) {
	s := openScheduling(t)
	s.accept(s.item(firn.ScheduleIn("k", time.Hour, dueEvent("a-1", "1"), firn.Unless(firn.Match{{Tags: []string{"mail:ann"}}}))))
	s.people(1)
	review := s.eraseStep()
	review.Review = true
	s.accept(review)
	s.erasePeople()
	s.purge()
	s.Restart()
	s.now = s.now.Add(time.Hour)
	if s.accept(s.due()); s.show("k").State != firn.ScheduleSkipped {
		t.Errorf("the schedule is %+v", s.show("k"))
	}
}

// A cut reuses positions. A later erasure must win over one from beyond the cut.
func TestCutKeepsEventsErased(t *testing.T) {
	for _, purged := range []bool{false, true} {
		s := openScheduling(t)
		events := s.people(90)
		for _, data := range []string{`["","Bob","Cy"]`, `["","","Cy"]`} {
			s.accept(s.eraseStep(withData(events[0], data), withData(events[35], data), withData(events[45], data), withData(events[80], data)))
		}
		if purged {
			s.purge()
		}
		e, err := s.cutCopy(40)
		s.must(err)
		has := func(want string) {
			t.Helper()
			got := readAll(t, e, firn.Query{All: true})
			if len(got) != 40 || string(got[0].Data) != want || string(got[35].Data) != want {
				t.Fatalf("purged %t: %d events with %s and %s, want %s", purged, len(got), got[0].Data, got[35].Data, want)
			}
		}
		has(`["","","Cy"]`)
		again := eraseStep(t, e, withData(events[0], `["","",""]`), withData(events[35], `["","",""]`))
		again.Salt = firn.NewID()
		index, _ := e.Applied()
		_, err = e.Apply([]engine.Entry{{Index: index + 1, Term: 1, Data: command.AppendEntry(nil, 1, command.AppendItem(nil, again))}})
		s.must(err)
		has(`["","",""]`)
		s.must(e.Purge(t.Context()))
		has(`["","",""]`)
		whole(t, e)
	}
}

// A layer can be mended from a replica that has purged as much of it. Otherwise nothing
// changes, and the node needs an image.
func TestMendErasedLayer(t *testing.T) {
	s := openScheduling(t)
	s.people(40)
	s.erasePeople()
	flushed(t, s.Engine())
	pending := s.FS().CrashClone(vfs.CrashCloneCfg{})
	s.purge()
	flushed(t, s.Engine())
	disks := []*vfs.MemFS{pending, s.FS()}
	for i := range disks {
		for j := range disks {
			here, there := reopened(t, disks[i].CrashClone(vfs.CrashCloneCfg{})), reopened(t, disks[j].CrashClone(vfs.CrashCloneCfg{}))
			want := all(t, here)
			if err := here.Mend(t.Context(), 0, "mend", there.Layer); (err == nil) != (i == j) {
				t.Errorf("purged here %d, there %d: %v", i, j, err)
			}
			if got := all(t, here); got != want || strings.Contains(got, "Ann") {
				t.Errorf("purged here %d, there %d: the store has\n%s", i, j, got)
			}
			whole(t, here)
		}
	}

	// A purge in the middle must not be undone by the old records.
	here, there := reopened(t, pending.CrashClone(vfs.CrashCloneCfg{})), reopened(t, pending)
	err := here.Mend(t.Context(), 0, "mend", func(question []byte) ([]byte, error) {
		s.must(here.Purge(t.Context()))
		return there.Layer(question)
	})
	if !errors.Is(err, firn.ErrBusy) {
		t.Errorf("with a purge in the middle: %v", err)
	}
	whole(t, here)
}

func TestPurgeLeavesNothingOfErased(t *testing.T) {
	s := openScheduling(t)
	s.accept(nameRule(t)...)
	secret := map[string]string{}
	for _, what := range []string{"name", "second name", "tag", "correlation", "state", "reason", "scheduled"} {
		secret[what] = rand.Text()
	}
	data := func(first, second string) string { return fmt.Sprintf(`{"name":%q,"second":%q}`, first, second) }
	s.accept(s.item(firn.To("person-1", firn.Any, firn.Draft{
		Type: "Named", Data: []byte(data(secret["name"], secret["second name"])), Tags: []string{"mail:" + secret["tag"]}, CorrelationID: secret["correlation"],
	})))
	e := s.people(140)[0] // enough layers for a file of the index of ids
	s.accept(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("g"), Body: []byte(`{}`)})
	g, _ := s.Engine().GroupProgress("g")
	s.accept(
		&command.Snapshot{Stream: []byte("person-1"), Fold: []byte("f"), State: []byte(secret["state"])},
		&command.Settle{Group: []byte("g"), Created: g.Created, Step: 1, Through: e.Position, Counts: command.Counts{Parked: 1},
			Added: []command.Aside{{State: command.AsideParked, Position: e.Position, Stream: []byte("person-1"), Reason: []byte(secret["reason"])}}},
		s.item(firn.ScheduleIn("k", time.Hour, dueEvent("a-1", secret["scheduled"]))),
	)
	s.Restart() // builds the indexes
	digestOf := func(e firn.Event) []byte { d := record.DigestOf(record.EncodeDraft(&e)); return d[:] }
	tagHash := func(tag string) []byte { return binary.BigEndian.AppendUint64(nil, keys.HashTag([]byte(tag))) }
	layerKey := keys.AppendLayerKey(nil, keys.PrefixLayer, 0)
	_, layer, _, err := keys.ParseLayer(layerKey, []byte(dump(t, s.Engine(), "")[string(layerKey)]))
	s.must(err)
	hashes := map[string][]byte{
		"the event's digest": digestOf(e), "the layer's digest": layer[:],
		"the hash of the stored tag": tagHash(e.Tags[0]), "the hash of the derived tag": tagHash("name:" + secret["name"]),
	}
	hasCorrelation := func() bool {
		entries, err := keys.ParseIDs(nil, keys.AppendIDsKey(nil, 0, 0), []byte(dump(t, s.Engine(), "")[string(keys.AppendIDsKey(nil, 0, 0))]))
		s.must(err)
		return slices.ContainsFunc(entries, func(e keys.IDEntry) bool { return e.Kind() == keys.IDCorrelation })
	}

	half := withData(e, data("", secret["second name"]))
	half.Erased = true
	hashes["the digest of the first replacement"] = digestOf(half)
	s.accept(s.eraseStep(half))
	stored := func(want bool) {
		t.Helper()
		flushed(t, s.Engine())
		for what, text := range secret {
			if held(t, s.FS(), text) != want {
				t.Errorf("the %s is in a file: %t", what, !want)
			}
		}
		for what, hash := range hashes {
			if decoded(t, s.Engine(), hash) != want || !want && held(t, s.FS(), string(bytes.Repeat(hash, 3))) {
				t.Errorf("%s is stored: %t", what, !want)
			}
		}
		if hasCorrelation() != want {
			t.Errorf("the hash of the correlation id is stored: %t", !want)
		}
	}
	stored(true)

	e.Blank()
	step := s.eraseStep(e)
	for kept, err := range s.Engine().KeptSchedules(t.Context()) {
		s.must(err)
		step.Schedules = append(step.Schedules, command.ScheduleReplacement{Key: kept.Key, Set: kept.Set, Writes: s.item(dueEvent("a-1", "null")).Writes})
	}
	s.accept(step)
	if page, err := s.Engine().Asides("g", command.AsideParked, nil, 1); err != nil || len(page.Asides) != 1 || len(page.Asides[0].Reason) > 0 {
		t.Errorf("before the purge the group shows %+v, %v", page, err)
	}
	s.purge()
	stored(false)
}
