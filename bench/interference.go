package bench

import "context"

// interference is appending as in the workload append, while one further client
// reads everything again and again, against appending alone: what counts is how
// long the slowest of a hundred appends takes.
func (b *bench) interference() workload {
	p := b.readable(b.o.length())
	appends := func(client int) call { return newWriter(b.store(client), b.written, b.data, 1).append }
	return workload{
		name:    "interference",
		streams: p,
		prepare: b.filled(p),
		drive: func(ctx context.Context, l Load) (m Measured) {
			if err := Beside(ctx, b.scanOn, func() error { m = drive(ctx, l, appends); return nil }); err != nil {
				m.fail(err)
			}
			return m
		},
		floor:      func(ctx context.Context, f *figure) (float64, error) { return f.driveFloor(ctx, appends) },
		percentile: 99,
	}
}

// scanOn reads everything, again and again, until the context ends.
func (b *bench) scanOn(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := b.newScanner(0)(ctx, func(int) bool { return ctx.Err() == nil }); err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}
