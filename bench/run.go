package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/firndb/firn"
)

const (
	unsteadyShare = 0.2 // two floors that differ by more have something else between them
	repeatsMax    = 3   // of one run, for the sake of its floors

	callTimeout = 30 * time.Second // past the end of a run; then what still hangs is an error
)

// Subject is one of the stores that [RunEach] compares.
type Subject struct {
	Name   string
	Store  firn.Store
	Driver Driver // in place of Store
}

// bench is what Run knows of one store.
type bench struct {
	subject Subject
	o       Options
	stores  []firn.Store // the same one, by as many connections
	data    *Samples
	file    *fileFloor

	pools   []*pool // of the streams that are read or written
	written *pool   // what append and batch write; one of them
	draws   uint64  // made so far
	groups  int     // likewise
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
func Run(ctx context.Context, store firn.Store, o Options, emit func(Result) error) error {
	return RunEach(ctx, []Subject{{Store: store}}, o, emit)
}

// RunEach is [Run] for stores that take turns.
func RunEach(ctx context.Context, subjects []Subject, o Options, emit func(Result) error) (err error) {
	if o, err = o.withDefaults(); err != nil {
		return err
	}
	var benches []*bench
	for _, s := range subjects {
		benches = append(benches, newBench(o, append([]firn.Store{s.Store}, o.Connections...)...))
	}
	inFlight := len(benches[0].logged(BatchEvents)) * o.maxClients()
	file, err := openFileFloor(o.Dir, max(o.floorFileBytes, 2*int64(inFlight)))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.close()) }()
	for i, b := range benches {
		b.subject, b.file = subjects[i], file
	}
	for _, name := range o.Workloads {
		for _, figures := range figuresOf(benches, name) {
			if err := measure(ctx, figures, emit); err != nil {
				return fmt.Errorf("%s, %d clients: %w", figures[0].name, figures[0].clients, err)
			}
		}
	}
	return nil
}

// figuresOf returns what is measured under a name, each with a figure for every store.
func figuresOf(benches []*bench, name string) (all [][]*figure) {
	for _, b := range benches {
		n := 0
		for _, w := range b.workloads(name) {
			if w.clients == nil {
				w.clients = b.o.Clients
			}
			for _, clients := range w.clients {
				if n == len(all) {
					all = append(all, nil)
				}
				all[n] = append(all[n], &figure{bench: b, workload: b.withDriver(w), clients: clients, inTurns: len(benches) > 1})
				n++
			}
		}
	}
	return all
}

// store returns the connection that a client uses.
func (b *bench) store(client int) firn.Store { return b.stores[client%len(b.stores)] }

// usage is a [Meter] that never fails, because a result does not depend on it.
func (b *bench) usage(ctx context.Context) (Usage, error) {
	if b.o.Usage != nil {
		if u, err := b.o.Usage(ctx); err == nil {
			return u, nil
		}
	}
	return Usage{}, nil
}

// figure is one workload with one number of clients, on one store.
type figure struct {
	*bench
	workload
	clients   int
	inTurns   bool // with other stores
	lastFloor float64
}

// measure lets the same figure of each store take turns.
func measure(ctx context.Context, figures []*figure, emit func(Result) error) error {
	var contenders []Contender
	for _, f := range figures {
		if f.prepare != nil {
			if err := f.prepare(ctx, f.doing); err != nil {
				return err
			}
		}
		contenders = append(contenders, Contender{f.subject.Name, f.run})
	}
	first := figures[0]
	sync, err := first.file.syncTime()
	if err != nil {
		return err
	}
	plan := Plan{WarmUps: 1, WarmUp: first.o.WarmUp, Runs: first.o.Runs, Duration: first.o.Duration}
	if first.once != nil {
		plan = Plan{Runs: first.runs}
	}
	all, err := plan.Compare(ctx, contenders...)
	if err != nil {
		return err
	}
	for i, f := range figures {
		var head firn.Position
		if f.subject.Driver == nil {
			head, _, _ = f.store(0).Head(ctx, firn.Consistency{}) // a store that can only be written to is measured too
		}
		r := Result{
			Workload: f.name, System: f.subject.Name, Nodes: f.o.Nodes, Clients: f.clients, Size: f.o.Size,
			Streams: len(f.streams.all()), Events: uint64(head), SyncUs: Round(micro(sync), 10), Commit: ThisMachine().Commit,
			Length: f.streams.length, Shape: f.streams.shape, Skew: f.o.Skew, Arrivals: f.arrivals, ClientIncluded: f.o.ClientIncluded,
		}
		r.summarize(all[i], f.percentile, f.kinds)
		if err := emit(r); err != nil {
			return err
		}
	}
	return nil
}

// run makes one run between two floors. The floor after one is the floor before the next, unless
// others have their turn between them. A run in turns is not repeated, because the stores would
// get out of step.
func (f *figure) run(ctx context.Context, t Turn) (m Measured, err error) {
	if f.once != nil {
		return f.once(ctx, f, t)
	}
	if t.Round < 0 {
		if m = f.driveFor(ctx, t.Duration, "warm-up", f.drive); m.Units == 0 && m.Errors > 0 {
			return m, fmt.Errorf("not one of %d calls succeeded; the last: %w", m.Errors, m.LastError)
		}
		return m, nil
	}
	for repeats := 0; ; repeats++ {
		before := f.lastFloor
		if before == 0 || f.inTurns {
			if before, err = f.measureFloor(ctx); err != nil {
				return m, err
			}
		}
		m, err = Meter(f.usage).Measure(ctx, func() (Measured, error) {
			return f.driveFor(ctx, t.Duration, fmt.Sprintf("run %d of %d", t.Round+1, f.o.Runs), f.drive), ctx.Err()
		})
		if err != nil {
			return m, err
		}
		f.lastFloor, err = f.measureFloor(ctx)
		m.floor = (before + f.lastFloor) / 2
		m.unsteady = math.Abs(before-f.lastFloor) > unsteadyShare*max(before, f.lastFloor)
		if err != nil || !m.unsteady || repeats == repeatsMax || f.inTurns {
			return m, err
		}
	}
}

func (f *figure) measureFloor(ctx context.Context) (float64, error) {
	if f.floor == nil {
		return 0, nil
	}
	return f.floor(ctx, f)
}

// driveFor drives the figure's clients, and reports that as its progress.
func (f *figure) driveFor(ctx context.Context, d time.Duration, doing string, drive func(context.Context, Load) Measured) Measured {
	f.doing(doing)
	ctx, cancel := context.WithTimeout(ctx, d+callTimeout)
	defer cancel()
	return drive(ctx, Load{Duration: d, Clients: f.clients, Arrivals: f.arrivals})
}

// driveFloor measures a floor once, in events/s, or in µs where a percentile of
// the latencies is what counts.
func (f *figure) driveFloor(ctx context.Context, client func(client int) call) (float64, error) {
	m := f.driveFor(ctx, f.o.Floor, "floor", calls(client))
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	if m.Errors > 0 {
		return 0, fmt.Errorf("measure the floor: %w", m.LastError)
	}
	if f.percentile > 0 {
		return m.Percentile(f.percentile), nil
	}
	return m.Rate(), nil
}

func (f *figure) doing(what string) {
	if f.o.Progress != nil {
		f.o.Progress(Progress{Workload: f.name, Clients: f.clients, Doing: what})
	}
}
