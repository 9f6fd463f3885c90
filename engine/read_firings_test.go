//go:build integration

package engine_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

func noRefusal(*engine.DueSchedule) *firn.Error { return nil }

func quickly([]command.Write) engine.FiringPace { return engine.FiringQuick }

func eventTo(stream, typ string) firn.Write { return firn.To(stream, firn.Any, firn.Draft{Type: typ}) }

func unlessTag(tag string) firn.Write { return firn.Unless(firn.Match{{Tags: []string{tag}}}) }

func (s *scheduling) setAs(user string, writes ...firn.Write) {
	item := s.item(writes...)
	item.Actor = []byte(user)
	if err := s.Apply(item)[0].Err; err != nil {
		s.t.Fatal(err)
	}
}

// pickAll returns the keys of each batch, once the picker has read all that is due.
func (s *scheduling) pickAll(p engine.FiringPicker, pace func([]command.Write) engine.FiringPace) (batches []*engine.FiringBatch, keys []string) {
	for more := true; more; {
		picked, err := p.Pick(s.now, pace)
		s.must(err)
		batches, more = append(batches, picked.Batches...), picked.More
	}
	for _, b := range batches {
		for _, f := range b.Fire(noRefusal).Firings {
			keys = append(keys, f.Key)
		}
	}
	return batches, keys
}

func TestSchedulePassesAFloodOnlyWithoutAConflict(t *testing.T) {
	own, unlessX := eventTo("own-1", "A"), firn.Unless(firn.Match{{Types: []string{"X"}}})
	tagged := firn.To("s-1", firn.Any, firn.Draft{Type: "T", Tags: []string{"room:1"}})
	for name, c := range map[string]struct {
		earlier, later []firn.Write
		passes         bool
	}{
		"other streams":               {[]firn.Write{eventTo("s-1", "X")}, []firn.Write{eventTo("s-2", "X")}, true},
		"the same stream":             {[]firn.Write{eventTo("s-1", "X")}, []firn.Write{own, eventTo("s-1", "Y")}, false},
		"the later one expects":       {[]firn.Write{eventTo("s-1", "X")}, []firn.Write{own, firn.To("s-1", firn.None)}, false},
		"the earlier one expects":     {[]firn.Write{own, firn.To("s-1", firn.None)}, []firn.Write{eventTo("s-1", "X")}, false},
		"both only expect":            {[]firn.Write{own, firn.To("s-1", firn.None)}, []firn.Write{eventTo("s-2", "X"), firn.To("s-1", firn.None)}, true},
		"a condition on the stream":   {[]firn.Write{own, firn.UnlessHas("s-1", "X")}, []firn.Write{eventTo("s-1", "X")}, false},
		"the later condition matches": {[]firn.Write{eventTo("s-1", "X")}, []firn.Write{own, unlessX}, false},
		"the earlier one matches":     {[]firn.Write{own, unlessX.InCategory("s")}, []firn.Write{eventTo("s-1", "X")}, false},
		"another type":                {[]firn.Write{own, unlessX}, []firn.Write{eventTo("s-1", "Y")}, true},
		"another prefix":              {[]firn.Write{own, unlessX.InPrefix("s-acme")}, []firn.Write{eventTo("s-bolt", "X")}, true},
		"the earlier one has the tag": {[]firn.Write{tagged}, []firn.Write{own, unlessTag("room:1")}, false},
		"the later one has the tag":   {[]firn.Write{own, unlessTag("room:1")}, []firn.Write{tagged}, false},
		"another tag":                 {[]firn.Write{tagged, unlessTag("room:1")}, []firn.Write{own, unlessTag("room:2")}, true},
		"any event":                   {[]firn.Write{eventTo("s-1", "X")}, []firn.Write{own, firn.Unless(firn.Match{{All: true}}).InCategory("s")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := openScheduling(t)
			var flood []firn.Write
			for i := range 1500 {
				flood = append(flood, firn.ScheduleIn(fmt.Sprint("flood-", i), time.Second, eventTo(fmt.Sprint("flood-", i), "A"), unlessTag(fmt.Sprint("flood:", i))))
			}
			s.setAs("acme", append(flood, firn.ScheduleIn("earlier", 2*time.Second, c.earlier...))...)
			s.setAs("bolt", firn.ScheduleIn("later", 3*time.Second, c.later...))
			s.now = s.now.Add(time.Minute)
			for order, want := range map[engine.FiringOrder]bool{engine.FireFairly: c.passes, engine.FireInTotalOrder: false} {
				p := s.Engine().NewFiringPicker(order)
				if _, keys := s.pickAll(p, quickly); slices.Contains(keys, "later") != want || slices.Contains(keys, "earlier") {
					t.Errorf("order %d: the later schedule passes: %t, want %t", order, !want, want)
				}
				p.Clear()
			}
		})
	}
}

