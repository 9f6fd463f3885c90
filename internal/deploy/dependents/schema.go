package dependents

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// Refused returns the pending schedules with an event that a schema would refuse when it is due. With
// all, it reads every schedule that may have one.
func Refused(ctx context.Context, store Store, schema *dryrun.Schema, all bool) (*Schedules, error) {
	found := &Schedules{unlimited: all}
	refuses := func(w *firn.Write) bool {
		return slices.ContainsFunc(w.Drafts, func(d firn.Draft) bool {
			return schema.IsFor(w.Stream, d.Type, d.Schema) && schema.Validate(cmp.Or(d.ContentType, firn.JSON), d.Data) != nil
		})
	}
	for info, err := range store.Schedules(ctx, firn.ScheduleQuery{}) {
		if err == nil && slices.ContainsFunc(info.Streams, schema.Covers) {
			err = found.addIf(ctx, store, &info, refuses)
		}
		if err != nil {
			return found, err
		}
	}
	return found, nil
}
