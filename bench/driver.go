package bench

import (
	"context"
	"time"
)

// Driver makes the calls of a workload in place of this package, for a store whose client is
// not written in Go. Warm-up, turns, floors and medians are as for any other store.
type Driver interface {
	Fill(context.Context, Job) error            // writes the events of the job's layout
	Drive(context.Context, Job) (Driven, error) // makes one run, or the warm-up
}

var driverWorkloads = []string{"append", "batch", "load", "scan", "cond-append", "cond-batch", "tag-load", Decide}

// Job is what a [Driver] is asked to do.
type Job struct {
	Workload string
	Data     []byte    // of one event; the others are the [Samples] of its size
	Layout   TagLayout // of the events to read
	Clients  int
	Duration time.Duration
	Arrivals int // as in [Options]
}

// Driven is the result of a [Job].
type Driven struct {
	Events    int64
	Elapsed   time.Duration
	Latencies []time.Duration // of every call
	Unmade    int64           // as in [Result]
}

// withDriver hands a workload's calls to Options.Driver, if there is one.
func (b *bench) withDriver(w workload) workload {
	if b.o.Driver == nil {
		return w
	}
	job := Job{Workload: w.name, Data: b.data.one(), Arrivals: w.arrivals, Layout: b.o.tagLayout()}
	if w.prepare != nil {
		w.prepare = func(ctx context.Context, _ func(string)) error {
			if b.driverFilled || len(b.o.Filled) > 0 {
				return nil
			}
			b.driverFilled = true
			return b.o.Driver.Fill(ctx, job)
		}
	}
	w.drive = func(ctx context.Context, s stretch) measured {
		ctx, cancel := context.WithTimeout(ctx, s.duration+callTimeout)
		defer cancel()
		job.Clients, job.Duration = s.clients, s.duration
		done, err := b.o.Driver.Drive(ctx, job)
		m := measured{events: done.Events, elapsed: done.Elapsed, unmade: done.Unmade, latencies: newLatencies(), lastError: err}
		if err != nil {
			m.errors = 1
		}
		for _, latency := range done.Latencies {
			m.latencies.RecordValue(min(int64(latency), latencyMax))
		}
		return m
	}
	return w
}
