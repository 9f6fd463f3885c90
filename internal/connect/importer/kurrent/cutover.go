package kurrent

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/sleep"
)

const comparisonsAtOnce = 16

// outcome is the result of a check.
type outcome struct {
	differences map[string]string // by stream
	busy        bool              // the source was written to during it
}

// finish is what follows the first copy.
func (r *run) finish(ctx context.Context) (outcome, error) {
	r.compareAll = true
	end, err := r.check(ctx)
	if err == nil && r.Follow {
		r.showDifferences(end)
		if err = r.follow(ctx); err == nil {
			ctx, r.patient = context.WithoutCancel(ctx), false
			end, err = r.cutOver(ctx)
		}
	}
	if err != nil || end.busy || len(r.foreign) > 0 { // with other streams, an old position may be this store's own
		return end, err
	}
	err = r.changeOrigin(ctx, func(p *kurrentdb.Positions) {
		if p.Import == r.Name {
			p.Tail = kurrentdb.Tail{First: r.progress.Last, Last: r.progress.Cursor.Commit, At: r.progress.LastAt}
		}
	})
	if err != nil {
		return end, err
	}
	return end, r.retry(ctx, r.flush)
}

// follow copies new events until ctx ends.
func (r *run) follow(ctx context.Context) error {
	r.notef("caught up with %s at %s, and following; to cut over, stop its writers, then press Ctrl-C or send SIGTERM", r.source, count(r.progress.Events, "event"))
	for sleep.For(ctx, pollInterval) == nil {
		err := r.catchUp(ctx)
		if err == nil {
			err = r.retry(ctx, r.uncheckWritten)
		}
		if err != nil && !errors.Is(err, context.Canceled) {
			return err
		}
	}
	return nil
}

// cutOver checks until the source stays quiet for a moment, or the timeout has passed.
func (r *run) cutOver(ctx context.Context) (outcome, error) {
	for deadline := time.Now().Add(r.Timeout); ; {
		if err := r.catchUp(ctx); err != nil {
			return outcome{}, err
		}
		time.Sleep(min(quietWait, r.Timeout))
		if err := r.retry(ctx, r.uncheckWritten); err != nil {
			return outcome{}, err
		}
		if end, err := r.check(ctx); err != nil || !end.busy || time.Now().After(deadline) {
			return end, err
		}
	}
}

// check compares the unchecked streams, then copies what has come meanwhile. That also shows
// that the comparison has read the same log. A verdict counts unless what has come explains it.
func (r *run) check(ctx context.Context) (outcome, error) {
	if r.compareAll {
		if err := r.uncheckAll(ctx); err != nil {
			return outcome{}, err
		}
	}
	verdicts, err := r.compareUnchecked(ctx)
	taken := r.taken
	if clear(r.unchecked); err == nil {
		err = r.catchUp(ctx)
	}
	if err != nil {
		return outcome{}, err
	}
	if r.compareAll {
		return r.check(ctx)
	}
	end := outcome{differences: map[string]string{}, busy: r.taken > taken}
	for _, stream := range slices.Sorted(maps.Keys(verdicts)) {
		v := verdicts[stream]
		changedFrom, changed := r.unchecked[stream]
		explained := changed && !v.certain && (v.from >= changedFrom || r.metadata[stream] != nil)
		if v.difference != "" && !explained {
			end.differences[stream] = v.difference
		}
		if changed || v.difference != "" {
			r.uncheck(stream, v.from)
			continue
		}
		for _, part := range v.repairs {
			part.Time = r.partTime()
			r.addPart(part)
		}
		if err := r.retry(ctx, r.flushIfFull); err != nil {
			return end, err
		}
	}
	return end, r.retry(ctx, r.flush)
}

// compareUnchecked returns the verdicts that have a difference or a repair.
func (r *run) compareUnchecked(ctx context.Context) (map[string]verdict, error) {
	var mu sync.Mutex
	verdicts := map[string]verdict{}
	workers, working := errgroup.WithContext(ctx)
	workers.SetLimit(comparisonsAtOnce)
	for i, stream := range slices.Sorted(maps.Keys(r.unchecked)) {
		if working.Err() != nil {
			break
		}
		r.showProgress(uint64(i), uint64(len(r.unchecked)))
		workers.Go(func() error {
			return r.retry(working, func(ctx context.Context) error {
				v, err := r.compare(ctx, stream, r.unchecked[stream])
				if err == nil && (v.difference != "" || v.repairs != nil) {
					mu.Lock()
					defer mu.Unlock()
					verdicts[stream] = v
				}
				return err
			})
		})
	}
	return verdicts, cmp.Or(workers.Wait(), ctx.Err())
}
