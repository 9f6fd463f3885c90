package aged

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn/bench"
)

// manyClients share a sync, and keep the cost of waking an idle node out of short calls.
const manyClients = 16

// call makes one request, checks its answer, and returns the units of work in it.
type call func(ctx context.Context, n *node, random *rand.Rand) (units int, err error)

type workload struct {
	name, unit string
	call       call
	clients    int             // 0: one
	calls      func(*node) int // makes it a single run of so many calls, for work that cannot be repeated
	beside     bool            // another client appends meanwhile

	before, after func(context.Context, *node) error // are not measured
}

func once(*node) int { return 1 }

// measure runs a workload on each node, and prints the results.
func (o *Options) measure(ctx context.Context, r *bench.Runner, w workload, nodes []*node) error {
	plan := bench.Plan{WarmUps: 1, Runs: r.Runs, Duration: r.Duration}
	if w.calls != nil {
		plan = bench.Plan{Runs: 1}
	}
	if err := onEach(ctx, nodes, w.before, waitUntilIdle); err != nil {
		return err
	}
	results, contenders := make([]Result, len(nodes)), make([]bench.Contender, len(nodes))
	for i, n := range nodes {
		contenders[i] = bench.Contender{Name: storeName(len(n.events), n.worn), Run: func(ctx context.Context, t bench.Turn) (bench.Measured, error) {
			if err := o.evictIfCold(n.dir); err != nil {
				return bench.Measured{}, err
			}
			return bench.Meter(n.db.Usage).Measure(ctx, func() (bench.Measured, error) { return w.run(ctx, n, t, &results[i]) })
		}}
	}
	all, err := plan.Compare(ctx, contenders...)
	if err != nil {
		return err
	}
	if err := onEach(ctx, nodes, w.after); err != nil {
		return err
	}
	for i, n := range nodes {
		results[i].summarize(n, w.name, w.unit, all[i])
	}
	return bench.Print(r.Table, rows(results), results...)
}

// onEach takes each step on all nodes. A step may be nil.
func onEach(ctx context.Context, nodes []*node, steps ...func(context.Context, *node) error) error {
	for _, step := range steps {
		for i := 0; step != nil && i < len(nodes); i++ {
			if err := step(ctx, nodes[i]); err != nil {
				return fmt.Errorf("%s: %w", storeName(len(nodes[i].events), nodes[i].worn), err)
			}
		}
	}
	return nil
}

// run gives every node the same random numbers in the same round. It notes the first call and the
// longest wait also while warming up, because the first search can be the longest.
func (w workload) run(ctx context.Context, n *node, t bench.Turn, r *Result) (m bench.Measured, err error) {
	load := bench.Load{Clients: max(w.clients, 1), Duration: t.Duration}
	if w.calls != nil {
		load.Calls = w.calls(n)
	}
	randoms := make([]*rand.Rand, load.Clients)
	for client := range randoms {
		randoms[client] = rand.New(rand.NewPCG(xxhash.Sum64String(w.name), hash(t.Round, client)))
	}
	var first sync.Once
	calls := func() error {
		m, err = load.Repeat(ctx, func(ctx context.Context, client int) (int, error) {
			began := time.Now()
			defer first.Do(func() {
				if w.unit == "call" && r.FirstCallMicros == 0 {
					r.FirstCallMicros = time.Since(began).Microseconds()
				}
			})
			return w.call(ctx, n, randoms[client])
		})
		return err
	}
	if !w.beside {
		err = calls()
		return m, err
	}
	err = bench.Beside(ctx, func(running context.Context) error {
		waits := bench.Probe(0, 0, func(int) bool { return running.Err() == nil }, func(int) error {
			_, err := n.other.Append(ctx, n.newStream())
			return err
		})
		r.LongestWaitMicros = max(r.LongestWaitMicros, int64(waits.Percentile(100)))
		return waits.FirstError
	}, calls)
	return m, err
}
