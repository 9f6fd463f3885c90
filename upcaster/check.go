package upcaster

import (
	"context"
	"errors"
	"iter"
	"runtime"
	"sync"

	"github.com/firndb/firn"
)

// CheckOptions configure a [Check]. Zero means the default.
type CheckOptions struct {
	Failures int                 // failures to keep, those with the lowest positions; default 100
	Samples  int                 // samples to keep for each type and version, those with the lowest positions; default 1
	Workers  int                 // goroutines that upcast; default: one per processor
	Progress func(events uint64) // called from time to time, by one goroutine, with the number of events so far

	// Watch gets each stored event before its steps run. It is called concurrently, and may be nil.
	Watch func(stored *firn.Event)
}

func (o CheckOptions) withDefaults() CheckOptions {
	if o.Failures <= 0 {
		o.Failures = 100
	}
	if o.Samples <= 0 {
		o.Samples = 1
	}
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	if o.Progress == nil {
		o.Progress = func(uint64) {}
	}
	if o.Watch == nil {
		o.Watch = func(*firn.Event) {}
	}
	return o
}

const (
	batchEvents = 512
	batchBytes  = 1 << 20 // a batch is full after this many bytes
)

// Check upcasts events with a registry and reports the result. It has no other
// effect. It reads up to o.Workers sources at the same time. Their events are
// spread over all workers, so one source is enough to use all processors. A
// source yields (event, nil), or ends with an error, which ends the check.
//
// Memory use is bounded: some batches of 1 MiB, the failures and samples that
// are kept, and the counts of at most [CountsMax] types and versions.
func Check(ctx context.Context, r *Registry, o CheckOptions, sources ...iter.Seq2[firn.Event, error]) (*Report, error) {
	o = o.withDefaults()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	batches := make(chan []firn.Event, o.Workers)
	findings := make(chan *findings, o.Workers)

	waiting := make(chan iter.Seq2[firn.Event, error], len(sources))
	for _, s := range sources {
		waiting <- s
	}
	close(waiting)
	var readers, workers sync.WaitGroup
	for range min(o.Workers, len(sources)) {
		readers.Go(func() {
			for s := range waiting {
				if err := readBatches(ctx, s, batches); err != nil {
					cancel(err)
					return
				}
			}
		})
	}
	for range o.Workers {
		workers.Go(func() {
			for batch := range batches {
				findings <- examine(ctx, r, o, batch)
			}
		})
	}
	go func() {
		readers.Wait()
		close(batches)
		workers.Wait()
		close(findings)
	}()

	report := newReport(o)
	for f := range findings {
		if f.err != nil {
			cancel(f.err)
			continue
		}
		report.add(f)
		o.Progress(report.Events)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	report.finish()
	return report, nil
}

// readBatches sends the events of a source in batches.
func readBatches(ctx context.Context, source iter.Seq2[firn.Event, error], to chan<- []firn.Event) error {
	var batch []firn.Event
	bytes := 0
	send := func() error {
		select {
		case to <- batch:
			batch, bytes = make([]firn.Event, 0, batchEvents), 0
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for e, err := range source {
		if err != nil {
			return err
		}
		batch = append(batch, e)
		bytes += len(e.Data) + len(e.Metadata)
		if len(batch) >= batchEvents || bytes >= batchBytes {
			if err := send(); err != nil {
				return err
			}
		}
	}
	if len(batch) == 0 {
		return nil
	}
	return send()
}

// findings are the results for one batch.
type findings struct {
	err      error // that says nothing about the events
	counts   map[typeVersion]*Count
	failures []Failure
	samples  map[typeVersion][]Sample
}

func examine(ctx context.Context, r *Registry, o CheckOptions, batch []firn.Event) *findings {
	f := &findings{counts: map[typeVersion]*Count{}, samples: map[typeVersion][]Sample{}}
	for i := range batch {
		stored := &batch[i]
		key := typeVersion{stored.Type, version(stored.Schema)}
		c := f.counts[key]
		if c == nil {
			c = &Count{Type: key.typ, Schema: key.version}
			f.counts[key] = c
		}
		c.Events++
		today := *stored
		o.Watch(stored)
		changed, err := r.Upcast(ctx, &today)
		if err != nil && !errors.Is(err, firn.ErrProgram) {
			f.err = err
			return f
		}
		if err != nil {
			c.Failed++
			f.failures = append(f.failures, newFailure(stored, err))
			continue
		}
		if today.Tags = r.withDerivedTags(stored); !changed && len(today.Tags) == len(stored.Tags) {
			continue
		}
		c.Changed++
		if s := (Sample{Before: *stored, After: today}); s.small() && len(f.samples[key]) < o.Samples {
			f.samples[key] = append(f.samples[key], s)
		}
	}
	return f
}
