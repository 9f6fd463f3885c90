package bench

import (
	"context"
	"time"
)

// Driver makes the calls of a workload in place of this package, for a store whose client is
// not written in Go. Warm-up, turns, floors and medians are as for any other store.
// It is called for each run and warm-up, and finds the streams of Options.Filled.
type Driver func(context.Context, Job) (Driven, error)

// Job is what a [Driver] is asked to do.
type Job struct {
	Workload string
	Streams  int // of Options.Filled
	Load
}

// Driven is the result of a [Job].
type Driven struct {
	Events    int64
	Elapsed   time.Duration
	Latencies []time.Duration // of every call
	Unmade    int64           // as in [Result]
}

// withDriver hands a workload's calls to the store's driver, if it has one.
func (b *bench) withDriver(w workload) workload {
	if b.subject.Driver == nil {
		return w
	}
	w.drive = func(ctx context.Context, l Load) Measured {
		done, err := b.subject.Driver(ctx, Job{w.name, len(b.o.Filled), l})
		m := Measured{Units: done.Events, Elapsed: done.Elapsed, unmade: done.Unmade, latencies: newLatencies()}
		if err != nil {
			m.fail(err)
		}
		for _, latency := range done.Latencies {
			recordLatency(m.latencies, latency)
		}
		return m
	}
	return w
}
