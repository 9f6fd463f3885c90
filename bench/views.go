package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
	"github.com/firndb/firn/server/wire"
)

// ViewParts are the parts of [ViewOptions.Run] that need only small stores.
var ViewParts = []string{"build", "see", "query", "interference"}

// ViewPartInterleaved is the last part. It takes minutes, and gigabytes of disk.
const ViewPartInterleaved = "interleaved"

// viewPart runs on a new cluster.
type viewPart struct {
	name string
	run  func(*viewBench, context.Context) error
}

func (p viewPart) String() string { return p.name }

var viewParts = []viewPart{
	{"build", (*viewBench).builds},
	{"see", (*viewBench).seeing},
	{"query", (*viewBench).queries},
	{"interference", (*viewBench).interference},
	{"search", (*viewBench).search},
	{"tenants", (*viewBench).tenants},
	{ViewPartInterleaved, (*viewBench).interleaved},
}

// ViewStore is a store that keeps views.
type ViewStore interface {
	firn.Store
	firn.Definitions
	firn.Views
}

// ViewOptions are the workloads of `firn bench views`.
type ViewOptions struct {
	Parts    []string
	Nodes    int
	Permits  int    // streams of 20 events from which views are built
	Rows     int    // of the view that is queried
	Arrivals int    // appends a second beside the endless queries
	Events   int    // of the larger store of interleaved; the smaller has a tenth
	Postgres string // the URL of a database for the same read models; "": none
}

// Run measures views, and in turns with them the same read models in PostgreSQL. A failed call or
// a wrong answer ends it.
func (o *ViewOptions) Run(ctx context.Context, r *Runner) (err error) {
	faults := r.Faults()
	faults.Add(o.Nodes != 1 && o.Nodes != 3, "--nodes must be 1 or 3, not %d", o.Nodes)
	faults.Add(o.Permits < 1, "%d permits is out of range; use 1 or more", o.Permits)
	faults.Add(o.Rows < 1, "%d rows is out of range; use 1 or more", o.Rows)
	faults.Add(o.Arrivals < 1 || o.Arrivals > RateMax, "%d appends per second is out of range; use 1 to %d", o.Arrivals, RateMax)
	faults.Add(o.Events < viewEventsMin || o.Events > EventsMax, "%d events is out of range; use %d to %d", o.Events, viewEventsMin, EventsMax)
	parts := Choose(&faults, "part", viewParts, o.Parts)
	if err := faults.Err(); err != nil {
		return err
	}
	b := &viewBench{o: *o}
	if o.Postgres != "" {
		var drop func() error
		if b.postgres, drop, err = newPostgresSchema(ctx, o.Postgres); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, drop()) }()
	}
	for _, part := range parts {
		sizes := []int{o.Events}
		if part.name == ViewPartInterleaved {
			sizes = []int{o.Events / 10, o.Events}
		}
		for _, b.o.Events = range sizes {
			if err := r.Scope(ctx, part.name, b.onNewCluster(part)); err != nil {
				return err
			}
		}
	}
	return nil
}

// viewBench is one call of [ViewOptions.Run].
type viewBench struct {
	o        ViewOptions
	postgres *sql.DB // nil: none
	tables   int     // built so far

	// Of the current part.
	*Runner
	cluster *Cluster
	store   ViewStore
	usage   Meter
	status  func(ctx context.Context, address string) (wire.ClusterStatus, error)
	systems []system // Firn is the first
}

func (b *viewBench) startCluster(ctx context.Context) (*Cluster, error) {
	return b.StartFirn(ctx, ClusterOptions{Nodes: b.o.Nodes, Timeout: time.Minute})
}

func (b *viewBench) onNewCluster(part viewPart) func(context.Context, *Runner) error {
	return func(ctx context.Context, r *Runner) (err error) {
		b.Runner = r
		if b.cluster, err = b.startCluster(ctx); err != nil {
			return err
		}
		b.store, b.usage, b.status = b.cluster.Client, b.cluster.Usage, b.cluster.Status
		b.systems = []system{firnViews{b.store}}
		if b.postgres != nil {
			b.systems = append(b.systems, postgres{b.postgres, b.store, map[string]*projection.Runner{}})
		}
		return part.run(b, ctx)
	}
}

// build builds a model from all events.
func (b *viewBench) build(ctx context.Context, s system, m *model) (t *table, err error) {
	b.tables++ // a new name, so that nothing of an earlier build is reused
	t = &table{system: s, name: fmt.Sprint("bench", b.tables)}
	t.drop, err = s.build(ctx, t.name, m)
	return t, err
}

// withTable makes a run on a table that is built for it.
func (b *viewBench) withTable(ctx context.Context, s system, m *model, run func(*table) (Measured, error)) (Measured, error) {
	t, err := b.build(ctx, s, m)
	if err != nil {
		return Measured{}, err
	}
	measured, err := run(t)
	return measured, errors.Join(err, t.drop())
}

// timeCalls warms up, and makes one run of a single client.
func timeCalls(ctx context.Context, d time.Duration, do func(context.Context) error) (Measured, error) {
	one := func(int) call { return counting(do) }
	if warm, err := (Load{Clients: 1, Duration: d / 5}).check(ctx, one); err != nil {
		return warm, err
	}
	return Load{Clients: 1, Duration: d}.check(ctx, one)
}

// asking is a contender that asks a table one question after the other.
func asking(name string, t *table, next func() question) Contender {
	return Contender{name, func(ctx context.Context, turn Turn) (Measured, error) {
		return timeCalls(ctx, turn.Duration, func(ctx context.Context) error { return t.ask(ctx, next()) })
	}}
}

// compareSystems prints the latencies of a workload. Each contender is named after its system.
func (b *viewBench) compareSystems(ctx context.Context, workload string, systems ...Contender) error {
	all, err := b.Compare(ctx, systems...)
	for i := 0; err == nil && i < len(all); i++ {
		err = b.Table.Add(latencyResult(workload, systems[i].Name, all[i]))
	}
	return err
}

// compareWorkloads prints Firn's latencies, and gives the later workloads their ratio to the first.
func (b *viewBench) compareWorkloads(ctx context.Context, plan Plan, events int, workloads ...Contender) error {
	all, err := plan.Compare(ctx, workloads...)
	for i := 0; err == nil && i < len(all); i++ {
		r := latencyResult(workloads[i].Name, firnName, all[i])
		if r.Events = events; i > 0 {
			r.Ratio = ratioOf(r.P50us, all[0].Sum().Percentile(50))
		}
		err = b.Table.Add(r)
	}
	return err
}
