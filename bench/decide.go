package bench

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// deciding is the workload of a service without snapshots. Its rates count calls.
func (b *bench) deciding() workload {
	p := b.growable()
	return b.arriving(workload{
		name:    Decide,
		streams: p,
		prepare: b.filled(p),
		drive:   calls(func(i int) call { return counting(b.newLoader(b.store(i), p).decide) }),
		floor: withEcho(p.length, func(ctx context.Context, f *figure, echo *echoFloor) (float64, error) {
			return f.driveFloor(ctx, func(int) call { return b.floorDecision(echo, p.length) })
		}),
	})
}

// decide loads a stream and appends an event at the revision that was found. If another client
// was faster, it does both again.
func (l *loader) decide(ctx context.Context) error {
	stream := l.streams.one()
	for {
		events, err := l.read(ctx, stream)
		if err != nil {
			return err
		}
		_, err = l.store.Append(ctx, firn.To(stream, firn.At(firn.Revision(events-1)), firn.Draft{Type: EventType, Data: l.data.Next()}))
		if !errors.Is(err, firn.ErrConflict) {
			return err
		}
	}
}

// floorDecision is a round trip with a stream's events, and a synced write.
func (b *bench) floorDecision(echo *echoFloor, events int) call {
	one := b.logged(1)
	load, write := echo.client(len(one)*events, 1), b.file.client(one, 1)
	return func(ctx context.Context, lap func(int) bool) error {
		if err := load(ctx, func(int) bool { return true }); err != nil {
			return err
		}
		return write(ctx, lap)
	}
}
