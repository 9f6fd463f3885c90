package erasure

import (
	"context"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Once an event or a condition has lost a tag, a deadline "unless this tag occurs" could not find its
// match, and would fire. So a review first has such schedules note the events that stop them.

const (
	// A search, or the review of a single schedule, costs as much as so many schedules in a review of all.
	singleReviewCost = 16

	// A search may have to read the schedules that the index has no room for.
	reviewSearchesMax = 32
)

// reviews is what has been reviewed since the last look at the head.
type reviews struct {
	all, guards       bool
	searches, singles int
}

// reviewGuards reviews the schedules whose conditions are about to lose a tag.
func (b *batch) reviewGuards(ctx context.Context, t *target) error {
	b.reviewed.guards = true
	var keys []string
	for c, err := range t.uncounted().schedules(ctx) {
		if err != nil {
			return err
		}
		if c.losesGuard {
			keys = append(keys, c.Key)
		}
	}
	return b.review(ctx, keys)
}

// reviewNaming reviews the schedules whose conditions name a tag that events are about to lose.
func (b *batch) reviewNaming(ctx context.Context, lost tagSet) error {
	if len(lost) == 0 || b.reviewed.all {
		return nil
	}
	var keys []string
	search := engine.ScheduleSearch{Rules: b.Engine.TagRules(), ConditionTags: slices.Collect(maps.Keys(lost))}
	for s, err := range b.Engine.SearchSchedules(ctx, search) {
		if err != nil {
			return err
		}
		if s.Open && !s.Stopped {
			keys = append(keys, s.Key)
		}
	}
	return b.review(ctx, keys)
}

// review reviews the schedules with some stored keys, or all if that is cheaper.
func (b *batch) review(ctx context.Context, keys []string) error {
	status, err := b.Engine.ScheduleStatus()
	if err != nil {
		return err
	}
	r := &b.reviewed
	r.searches++
	r.singles += len(keys)
	costsMore := r.searches > reviewSearchesMax || uint64(r.searches+r.singles)*singleReviewCost > status.Pending+status.Failed
	if costsMore || b.allSchedules {
		return b.reviewAll(ctx, &status)
	}
	for _, key := range keys {
		if err := b.propose(ctx, &command.ReviewSchedules{Key: key}); err != nil {
			return err
		}
	}
	return nil
}

func (b *batch) reviewAll(ctx context.Context, status *firn.ScheduleStatus) error {
	b.reviewed.all = true
	if status.Pending+status.Failed == 0 {
		return nil
	}
	err := b.take(ctx, typeApplied, &step{Erasure: b.of.ID}, &command.Erase{Actor: []byte(b.of.Actor), Review: true})
	for err == nil && b.Engine.ReviewingSchedules() {
		err = b.propose(ctx, &command.ReviewSchedules{})
	}
	return err
}
