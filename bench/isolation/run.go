package isolation

import (
	"context"
	"time"

	"github.com/firndb/firn/bench"
)

const (
	floorCalls = 100
	probePause = 5 * time.Millisecond // keeps bolt from being a flood itself
	memoryPoll = 10 * time.Millisecond
)

// Options say what is measured. The runner's duration is that of a flood that repeats its calls.
type Options struct {
	Floods []string // nil: all
	Scale  float64  // multiplies the floods' sizes
	Alone  bool     // bolt makes no calls
}

// Run gives each flood a new node, and prints its result.
func (o *Options) Run(ctx context.Context, r *bench.Runner) error {
	faults, isInRange := r.Faults(), o.Scale > 0 && o.Scale <= 1
	faults.Add(!isInRange, "--scale %g is out of range; use more than 0 and at most 1", o.Scale)
	faults.Add(r.Duration > floodTimeMax/2, "--duration %s is out of range; use at most %s", r.Duration, floodTimeMax/2)
	chosen := bench.Choose(&faults, "flood", floods, o.Floods)
	if err := faults.Err(); err != nil {
		return err
	}
	for _, f := range chosen {
		if err := r.Scope(ctx, f.name, func(ctx context.Context, r *bench.Runner) error { return f.run(ctx, &node{Options: o, Runner: r}) }); err != nil {
			return err
		}
	}
	return nil
}

func (f flood) run(ctx context.Context, n *node) error {
	ctx, cancel := context.WithTimeout(ctx, floodTimeMax)
	defer cancel()
	var floor, during, load bench.Measured
	measureFloor := func(ctx context.Context, n *node) error {
		floor = f.probeWhile(ctx, n, 0, func(calls int) bool { return calls < n.scaled(floorCalls) })
		return floor.FirstError
	}
	for _, step := range []step{create, f.prepare, measureFloor, f.trigger} {
		if step == nil {
			continue
		}
		if err := step(ctx, n); err != nil {
			return err
		}
	}
	peak, err := bench.Meter(n.admin.Nodes[0].Usage).PeakMemory(ctx, memoryPoll, func() error {
		return bench.Beside(ctx, func(flooding context.Context) error {
			during = f.probeWhile(ctx, n, int(floor.Units), func(int) bool { return flooding.Err() == nil })
			return ctx.Err()
		}, func() (err error) {
			load, err = f.load(ctx, n)
			return err
		})
	})
	if err != nil {
		return err
	}
	r := Result{
		Flood: f.name, Calls: during.Units, Errors: during.Errors, FloorMicros: int64(floor.Percentile(50)),
		MedianMicros: int64(during.Percentile(50)), P99Micros: int64(during.Percentile(99)), MaxMicros: int64(during.Percentile(100)),
		Rate: load.Rate(), Unit: f.unit, FloodErrors: load.Errors, ElapsedMicros: load.Elapsed.Microseconds(),
		MemoryBytes: peak, MemoryRatio: float64(peak*100/memoryBytes) / 100,
	}
	if during.FirstError != nil {
		r.FirstError = during.FirstError.Error()
	}
	return n.Table.Add(r)
}

// probeWhile makes at least one of bolt's calls, unless acme is to be alone.
func (f flood) probeWhile(ctx context.Context, n *node, first int, another func(calls int) bool) bench.Measured {
	if n.Alone {
		return bench.Measured{}
	}
	return bench.Probe(probePause, f.lead, another, func(i int) error { return f.probe(ctx, n, first+i) })
}
