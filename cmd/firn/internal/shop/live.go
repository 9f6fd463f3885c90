package shop

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/sleep"
)

// live is the shop at work. It remembers nothing that the store does not have, and reads a stream
// before it appends to it. So it continues after a restart, and accepts what a visitor has changed.
type live struct {
	db    *client.Client
	log   *slog.Logger
	speed time.Duration // 1, but in tests

	lastOrder atomic.Int64 // the highest number in use
	reported  sync.Map     // of failure
	stop      context.CancelCauseFunc
}

// Live keeps a filled shop busy until ctx ends. It logs what it cannot do, and tries again. It ends
// early only if the store refuses it as a caller, because it has users now.
func Live(ctx context.Context, db *client.Client, log *slog.Logger) error {
	return (&live{db: db, log: log, speed: 1}).run(ctx)
}

// Idle is like [Live], but only consumes the group shipping, so that a visitor can repair the stuck order.
func Idle(ctx context.Context, db *client.Client, log *slog.Logger) error {
	l := &live{db: db, log: log, speed: 1}
	return l.runJobs(ctx, l.ship)
}

func (l *live) run(ctx context.Context) error {
	return l.runJobs(ctx, l.sell, l.invoice, l.ship, l.browse, l.report)
}

func (l *live) runJobs(outer context.Context, jobs ...func(context.Context)) error {
	var ctx context.Context
	ctx, l.stop = context.WithCancelCause(outer)
	defer l.stop(nil)
	l.lastOrder.Store(orders)
	var running sync.WaitGroup
	for _, work := range jobs {
		running.Go(func() { work(ctx) })
	}
	running.Wait()
	if outer.Err() != nil {
		return nil
	}
	return context.Cause(ctx)
}

// pause reports whether the shop is still open afterwards.
func (l *live) pause(ctx context.Context, d time.Duration) bool {
	return sleep.For(ctx, d/l.speed) == nil
}

// demand rises and falls around 1, in two waves that seldom meet in the same way.
func demand(now time.Time) float64 {
	wave := func(period time.Duration) float64 {
		return math.Sin(2 * math.Pi * float64(now.UnixMilli()) / float64(period.Milliseconds()))
	}
	return 1 + 0.3*wave(11*time.Minute) + 0.15*wave(130*time.Second)
}

// byDemand shortens a pause when the demand is high.
func byDemand(usual time.Duration) time.Duration {
	return time.Duration(float64(usual) / demand(time.Now()))
}

// diceOf returns the same random numbers for the same seeds, also after a restart.
func diceOf(a, b int) dice { return dice{rand.New(rand.NewPCG(uint64(a), uint64(b)))} }

// failure is what is logged only once, because the shop tries the same every second.
type failure struct {
	doing string
	kind  firn.Kind
}

// succeeded reports whether err is nil, and handles it otherwise.
func (l *live) succeeded(ctx context.Context, doing string, err error) bool {
	if err == nil || ctx.Err() != nil {
		return err == nil
	}
	f := failure{doing, firn.ErrInternal}
	if e, ok := errors.AsType[*firn.Error](err); ok {
		f.kind = e.Kind
	}
	switch f.kind {
	case firn.ErrUnauthenticated, firn.ErrForbidden:
		l.stop(err)
	case firn.ErrConflict, firn.ErrStale: // a visitor, a deadline or another leader came first
	default:
		if _, known := l.reported.LoadOrStore(f, true); !known {
			l.log.Warn("the example shop cannot "+doing+"; it keeps trying", "error", err)
		}
	}
	return false
}
