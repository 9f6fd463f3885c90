package presearch

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

func (c *Clearer) conditionsOf(state *lookup.State, item command.Item) (all []lookup.Condition, err error) {
	var watches []schedules.Watch
	switch item := item.(type) {
	case *command.Fire:
		watches, err = c.FiringWatches(state, item)
	case *command.ReviewSchedules:
		watches, err = c.ReviewWatches(state, item)
	default:
		all = AppendConditions(state, command.WritesOf(item))
	}
	for _, w := range watches {
		all = append(all, WatchConditions(state, w)...)
	}
	return all, err
}

// AppendConditions returns the conditions of an append, and of the schedules that it sets.
func AppendConditions(state *lookup.State, writes []command.Write) (all []lookup.Condition) {
	rules := state.Definitions.Rules()
	for _, w := range writes {
		if w.Condition != nil {
			if cond, err := lookup.AppendCondition(rules, w.Condition); err == nil { // else Apply refuses it
				all = append(all, cond)
			}
		} else if w.Schedule != nil {
			for _, c := range command.Conditions(w.Schedule.Writes) {
				all = append(all, lookup.ScheduleCondition(rules, c))
			}
		}
	}
	if len(all) > firn.AppendEventsMax { // Apply refuses that too
		return nil
	}
	return all
}

// WatchConditions returns what the firing or the review of a schedule searches for.
func WatchConditions(state *lookup.State, w schedules.Watch) (all []lookup.Condition) {
	rules := state.Definitions.Rules()
	for _, c := range w.Conditions {
		all = append(all, lookup.ScheduleCondition(rules, c), lookup.ScheduleConditionAfter(rules, c, w.After))
	}
	return all
}

// FiringWatches returns one watch for each firing.
func (c *Clearer) FiringWatches(state *lookup.State, item *command.Fire) ([]schedules.Watch, error) {
	watches := make([]schedules.Watch, len(item.Firings))
	return watches, c.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		for i := 0; i < len(watches) && err == nil; i++ {
			watches[i], err = r.Watch(item.Firings[i].Key, state.ScavengedAt())
		}
		return err
	})
}

// ReviewWatches returns the watches of one schedule, or of the next step of a review.
func (c *Clearer) ReviewWatches(state *lookup.State, item *command.ReviewSchedules) (watches []schedules.Watch, err error) {
	err = c.store.ReadSchedules(func(r *schedules.Reader) error {
		if item.Key != "" {
			w, err := r.Watch(item.Key, state.ScavengedAt())
			watches = append(watches, w)
			return err
		}
		review, err := r.Review()
		if review != nil {
			watches, _, err = r.Watches(review.Next, state.ScavengedAt())
		}
		return err
	})
	return watches, err
}
