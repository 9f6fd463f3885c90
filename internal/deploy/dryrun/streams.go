package dryrun

import (
	"cmp"
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
)

// eachStream calls do for each stream with a prefix that has events, until the first error.
func (o *Options) eachStream(ctx context.Context, store Events, prefix string, do func(name string) error) error {
	if o.Head == 0 {
		return nil
	}
	for info, err := range store.Streams(ctx, firn.StreamQuery{Prefix: prefix, Bound: firn.PositionPoint(o.Head)}) {
		if err = cmp.Or(err, ctx.Err()); err == nil && info.State == firn.Live && info.Events > 0 {
			err = do(info.Name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// eachStreamInParallel is like eachStream, with all workers.
func (o *Options) eachStreamInParallel(ctx context.Context, store Events, prefix string, do func(ctx context.Context, name string) error) error {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(o.Workers)
	listed := o.eachStream(ctx, store, prefix, func(name string) error {
		workers.Go(func() error { return do(ctx, name) })
		return nil
	})
	failed := workers.Wait()
	return cmp.Or(failed, listed)
}
