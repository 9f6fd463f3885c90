package dryrun

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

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

// countEvents returns the function that workers call for each event of the streams with some prefixes.
func (c *comparison) countEvents(ctx context.Context, subject string, prefixes []string) (progress func(), _ error) {
	var total uint64
	for i := 0; i < len(prefixes) && c.Working != nil && c.All && c.Head > 0; i++ {
		if _, err := c.eachListed(ctx, prefixes[i], func(info firn.StreamInfo, _ bool) { total += info.Events }); err != nil {
			return nil, err
		}
	}
	var mu sync.Mutex
	show, done := c.progress(subject), uint64(0)
	return func() {
		mu.Lock()
		defer mu.Unlock()
		if done++; done%progressEvery == 0 {
			show(done, max(done, total))
		}
	}, nil
}

// eachListed calls do for the live streams with a prefix. Without All, these are the first by name, and
// those of the sample.
func (c *comparison) eachListed(ctx context.Context, prefix string, do func(info firn.StreamInfo, isSampled bool)) (sawAll bool, _ error) {
	q := firn.StreamQuery{Prefix: prefix, Bound: firn.PositionPoint(c.Head)}
	sampled := map[string]bool{}
	if !c.All {
		q.Limit = prefixEventsMax + 1
		for name := range c.sample.streams {
			sampled[name] = strings.HasPrefix(name, prefix)
		}
	}
	var listed uint64
	for info, err := range c.store.Streams(ctx, q) {
		if err != nil {
			return false, err
		}
		listed++
		if info.State == firn.Live {
			do(info, c.All || sampled[info.Name])
		}
		delete(sampled, info.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(sampled)) { // they are beyond the limit of the list
		if !sampled[name] {
			continue
		}
		for info, err := range c.store.Streams(ctx, firn.StreamQuery{Prefix: name, Bound: q.Bound, Limit: 1}) {
			if err != nil {
				return false, err
			}
			if info.Name == name && info.State == firn.Live {
				do(info, true)
			}
		}
	}
	return c.All || listed < q.Limit, nil
}
