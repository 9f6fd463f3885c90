//go:build integration

package engine_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/engine/command"
)

// randomRule mostly has the frequency of its kind.
func randomRule(random *rand.Rand, kind int) firn.Recurrence {
	zones := []string{"UTC", "Europe/Berlin", "America/New_York", "America/Los_Angeles", "Asia/Tokyo", "Pacific/Auckland"}
	if random.IntN(6) == 0 {
		kind = random.IntN(5)
	}
	hour := random.IntN(24)
	expressions := []string{
		fmt.Sprintf("0 %d * * *", hour), fmt.Sprintf("0 %d * * %d", hour, random.IntN(7)),
		fmt.Sprintf("0 %d %d * *", hour, 1+random.IntN(28)), fmt.Sprintf("0 %d,%d * * *", hour/2, 12+random.IntN(12)),
	}
	if kind == len(expressions) {
		return firn.Recurrence{Every: time.Duration(20+hour) * time.Hour}
	}
	return firn.Recurrence{Cron: expressions[kind], TimeZone: zones[random.IntN(len(zones))]}
}

// set returns the due time that a rule gives a schedule, in the engine and in the in-memory store.
func (s *scheduling) set(memory firn.Store, key string, rule firn.Recurrence) (due time.Time, refused bool) {
	w := firn.ScheduleEvery(key, 0, dueEvent("fee-1", ""))
	w.Schedule.Recurrence = rule
	encoded, err := command.EncodeWrites(s.t.Context(), []firn.Write{w})
	s.must(err)
	if err = s.Engine().PlanRecurrence(encoded[0].Schedule, s.now); err == nil {
		s.do(&command.Append{Writes: encoded})
	}
	due = s.show(key).Due
	if done, other := memory.Append(s.t.Context(), w); (err == nil) != (other == nil) || other == nil && !done.Schedules[0].Due.Equal(due) {
		s.t.Fatalf("%+v is due at %v (%v), but in memory: %+v (%v)", rule, due, err, done.Schedules, other)
	}
	return due, err != nil
}

func TestOnlyTheLastEditBetweenTwoFiringsCounts(t *testing.T) {
	s, compared := openScheduling(t), 0
	for seed := range uint64(300) {
		random, kind := rand.New(rand.NewPCG(seed, 0)), int(seed%5)
		memory := firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return s.now }, Cron: cron.Parse})
		edited, alone, first := fmt.Sprint("edited", seed), fmt.Sprint("alone", seed), randomRule(random, kind)
		s.set(memory, edited, first)
		s.now, _ = s.set(memory, alone, first)
		s.do(s.due())
		s.must(memory.(firn.Scheduler).ResumeSchedules(t.Context()))

		var rules []firn.Recurrence
		current, last, due, refused := first, first, s.show(alone).Due, false
		for len(rules) < 2+int(seed%4) {
			if last = randomRule(random, kind); random.IntN(3) == 0 {
				last = first
			}
			if last == current { // that is no edit
				continue
			}
			wait := min(due.Sub(s.now), s.show(alone).Due.Sub(s.now))
			s.now = s.now.Add(time.Duration(random.Int64N(int64(wait / 2))).Truncate(time.Second))
			if due, refused = s.set(memory, edited, last); !refused {
				current = last
			}
			rules = append(rules, last)
		}
		want, wantRefused := s.set(memory, alone, last)
		if refused != wantRefused || !refused && !due.Equal(want) {
			t.Errorf("seed %d: after %+v, the edits %+v give %v (refused: %v), and the last alone %v (%v)", seed, first, rules, due, refused, want, wantRefused)
		}
		if !refused {
			compared++
		}
		s.do(s.item(firn.CancelSchedule(edited), firn.CancelSchedule(alone)))
	}
	if compared < 200 {
		t.Errorf("only %d last edits were accepted", compared)
	}
}
