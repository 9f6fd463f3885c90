package bench

import (
	"context"
	"fmt"
)

// growthShape is how the store of the workload growth lies.
const growthShape = "G"

// growth is a store that is filled to one size after another. At each there are
// four figures: the filling itself, with what it wrote to disk and the memory that
// the nodes take; append and load as ever; and how long the nodes take to start.
func (b *bench) growth() (all []workload) {
	p := b.pool(sort{size: b.o.Size, length: Shapes[growthShape].Length, shape: growthShape, grown: true})
	for _, size := range b.o.Sizes {
		at := "-" + magnitude(size)
		fill := workload{name: "fill" + at, clients: []int{fillClients}, streams: p, once: b.filling(p, size), runs: 1}
		add := b.writing("append"+at, 1)
		load := b.loadingFrom("load"+at, p)
		load.prepare = nil // it is filled
		all = append(all, fill, add, load)
		if b.o.Restart != nil {
			all = append(all, workload{name: "start" + at, clients: []int{1}, streams: p, once: b.starting, runs: b.o.Runs})
		}
	}
	return all
}

// filling is the one run of writing what a pool is short of.
func (b *bench) filling(p *pool, size int) func(context.Context, *figure, Turn) (Measured, error) {
	return func(ctx context.Context, f *figure, _ Turn) (Measured, error) {
		if err := p.search(ctx, b.store(0)); err != nil {
			return Measured{}, err
		}
		before := len(p.all())
		return Meter(b.usage).Time(ctx, func() (int, error) {
			err := b.fillTo(ctx, p, max(1, size/p.length), f.doing)
			return (len(p.all()) - before) * p.length, err
		})
	}
}

// starting is one run of starting the nodes again.
func (b *bench) starting(ctx context.Context, f *figure, t Turn) (Measured, error) {
	f.doing(fmt.Sprintf("start %d of %d", t.Round+1, b.o.Runs))
	took, err := b.o.Restart(ctx)
	if err != nil {
		return Measured{}, fmt.Errorf("start the nodes anew: %w", err)
	}
	m := Measured{latencies: newLatencies(), Elapsed: took}
	recordLatency(m.latencies, took)
	return m, nil
}

// magnitude prints a size in short, where that is exact.
func magnitude(n int) string {
	switch {
	case n%1_000_000 == 0:
		return fmt.Sprintf("%dM", n/1_000_000)
	case n%1000 == 0:
		return fmt.Sprintf("%dk", n/1000)
	}
	return fmt.Sprint(n)
}
