package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/presearch"
	"github.com/firndb/firn/engine/internal/schedules"
)

// SearchConditions searches this node's events for the conditions of an item, so that Apply need not
// and other items do not wait. The proposer adds the result with [command.WithCleared]. now must not be
// ahead of the clock that dates entries.
func (e *Engine) SearchConditions(ctx context.Context, item command.Item, now func() time.Time) (command.Cleared, error) {
	return e.clearer.Clear(ctx, e.conditionsOf(item), now)
}

// SearchCheapConditions is SearchConditions for an append that cannot wait. ok is false if the
// search is not short.
func (e *Engine) SearchCheapConditions(ctx context.Context, item command.Item, now func() time.Time) (_ command.Cleared, ok bool) {
	if presearch.AllRecent(e.store.State(), command.WritesOf(item)) {
		return command.Cleared{}, true
	}
	return e.clearer.Quickly(ctx, e.conditionsOf(item), now)
}

func (e *Engine) conditionsOf(item command.Item) presearch.Conditions {
	return func(state *lookup.State) (all []lookup.Condition, err error) {
		var watches []schedules.Watch
		switch item := item.(type) {
		case *command.Fire:
			watches, err = e.firingWatches(state, item)
		case *command.ReviewSchedules:
			watches, err = e.reviewWatches(state, item)
		default:
			all = appendConditions(state, command.WritesOf(item))
		}
		for _, w := range watches {
			all = append(all, watchConditions(state, w)...)
		}
		return all, err
	}
}

// appendConditions returns the conditions of an append, and of the schedules that it sets.
func appendConditions(state *lookup.State, writes []command.Write) (all []lookup.Condition) {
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

// watchConditions returns what the firing or the review of a schedule searches for.
func watchConditions(state *lookup.State, w schedules.Watch) (all []lookup.Condition) {
	rules := state.Definitions.Rules()
	for _, c := range w.Conditions {
		all = append(all, lookup.ScheduleCondition(rules, c), lookup.ScheduleConditionAfter(rules, c, w.After))
	}
	return all
}

// firingWatches returns one watch for each firing.
func (e *Engine) firingWatches(state *lookup.State, item *command.Fire) ([]schedules.Watch, error) {
	watches := make([]schedules.Watch, len(item.Firings))
	return watches, e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		for i := 0; i < len(watches) && err == nil; i++ {
			watches[i], err = r.Watch(item.Firings[i].Key, state.ScavengedAt())
		}
		return err
	})
}

// reviewWatches returns the watches of one schedule, or of the next step of a review.
func (e *Engine) reviewWatches(state *lookup.State, item *command.ReviewSchedules) (watches []schedules.Watch, err error) {
	err = e.store.ReadSchedules(func(r *schedules.Reader) error {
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
