package service

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/snapshot"
)

// keeper makes the snapshots of declared folds, while this node leads. It follows the streams of
// their categories and counts their events. When a snapshot is due, it loads the stream. Folds with
// constraints do not need it, because their checks have the states already; see [offers].
//
// It rests four times as long as it works, so it uses at most a fifth of one core and of the log.
// Appends do not wait for it. A missing snapshot only costs time, so if there is too much to do, some
// are left out.
type keeper struct {
	service *Service
	engine  *engine.Engine

	// Only used by the task.
	due        counts
	batch      []madeSnapshot // to be saved together
	batchBytes int
	failed     error // the error of saving, while a stream was computed
}

const (
	keeperPauseMin = 50 * time.Millisecond
	keeperRest     = 4               // how many times longer than the work before
	roundMax       = time.Second     // no further stream is started after this time
	keeperTimeMax  = 2 * time.Second // limit for one stream
	keeperFailed   = 5 * time.Second // the pause after an error
	batchMax       = 32
	batchBytesMax  = 1 << 20
)

func newKeeper(s *Service, r *Replica) *keeper {
	return &keeper{service: s, engine: r.Engine}
}

// beginTerm starts to count events at the head, and returns the leader's task.
func (k *keeper) beginTerm() task.Task {
	k.due.begin(k.engine)
	// Term task: Saves [fold](../reference/folds.md) snapshots. If it fails: States take longer to compute.
	return task.Task{Name: "snapshots", Step: k.step, Retry: sleep.Constant(keeperFailed), Close: k.due.end, Warning: "cannot save snapshots"}
}

// restAfter returns the pause after work on snapshots.
func restAfter(begun time.Time) time.Duration {
	return max(keeperRest*time.Since(begun), keeperPauseMin)
}

func (k *keeper) step(ctx context.Context) (task.Next, error) {
	begun := time.Now()
	if err := k.round(ctx); err != nil {
		return task.Next{}.NotBefore(restAfter(begun)), err
	}
	return task.On(k.due.moved()).NotBefore(restAfter(begun)), nil
}

// round makes some of the due snapshots.
func (k *keeper) round(ctx context.Context) error {
	until := time.Now().Add(roundMax)
	defer k.due.rest()
	sh := k.service.shapes.of(k.engine)
	for {
		stream, folds, err := k.due.next(ctx, sh, k.service.options.Now())
		if err != nil || stream == "" {
			return err
		}
		for _, f := range folds {
			if err := k.make(ctx, sh, stream, f); err != nil {
				return err
			}
		}
		if !time.Now().Before(until) {
			return nil
		}
	}
}

// make loads a stream and saves the snapshots that become due on the way. If it
// takes too long, it continues in another round, or, if it got to no snapshot, after
// further events. If a fold fails, it is not tried again for this stream until a
// definition changes.
func (k *keeper) make(ctx context.Context, sh *shapes, stream string, f *snapshot.Declared) error {
	k.failed = nil
	limited, cancel := context.WithTimeout(ctx, keeperTimeMax)
	defer cancel()
	q := firn.LoadQuery{Stream: stream, Fold: f.Name(), Version: f.Version(nil)}
	found, err := sh.load(limited, k.engine, k.service.options.Now(), q)
	if err != nil {
		return k.passOver(ctx, stream, err)
	}
	saved := 0
	last := firn.Revision(0)
	loaded := firn.Loaded{Snapshot: found.Snapshot, Events: events(found.Records), Partial: found.Partial}
	c, err := snapshot.Policy{}.Keep(limited, f, found.Version, loaded, func(s firn.Snapshot) error {
		saved, last, s.ReadAt = saved+1, s.Revision, found.Head
		return k.collect(ctx, madeSnapshot{s, sh.marks(f, stream)})
	})
	if err := errors.Join(k.failed, k.save(ctx)); err != nil {
		return err
	}
	if saved > 0 && limited.Err() != nil && ctx.Err() == nil {
		k.due.later(stream)
		return nil
	}
	if err != nil {
		return k.passOver(ctx, stream, err)
	}
	behind := c.Events
	if saved > 0 {
		behind = int(c.Revision - last)
	}
	k.due.made(stream, behind, len(c.State), saved > 0)
	return nil
}

// passOver gives a stream up if the error says that a retry is useless.
func (k *keeper) passOver(ctx context.Context, stream string, err error) error {
	var e *firn.Error
	switch {
	case ctx.Err() != nil:
		return err
	case errors.Is(err, context.DeadlineExceeded):
		k.due.postpone(stream)
	case errors.Is(err, firn.ErrConflict): // events were removed during the load
		k.due.later(stream)
	case errors.As(err, &e) && e.Retry() == firn.RetrySafe:
		k.due.later(stream)
		return err
	default:
		k.due.giveUp(stream)
	}
	return nil
}

// collect saves a snapshot together with others.
func (k *keeper) collect(ctx context.Context, s madeSnapshot) error {
	k.batch = append(k.batch, s)
	if k.batchBytes += len(s.State); len(k.batch) < batchMax && k.batchBytes < batchBytesMax {
		return nil
	}
	k.failed = k.save(ctx)
	return k.failed
}

// save saves the collected snapshots.
func (k *keeper) save(ctx context.Context) error {
	err := k.service.storeSnapshots(ctx, k.batch)
	clear(k.batch)
	k.batch, k.batchBytes = k.batch[:0], 0
	return err
}
