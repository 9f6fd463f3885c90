package service

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/snapshot"
)

// startJob gives a look its job and its time limit. Time in the scheduler's queues does not count.
func (l *look) startJob(ctx context.Context, slots cores.Slots, timeMax time.Duration) (_ context.Context, end func()) {
	ctx, cancel, limit := limitTime(ctx, timeMax)
	job := l.service.scheduler.NewJob(ctx, cores.Options{Slots: slots, Queued: limit.pause})
	l.job, l.limit = job, limit
	return job.Context(), func() {
		job.End()
		cancel()
	}
}

// onCore passes events on while the look has its slot and a core.
func (l *look) onCore(events iter.Seq2[firn.Event, error]) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		defer l.job.ReleaseCore()
		gated(events, l.job.Yield)(yield)
	}
}

// inSlot passes events on while the look has its slot, which a read of the archive releases.
func (l *look) inSlot(events iter.Seq2[firn.Event, error]) iter.Seq2[firn.Event, error] {
	return gated(events, l.job.Admit)
}

// gated calls wait before it starts to read, and before it passes each event on.
func gated(events iter.Seq2[firn.Event, error], wait func() error) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		if err := wait(); err != nil {
			yield(firn.Event{}, err)
			return
		}
		for e, err := range events {
			if err == nil {
				err = wait()
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// timeLimit ends a context after some time. Pauses do not count.
type timeLimit struct {
	timer *time.Timer
	left  time.Duration
	since time.Time
}

func limitTime(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc, *timeLimit) {
	ctx, cancel := context.WithCancel(ctx)
	t := &timeLimit{timer: time.AfterFunc(d, cancel), left: d, since: time.Now()}
	return ctx, func() { t.timer.Stop(); cancel() }, t
}

// pause stops the time until the returned function is called.
func (t *timeLimit) pause() (resume func()) {
	if !t.timer.Stop() {
		return func() {} // the time is over
	}
	t.left -= time.Since(t.since)
	return func() {
		t.since = time.Now()
		t.timer.Reset(max(0, t.left))
	}
}

// computation identifies a state: what it is computed with, and from which events.
type computation struct {
	engine          *engine.Engine
	stream, fold    string
	version         firn.FoldVersion
	first, revision firn.Revision
	partial         bool
	erased          firn.Position
}

// computing is a computation that others wait for.
type computing struct {
	done  chan struct{}
	ended bool // else its caller has gone, or had no time left
	state snapshot.Computed
	err   error
}

// computings lets equal computations that come together be done once.
type computings struct {
	mu  sync.Mutex
	all map[computation]*computing
}

// once computes a state, or waits for whoever is computing it.
func (l *look) once(ctx context.Context, key computation, compute func() (snapshot.Computed, error)) (snapshot.Computed, error) {
	if l.watchesBucket && l.hasArchive { // hooks see only the reads of their own look
		return compute()
	}
	all := &l.service.computings
	for {
		all.mu.Lock()
		other := all.all[key]
		if other == nil {
			break
		}
		all.mu.Unlock()
		if err := l.await(ctx, other); err != nil {
			return snapshot.Computed{}, err
		}
		if err := l.job.Admit(); err != nil {
			return snapshot.Computed{}, err
		}
		if other.ended {
			return other.state, other.err
		}
	}
	own := &computing{done: make(chan struct{})}
	if all.all == nil {
		all.all = make(map[computation]*computing)
	}
	all.all[key] = own
	all.mu.Unlock()
	defer func() {
		all.mu.Lock()
		delete(all.all, key)
		all.mu.Unlock()
		close(own.done)
	}()
	own.state, own.err = compute()
	own.ended = ctx.Err() == nil
	return own.state, own.err
}

// await waits for another look's computation. If that may wait for the bucket, this look releases
// its slot: states of local events need it meanwhile, and the other look needs one to continue.
func (l *look) await(ctx context.Context, other *computing) error {
	resumeLimit := l.limit.pause()
	defer resumeLimit()
	if l.hasArchive {
		resumeJob := l.job.Suspend()
		defer resumeJob()
	}
	select {
	case <-other.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
