package bench

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// ViewParts are the parts of [RunViews] that need only small stores, in the order in which they run.
var ViewParts = []string{"build", "see", "query", "interference"}

// ViewPartInterleaved is the last part of [RunViews]. It takes minutes, and gigabytes of disk.
const ViewPartInterleaved = "interleaved"

// ViewStore is a store that keeps views.
type ViewStore interface {
	firn.Store
	firn.Definitions
	firn.Views
}

// ViewCluster is a running cluster with an empty store.
type ViewCluster struct {
	Store ViewStore
	Usage func(context.Context) (Usage, error)
	Term  func(context.Context) (uint64, error) // Raft's, which each election raises
	Stop  func() error

	// SignIn connects as a user, until Stop. Only the part tenants needs it.
	SignIn func(ctx context.Context, token string) (ViewStore, error)
}

// ViewOptions say what [RunViews] runs. Only Events has a default.
type ViewOptions struct {
	Parts    []string      // of ViewParts, or search, tenants and ViewPartInterleaved
	Duration time.Duration // of one run
	Runs     int
	Permits  int // streams of 20 events from which views are built
	Rows     int // of the view that is queried
	Arrivals int // appends a second beside the endless queries
	Events   int // of the larger store of interleaved; the smaller has a tenth. 0: ViewEventsDefault

	Start    func(context.Context) (ViewCluster, error) // called for each part, and each size of it
	Postgres *sql.DB                                    // an empty schema for the same read models; nil: none
}

// Check says all that is wrong with the options at once, or nil.
func (o *ViewOptions) Check() error {
	var faults []string
	fault := func(wrong bool, format string, args ...any) {
		if wrong {
			faults = append(faults, fmt.Sprintf(format, args...))
		}
	}
	known := append(slices.Clone(ViewParts), "search", "tenants", ViewPartInterleaved)
	for _, part := range o.Parts {
		fault(!slices.Contains(known, part), "there is no part %.64q; there are %s", part, strings.Join(known, ", "))
	}
	fault(len(o.Parts) == 0, "no part is named; there are %s", strings.Join(known, ", "))
	fault(o.Duration <= 0, "runs of %s are out of range; use a positive duration", o.Duration)
	fault(o.Runs < 1, "%d runs is out of range; use 1 or more", o.Runs)
	fault(o.Permits < 1, "%d permits is out of range; use 1 or more", o.Permits)
	fault(o.Rows < 1, "%d rows is out of range; use 1 or more", o.Rows)
	fault(o.Arrivals < 1 || o.Arrivals > RateMax, "%d appends per second is out of range; use 1 to %d", o.Arrivals, RateMax)
	fault(o.Events != 0 && (o.Events < viewEventsMin || o.Events > EventsMax), "%d events is out of range; use %d to %d", o.Events, viewEventsMin, EventsMax)
	if len(faults) > 0 {
		return firn.Errorf(firn.ErrInvalid, "%s", strings.Join(faults, "; "))
	}
	return nil
}

// RunViews measures views, and in turns with them the same read models in PostgreSQL. It gives
// each figure to emit as soon as it is there. A failed call or a wrong answer ends it.
func RunViews(ctx context.Context, o ViewOptions, emit func(ViewResult) error) error {
	if err := o.Check(); err != nil {
		return err
	}
	b := &viewBench{o: o, emit: emit}
	events := cmp.Or(o.Events, ViewEventsDefault)
	for _, part := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"build", b.builds}, {"see", b.seeing}, {"query", b.queries}, {"interference", b.interference},
		{"search", b.search}, {"tenants", b.tenants},
		{ViewPartInterleaved, func(ctx context.Context) error { return b.interleaved(ctx, events/10) }},
		{ViewPartInterleaved, func(ctx context.Context) error { return b.interleaved(ctx, events) }},
	} {
		if !slices.Contains(o.Parts, part.name) {
			continue
		}
		var err error
		if b.ViewCluster, err = o.Start(ctx); err != nil {
			return err
		}
		b.systems = []system{firnViews{b.Store}}
		if o.Postgres != nil {
			b.systems = append(b.systems, postgres{o.Postgres, b.Store, map[string]*projection.Runner{}})
		}
		if err := errors.Join(part.run(ctx), b.Stop()); err != nil {
			return fmt.Errorf("%s: %w", part.name, err)
		}
	}
	return nil
}

// viewBench is one call of RunViews.
type viewBench struct {
	o      ViewOptions
	emit   func(ViewResult) error
	tables int // built so far

	// Of the current part.
	ViewCluster
	systems []system // Firn is the first
}

// withTable builds a model from all events, and drops it after use.
func (b *viewBench) withTable(ctx context.Context, s system, m *model, use func(*table) error) error {
	head, _, err := b.Store.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	b.tables++ // a new name, so that nothing of an earlier build is reused
	t := &table{system: s, name: fmt.Sprint("bench", b.tables)}
	drop, err := s.build(ctx, t.name, m, head)
	if err != nil {
		return fmt.Errorf("%s: %w", s.name(), err)
	}
	return errors.Join(use(t), drop())
}

// add includes another run.
func (m *measured) add(run measured) {
	if m.latencies == nil {
		m.latencies = newLatencies()
	}
	m.events += run.events
	m.latencies.Merge(run.latencies)
}

// timeCalls warms up, and adds one run of a single client to sum.
func (b *viewBench) timeCalls(ctx context.Context, sum *measured, do func(context.Context) error) error {
	one := func(int) call {
		return func(ctx context.Context, lap func(int) bool) error {
			err := do(ctx)
			if err == nil {
				lap(1)
			}
			return err
		}
	}
	if err := drive(ctx, stretch{duration: b.o.Duration / 5, clients: 1}, one).lastError; err != nil {
		return err
	}
	run := drive(ctx, stretch{duration: b.o.Duration, clients: 1}, one)
	sum.add(run)
	return errors.Join(run.lastError, ctx.Err())
}

// inTurns measures a latency of each system, one run after the other.
func (b *viewBench) inTurns(workload string, systems []system, run func(system int, sum *measured) error) error {
	sums := make([]measured, len(systems))
	for range b.o.Runs {
		for i := range systems {
			if err := run(i, &sums[i]); err != nil {
				return err
			}
		}
	}
	for i, s := range systems {
		if err := b.emit(latencyResult(workload, s, &sums[i])); err != nil {
			return err
		}
	}
	return nil
}

// compare times some workloads in turns, and gives the later ones their ratio to the first.
func (b *viewBench) compare(ctx context.Context, events int, workloads []string, ask func(ctx context.Context, workload int) error) error {
	sums := make([]measured, len(workloads))
	for range b.o.Runs {
		for i := range workloads {
			if err := b.timeCalls(ctx, &sums[i], func(ctx context.Context) error { return ask(ctx, i) }); err != nil {
				return err
			}
		}
	}
	for i, workload := range workloads {
		r := latencyResult(workload, firnViews{}, &sums[i])
		if r.Events = events; i > 0 {
			r.Ratio = ratioOf(r.P50us, quantile(sums[0].latencies, 50))
		}
		if err := b.emit(r); err != nil {
			return err
		}
	}
	return nil
}
