package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

const (
	unsteadyShare = 0.2 // two floors that differ by more have something else between them
	repeatsMax    = 3   // of one run, for the sake of its floors
)

// bench is one call of Run.
type bench struct {
	o      Options
	stores []firn.Store // the same one, by as many connections
	data   *Samples
	file   *fileFloor

	pools   []*pool // of the streams that are read or written
	written *pool   // what append and batch write; one of them
	draws   uint64  // made so far
	groups  int     // likewise

	driverFilled bool
}

func newBench(o Options, stores ...firn.Store) *bench {
	b := &bench{o: o, stores: stores, data: NewSamples(o.Size)}
	b.written = b.pool(sort{size: o.Size, length: StreamEvents})
	return b
}

// Run measures the store and gives each figure to emit as soon as it is there;
// an error of emit ends it. Failed calls are counted in the results; Run itself
// fails where no call of a workload succeeds, where a floor cannot be measured,
// and with the context.
func Run(ctx context.Context, store firn.Store, o Options, emit func(Result) error) (err error) {
	o, err = o.withDefaults()
	if err != nil {
		return err
	}
	b := newBench(o, append([]firn.Store{store}, o.Connections...)...)
	inFlight := len(logged(b.written.newName(), b.data, BatchEvents)) * o.maxClients()
	err = o.Turn.Do(ctx, func() (err error) { // it writes the whole file, which would slow another store's run
		b.file, err = openFileFloor(o.Dir, max(o.floorFileBytes, 2*int64(inFlight)))
		return err
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.file.close()) }()

	for _, name := range o.Workloads {
		for _, w := range b.workloads(name) {
			if w.clients == nil {
				w.clients = o.Clients
			}
			for _, clients := range w.clients {
				f := figure{bench: b, workload: b.withDriver(w), clients: clients}
				result, err := f.measure(ctx)
				if err != nil {
					return fmt.Errorf("%s, %d clients: %w", w.name, clients, err)
				}
				if err := emit(result); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// store returns the connection that a client uses.
func (b *bench) store(client int) firn.Store { return b.stores[client%len(b.stores)] }

// figure is one workload with one number of clients.
type figure struct {
	*bench
	workload
	clients int
}

func (f *figure) measure(ctx context.Context) (Result, error) {
	var sync time.Duration
	err := f.o.Turn.Do(ctx, func() (err error) {
		if f.prepare != nil {
			err = f.prepare(ctx, f.doing)
		}
		if err == nil {
			sync, err = f.file.syncTime()
		}
		return err
	})
	if err != nil {
		return Result{}, err
	}
	runs, err := f.allRuns(ctx)
	if err != nil {
		return Result{}, err
	}
	var head firn.Position
	if f.o.Driver == nil {
		head, _, _ = f.store(0).Head(ctx, firn.Consistency{}) // a store that can only be written to is measured too
	}
	r := Result{
		Workload: f.name, Nodes: f.o.Nodes, Clients: f.clients, Size: f.o.Size, Streams: len(f.streams.all()), Events: uint64(head),
		SyncUs: round(micro(sync), 10), Commit: commit(),
		Length: f.streams.length, Shape: f.streams.shape, Skew: f.o.Skew, Arrivals: f.arrivals, ClientIncluded: f.o.ClientIncluded,
	}
	r.summarize(runs, f.percentile, f.kinds)
	return r, nil
}

// allRuns warms up and makes the runs, or what the workload has in their place.
func (f *figure) allRuns(ctx context.Context) (runs []run, err error) {
	if f.once != nil {
		err = f.o.Turn.Do(ctx, func() error {
			runs, err = f.once(ctx, f)
			return err
		})
		return runs, err
	}
	var warm measured
	err = f.o.Turn.Do(ctx, func() error {
		warm = f.drive(ctx, f.stretch(f.o.WarmUp, "warm-up"))
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	if warm.events == 0 && warm.errors > 0 {
		return nil, fmt.Errorf("not one of %d calls succeeded; the last: %w", warm.errors, warm.lastError)
	}
	return f.runs(ctx, func(ctx context.Context) (float64, error) {
		if f.floor == nil {
			return 0, nil
		}
		return f.floor(ctx, f)
	})
}

// runs makes the runs of a figure, each between two floors; the floor after one is the
// floor before the next, unless others have their turn between them. A run in turns
// is not repeated, because the stores would get out of step.
func (f *figure) runs(ctx context.Context, floor func(context.Context) (float64, error)) ([]run, error) {
	var runs []run
	var last float64
	for repeats := 0; len(runs) < f.o.Runs; {
		var r run
		err := f.o.Turn.Do(ctx, func() (err error) {
			before := last
			if before == 0 || f.o.Turn != nil {
				if before, err = floor(ctx); err != nil {
					return err
				}
			}
			r.used = f.metered(ctx, func() {
				r.measured = f.drive(ctx, f.stretch(f.o.Duration, fmt.Sprintf("run %d of %d", len(runs)+1, f.o.Runs)))
			})
			if err := ctx.Err(); err != nil {
				return err
			}
			last, err = floor(ctx)
			r.floor = (before + last) / 2
			r.steady = max(before, last)-min(before, last) <= unsteadyShare*max(before, last)
			return err
		})
		if err != nil {
			return nil, err
		}
		if r.steady || repeats == repeatsMax || f.o.Turn != nil {
			runs = append(runs, r)
			repeats = 0
		} else {
			repeats++
		}
	}
	return runs, nil
}

// stretch is one of this figure's, while which so much is said to be done.
func (f *figure) stretch(d time.Duration, doing string) stretch {
	return stretch{duration: d, clients: f.clients, arrivals: f.arrivals, report: f.report(doing)}
}

// driveFloor measures a floor once, in events/s, or in µs where a percentile of
// the latencies is what counts.
func (f *figure) driveFloor(ctx context.Context, client func(client int) call) (float64, error) {
	m := drive(ctx, f.stretch(f.o.Floor, "floor"), client)
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	if m.errors > 0 {
		return 0, fmt.Errorf("measure the floor: %w", m.lastError)
	}
	if f.percentile > 0 {
		return quantile(m.latencies, f.percentile), nil
	}
	return m.perS(), nil
}

// report returns what drive tells the rate to; nil where nobody looks.
func (f *figure) report(doing string) func(perS float64) {
	if f.o.Progress == nil {
		return nil
	}
	return func(perS float64) {
		f.o.Progress(Progress{Workload: f.name, Clients: f.clients, Doing: doing, EventsPerS: perS})
	}
}

func (f *figure) doing(what string) {
	if f.o.Progress != nil {
		f.o.Progress(Progress{Workload: f.name, Clients: f.clients, Doing: what})
	}
}
