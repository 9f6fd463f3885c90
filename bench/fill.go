package bench

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// readable is the pool of streams that have so many events, for those who read. Streams
// in a shape take minutes to write, so readers share them with the workloads that append to them.
func (b *bench) readable(length int) *pool {
	return b.pool(sort{size: b.o.Size, length: length, shape: b.o.Shape, grown: b.o.Shape != ""})
}

// growable is the pool of streams that are loaded and appended to.
func (b *bench) growable() *pool {
	return b.pool(sort{size: b.o.Size, length: b.o.length(), shape: b.o.Shape, grown: true})
}

// pool is the one pool of its sort.
func (b *bench) pool(s sort) *pool {
	for _, p := range b.pools {
		if p.sort == s {
			return p
		}
	}
	p := newPool(s)
	b.pools = append(b.pools, p)
	return p
}

// fill sees to it that a pool has as many finished streams as were asked for.
func (b *bench) fill(ctx context.Context, p *pool, doing func(string)) error {
	if len(b.o.Filled) > 0 {
		p.finished = slices.Clip(b.o.Filled)
		return nil
	}
	if err := p.search(ctx, b.store(0)); err != nil {
		return err
	}
	return b.fillTo(ctx, p, b.o.streamsOf(p.length), doing)
}

// fillTo sees to it that a pool, of which it is known what is there, has so many
// finished streams.
func (b *bench) fillTo(ctx context.Context, p *pool, streams int, doing func(string)) error {
	var names []string
	for range streams - len(p.all()) {
		names = append(names, p.newName())
	}
	return b.write(ctx, p, names, doing)
}

// fillCategory sees to it that a category has a finished stream, which it may
// not have where there are few.
func (b *bench) fillCategory(ctx context.Context, p *pool, category string, doing func(string)) error {
	prefix := p.prefix(category)
	if slices.ContainsFunc(p.all(), func(stream string) bool { return strings.HasPrefix(stream, prefix) }) {
		return nil
	}
	return b.write(ctx, p, []string{p.newNameIn(category)}, doing)
}

// write writes these streams, each to its end: one after the other, or, where
// the pool has a shape, interleaved as it says.
func (b *bench) write(ctx context.Context, p *pool, names []string, doing func(string)) error {
	layout := Layout{Alive: Shapes[p.shape].Alive, Length: p.length}
	if err := layout.Fill(ctx, b.store(0), names, b.data, func(events int) {
		if events%sayEvery == 0 {
			doing(fmt.Sprintf("write %s of %s events to read", Grouped(float64(events)), Grouped(float64(len(names)*p.length))))
		}
	}); err != nil {
		return fmt.Errorf("write the streams to read: %w", err)
	}
	for _, name := range names {
		p.finish(name)
	}
	return nil
}

// sayEvery is after how many events of a filling its progress is told.
const sayEvery = 10_000
