package dryrun

import (
	"context"

	"github.com/firndb/firn"
)

// EachOfCategory calls do for all events of a category or for a sample, each as it is stored and as readers get
// it. A sample looks for events of some types, however rare they are. sampled says that there are more events.
func EachOfCategory(ctx context.Context, store Events, category string, all bool, types []string, o Options, do func(stored, upcast *firn.Event)) (sampled bool, _ error) {
	upcasters, err := o.readUpcasters()
	if err != nil {
		return false, err
	}
	shapes, err := newShapes(upcasters)
	if err != nil {
		return false, err
	}
	c, prefix := &comparison{Options: o, Change: &Change{}, events: store}, prefixOf(category)
	if o.Progress != nil {
		c.Working = func(string) func(done, total uint64) { return o.Progress }
	}
	if !all {
		if c.sample, err = takeSample(ctx, store, []string{prefix}, types, &o); err != nil {
			return false, err
		}
		c.events = c.sample
	}
	return c.sample.lacks([]string{prefix}), c.eachEvent(ctx, eventsOf(category), prefixQuery(prefix), func(stored *firn.Event) error {
		e, err := shapes.shown(ctx, *stored)
		if err == nil {
			do(stored, &e.Event)
		}
		return err
	})
}
