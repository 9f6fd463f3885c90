package service

import (
	"context"
	"iter"
	"runtime"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/snapshot"
)

// States are computed on all cores but one. Raft needs that one: a heartbeat that waits
// for a core behind many computations comes too late, and the cluster elects another
// leader. All nodes of a process share the cores. Computations take turns, so that a
// short one need not wait for the end of a long one.

// cores has an element for each computation that is running in this process.
var cores = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))

const computeTurn = 20 * time.Millisecond

// inTurns passes events on while the computation that asks for them has a core.
func (l *look) inTurns(ctx context.Context, events iter.Seq2[firn.Event, error]) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		if err := l.takeCore(ctx); err != nil {
			yield(firn.Event{}, err)
			return
		}
		begun := time.Now()
		for e, err := range events {
			if !yield(e, err) || err != nil {
				break
			}
			if time.Since(begun) < computeTurn {
				continue
			}
			<-cores
			if err := l.takeCore(ctx); err != nil {
				yield(firn.Event{}, err)
				return
			}
			begun = time.Now()
		}
		<-cores
	}
}

func (l *look) takeCore(ctx context.Context) error {
	select {
	case cores <- struct{}{}:
		return nil
	default:
	}
	defer l.limit.pause()()
	select {
	case cores <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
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
	all := &l.service.computings
	for {
		all.mu.Lock()
		other := all.all[key]
		if other == nil {
			break
		}
		all.mu.Unlock()
		resume, waited := l.limit.pause(), l.mayWait()
		select {
		case <-other.done:
			resume()
			waited()
		case <-ctx.Done():
			waited()
			return snapshot.Computed{}, ctx.Err()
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
