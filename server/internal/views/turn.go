package views

import (
	"context"
	"sync"
	"time"
)

// turnLasts is how long a computation keeps a core that others wait for.
const turnLasts = 5 * time.Millisecond

// stallMax is how long others wait for the core of a query that does not call Err.
const stallMax = 100 * time.Millisecond

// turn is a context whose user takes turns on the node's cores. SQLite and the engine call Err
// while they work, which is where the core is handed on.
type turn struct {
	context.Context
	cores chan struct{}

	mu    sync.Mutex
	since time.Time // zero: it has no core
	ended bool
	stall *time.Timer // nil: it never lends its core
}

// takeTurn waits for a core. The caller must call end.
func takeTurn(ctx context.Context, cores chan struct{}) (*turn, error) {
	t := &turn{Context: ctx, cores: cores}
	return t, t.Err()
}

func (t *turn) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended || !t.since.IsZero() && time.Since(t.since) < turnLasts {
		return t.Context.Err()
	}
	t.release()
	select {
	case t.cores <- struct{}{}:
		if t.since = time.Now(); t.stall != nil {
			t.stall.Reset(stallMax)
		}
	case <-t.Done():
	}
	return t.Context.Err()
}

// lendWhenStalled hands the core on if Err is not called for long, as in one slow step of SQLite.
// That step then runs beside the next computation. Otherwise one query could keep the writer and
// all other queries waiting until its time limit.
func (t *turn) lendWhenStalled() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stall = time.AfterFunc(stallMax, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if time.Since(t.since) >= stallMax {
			t.release()
		}
	})
}

func (t *turn) release() {
	if !t.since.IsZero() {
		<-t.cores
		t.since = time.Time{}
	}
}

func (t *turn) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.release()
	if t.ended = true; t.stall != nil {
		t.stall.Stop()
	}
}

// inParallel calls work for 0 to n-1: on the caller's core, and on others that are idle. It
// returns the first error.
func inParallel(cores chan struct{}, n int, work func(i int) error) error {
	const perCore = 16 // fewer are not worth a goroutine
	var (
		mu      sync.Mutex
		next    int
		failure error
		others  sync.WaitGroup
	)
	take := func(err error) (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		if failure == nil {
			failure = err
		}
		next++
		return next - 1, next <= n && failure == nil
	}
	all := func() {
		for i, ok := take(nil); ok; {
			i, ok = take(guarded(func() error { return work(i) }))
		}
	}
	for range min(cap(cores)-1, n/perCore) {
		select {
		case cores <- struct{}{}:
			others.Go(func() { all(); <-cores })
		default:
		}
	}
	all()
	others.Wait()
	return failure
}
