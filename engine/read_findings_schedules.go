package engine

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/presearch"
	"github.com/firndb/firn/engine/internal/schedules"
)

// watch searches for what the firing or the review of a schedule needs.
func (s *archiveSearch) watch(w schedules.Watch) error {
	return s.find(presearch.WatchConditions(s.state, w)...)
}

// fire searches for the schedules in their order. It ends the Fire before the first for which the bucket
// fails, because later ones may conflict with that. It notes all that need the bucket, so that the others
// wait for it only once.
func (s *archiveSearch) fire(item *command.Fire) error {
	watches, err := s.engine.clearer.FiringWatches(s.state, item)
	if err != nil {
		return err
	}
	var failed error
	ready := &command.Fire{Defined: item.Defined, Dated: item.Dated}
	for i, w := range watches {
		if err := s.watch(w); err != nil {
			s.engine.unsearched.add(w)
			s.offline, failed = true, cmp.Or(failed, err)
		} else if failed == nil {
			ready.Firings = append(ready.Firings, item.Firings[i])
		}
	}
	s.Item = ready
	if len(ready.Firings) > 0 {
		return nil
	}
	return failed
}

func (s *archiveSearch) review(item *command.ReviewSchedules) error {
	watches, err := s.engine.clearer.ReviewWatches(s.state, item)
	for i := 0; i < len(watches) && err == nil; i++ {
		err = s.watch(watches[i])
	}
	return err
}

// define finds the archived events that stop schedules by today's rules for types and tags. There
// may be millions of schedules, so it lists only the matches.
func (s *archiveSearch) define(changes ...command.Define) (err error) {
	rules := s.state.Definitions.Rules()
	changesRules := slices.ContainsFunc(changes, func(d command.Define) bool { return lookup.ChangesRules(d.Class) })
	for next, more := "", changesRules; more && err == nil; more = next != "" {
		var watches []schedules.Watch
		err = s.engine.store.ReadSchedules(func(r *schedules.Reader) (err error) {
			watches, next, err = r.Watches(next, s.state.ScavengedAt())
			return err
		})
		for _, w := range watches {
			for i := 0; i < len(w.Conditions) && err == nil; i++ {
				err = s.find(lookup.ScheduleConditionAfter(rules, w.Conditions[i], w.After))
			}
		}
		s.Findings = slices.DeleteFunc(s.Findings, func(f command.Finding) bool { return f.Position == 0 })
	}
	return err
}

// unsearched are the conditions of schedules for which the archive could not be searched lately.
type unsearched struct {
	mu    sync.Mutex
	until map[command.Question]time.Time // zero: Due has not met it yet
}

// unsearchedLasts is how long the schedules after them have their turn.
const unsearchedLasts = 5 * time.Second

func (u *unsearched) add(w schedules.Watch) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.until == nil {
		u.until = map[command.Question]time.Time{}
	}
	for _, c := range w.Conditions {
		u.until[(&lookup.Condition{Streams: c, After: c.After}).Question()] = time.Time{}
	}
}

func (u *unsearched) has(c *firn.Condition, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.until) == 0 {
		return false
	}
	q := (&lookup.Condition{Streams: c, After: c.After}).Question()
	switch until, listed := u.until[q]; {
	case !listed:
		return false
	case until.IsZero():
		u.until[q] = now.Add(unsearchedLasts)
	case until.Before(now):
		delete(u.until, q)
		return false
	}
	return true
}