func TestFloodsWithConditionsLetEachOtherPass(t *testing.T) {
	s := openScheduling(t)
	for _, user := range []string{"acme", "cora"} {
		for part := range 6 {
			var flood []firn.Write
			for i := range 500 {
				name := fmt.Sprint(user, "-", part, "-", i)
				flood = append(flood, firn.ScheduleIn(name, time.Second, eventTo("s-"+name, "A"), unlessTag("paid:"+name).InPrefix("s-"+user)))
			}
			s.setAs(user, flood...)
		}
	}
	s.setAs("bolt", firn.ScheduleIn("later", 2*time.Second, eventTo("s-bolt", "A"), unlessTag("paid:bolt")))
	s.now = s.now.Add(time.Minute)
	p := s.Engine().NewFiringPicker(engine.FireFairly)
	defer p.Clear()
	if batches, keys := s.pickAll(p, quickly); len(batches) < 3 || !slices.Contains(keys, "later") {
		t.Errorf("%d batches have %d schedules, and the third user's: %t", len(batches), len(keys), slices.Contains(keys, "later"))
	}
}

func TestScheduleWithUniqueValuesPassesOnTrial(t *testing.T) {
	s := openScheduling(t)
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("user"), Body: []byte(`{"category":"user","constrained":true,"unique":true}`)})
	s.setAs("acme", firn.ScheduleIn("stalled", time.Second, eventTo("user-1", "X")))
	s.setAs("bolt", firn.ScheduleIn("claims", 2*time.Second, eventTo("user-2", "Named")), firn.ScheduleIn("claims too", 3*time.Second, eventTo("user-3", "Named")),
		firn.ScheduleIn("harmless", 4*time.Second, eventTo("user-4", "Reminded")), firn.ScheduleIn("plain", 5*time.Second, eventTo("s-1", "Named")))
	s.now = s.now.Add(time.Minute)
	pace := func(writes []command.Write) engine.FiringPace {
		if string(writes[0].Stream) == "user-1" {
			return engine.FiringStalled
		}
		return engine.FiringQuick
	}
	p := s.Engine().NewFiringPicker(engine.FireFairly)
	defer p.Clear()
	batches, keys := s.pickAll(p, pace)
	if len(keys) != 4 || len(batches[0].OnTrial()) != 3 || batches[0].OnTrial()["plain"] {
		t.Fatalf("of %v, these are on trial: %v", keys, batches[0].OnTrial())
	}
	batches[0].FailTrial("claims")
	p.End(batches[0])
	if _, keys := s.pickAll(p, pace); !slices.Equal(keys, []string{"harmless", "plain"}) {
		t.Errorf("after a failed trial, %v pass", keys)
	}
	if _, keys := s.pickAll(s.Engine().NewFiringPicker(engine.FireSingly), pace); !slices.Equal(keys, []string{"plain"}) {
		t.Errorf("without trials, %v pass", keys)
	}
}

// Otherwise each would wait for a round trip of the other's.
func TestUsersOfOneStreamShareABatch(t *testing.T) {
	s := openScheduling(t)
	for i := range 100 {
		s.setAs([]string{"acme", "bolt"}[i%2], firn.ScheduleIn(fmt.Sprint(i), time.Duration(1+i)*time.Second, eventTo("s-1", "X")))
	}
	s.now = s.now.Add(time.Hour)
	p := s.Engine().NewFiringPicker(engine.FireFairly)
	defer p.Clear()
	if batches, keys := s.pickAll(p, quickly); len(batches) != 1 || len(keys) != 100 {
		t.Errorf("%d batches have %d schedules", len(batches), len(keys))
	}
}

