package query

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// CheckFile reads the file for as long as a query may take. It returns the corruption that it has found;
// the views are then built again.
func (x *Executor) CheckFile(ctx context.Context) (faults []string) {
	limited, cancel := x.limited(ctx)
	defer cancel()
	var damage error
	_ = x.read(limited, func(_ context.Context, r *reader, _ *schema.Catalog) error { // a busy node is no fault
		var fault string
		if fault, damage = r.QuickCheck(); fault != "" {
			faults = append(faults, "the views file is corrupt, and is being rebuilt: "+fault)
			return schema.ErrStale
		}
		return damage
	})
	if len(faults) == 0 && schema.NeedsNewFile(damage) {
		faults = append(faults, "the views file is corrupt, and is being rebuilt: "+damage.Error())
	}
	return faults
}

// RunTrial runs the trial build of a view with the slot, the core and the time limit of a query.
func (x *Executor) RunTrial(caller context.Context, view string, build func(context.Context) error) error {
	return x.withinLimit(caller, func(ctx context.Context) error {
		err := x.read(ctx, func(ctx context.Context, _ *reader, _ *schema.Catalog) error { return build(ctx) })
		if schema.IsFull(err) {
			return firn.Errorf(firn.ErrTooLarge, "checking the view %s needs more than %d MiB of temporary files, or more than this node's disk can spare; free disk space, or make its rows smaller", view, x.files.TempBytesMax()>>20)
		}
		return err
	})
}
