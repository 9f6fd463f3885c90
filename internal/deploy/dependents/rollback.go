package dependents

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// InNewShape returns the pending and failed schedules with an event in a shape that a rollback gives up. It calls
// visit for every event of the schedules that it reads. With all, it reads every schedule that may have one.
func InNewShape(ctx context.Context, store Store, b *upcaster.Rollback, all bool, visit func(*firn.Event)) (*Schedules, error) {
	found := &Schedules{unlimited: all}
	for info, err := range openSchedules(ctx, store) {
		if err != nil {
			return found, err
		}
		if !slices.ContainsFunc(info.Streams, b.Covers) {
			continue
		}
		writes, err := found.open(ctx, store, &info)
		if err != nil {
			return found, err
		}
		isNew := false
		for _, w := range writes {
			for _, d := range w.Drafts {
				visit(&firn.Event{Stream: w.Stream, Type: d.Type, Schema: d.Schema, ContentType: cmp.Or(d.ContentType, firn.JSON), Data: d.Data})
				isNew = isNew || b.IsNew(w.Stream, d.Type, d.Schema)
			}
		}
		if isNew {
			found.add(info.Key)
		}
	}
	return found, nil
}

// openSchedules also yields the failed ones, which a retry would append.
func openSchedules(ctx context.Context, store Store) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFailed} {
			for info, err := range store.Schedules(ctx, firn.ScheduleQuery{State: state}) {
				if !yield(info, err) {
					return
				}
			}
		}
	}
}