// modelled is a pending schedule that writes one stream, and perhaps expects another.
type modelled struct {
	due            time.Time
	writes, checks string
}

func (m modelled) conflicts(o modelled) bool {
	return m.writes == o.writes || m.writes == o.checks || m.checks == o.writes
}

// firingModel has schedules set, replaced and cancelled, while batches end in any order, in part or in vain.
type firingModel struct {
	*scheduling
	random   *rand.Rand
	picker   engine.FiringPicker
	pending  map[string]modelled
	underWay []*engine.FiringBatch
	passed   int
}

func (m *firingModel) change() {
	user := []string{"acme", "acme", "acme", "bolt", "bolt", "cora"}[m.random.IntN(6)]
	key := fmt.Sprint(user, m.random.IntN(300))
	if _, ok := m.pending[key]; ok && m.random.IntN(2) == 0 {
		m.setAs(user, firn.CancelSchedule(key))
		delete(m.pending, key)
		return
	}
	stream := func() string { return fmt.Sprint("s-", m.random.IntN(400)) }
	set := modelled{due: m.now.Add(time.Duration(m.random.IntN(100)-60) * time.Second), writes: stream()}
	writes := []firn.Write{eventTo(set.writes, "X")}
	if checks := stream(); m.random.IntN(3) == 0 && checks != set.writes {
		set.checks, writes = checks, append(writes, firn.UnlessHas(checks, "Y"))
	}
	setting := firn.ScheduleAt(key, set.due, writes...)
	_, setting.Schedule.RequirePending = m.pending[key]
	m.setAs(user, setting)
	m.pending[key] = set
}

// pick checks that whatever is due before a chosen schedule, and conflicts with it, is before it in its batch.
func (m *firingModel) pick() {
	batches, _ := m.pickAll(m.picker, func([]command.Write) engine.FiringPace {
		return []engine.FiringPace{engine.FiringStalled, engine.FiringSlow, engine.FiringQuick}[min(2, m.random.IntN(20))]
	})
	for _, b := range batches {
		before := map[string]bool{}
		for _, f := range b.Fire(noRefusal).Firings {
			chosen, ok := m.pending[f.Key]
			if !ok || chosen.due.After(m.now) || m.show(f.Key).Position != f.Position {
				m.t.Fatalf("%s is chosen, but is not pending like that", f.Key)
			}
			for key, other := range m.pending {
				if !other.due.Before(chosen.due) || before[key] {
					continue
				}
				if m.passed++; other.conflicts(chosen) {
					m.t.Fatalf("%s %+v passes %s %+v", f.Key, chosen, key, other)
				}
			}
			before[f.Key] = true
		}
	}
	m.underWay = append(m.underWay, batches...)
}

func (m *firingModel) endBatch() {
	i := m.random.IntN(len(m.underWay))
	fire := m.underWay[i].Fire(noRefusal)
	fire.Firings = fire.Firings[:m.random.IntN(len(fire.Firings)+1)]
	for _, ended := range m.Apply(fire)[0].Appended.Schedules {
		delete(m.pending, ended.Key)
	}
	m.picker.End(m.underWay[i])
	m.underWay = slices.Delete(m.underWay, i, i+1)
}

func TestRandomFiringsKeepTheOrderOfConflicts(t *testing.T) {
	for seed := range uint64(3) {
		s := openScheduling(t)
		m := firingModel{scheduling: s, random: rand.New(rand.NewPCG(seed, 0)), picker: s.Engine().NewFiringPicker(engine.FireFairly), pending: map[string]modelled{}}
		for step := 0; step < 100 || len(m.pending) > 0; step++ {
			if step > 3000 {
				t.Fatalf("seed %d: %d schedules never fire", seed, len(m.pending))
			}
			for range []int{1, 5, 100}[m.random.IntN(3)] * max(0, min(1, 100-step)) {
				m.change()
			}
			m.now = m.now.Add(time.Second)
			if m.pick(); len(m.underWay) > 0 {
				m.endBatch()
			}
		}
		if m.picker.Clear(); m.passed == 0 {
			t.Errorf("seed %d: no schedule has passed another", seed)
		}
	}
}
