package bench

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// call is one thing that a client does and waits for. It reports the events
// that it moved to lap, once or (a long one) in pieces, each of which becomes a
// latency; where lap answers false the run is over, and the call ends early.
type call func(ctx context.Context, lap func(events int) (goOn bool)) error

const (
	errorPause = 10 * time.Millisecond // so that a store that refuses at once is not stormed
	shardsMax  = 16
)

// Load says how many clients make calls, and for how long.
type Load struct {
	Clients  int
	Duration time.Duration
	Calls    int // of all clients together, in place of Duration
	Arrivals int // calls per second that are due; 0: each client waits for its answer
}

// Repeat lets each client call do again and again. A call under way at the end is waited for and
// counted, in units and in time. Failed calls are counted too, and the error is the first one's.
func (l Load) Repeat(ctx context.Context, do func(ctx context.Context, client int) (units int, err error)) (Measured, error) {
	return l.check(ctx, func(client int) call {
		return func(ctx context.Context, lap func(int) bool) error {
			units, err := do(ctx, client)
			if err == nil {
				lap(units)
			}
			return err
		}
	})
}

// check is drive for a run in which no call may fail.
func (l Load) check(ctx context.Context, newCall func(client int) call) (Measured, error) {
	m := drive(ctx, l, newCall)
	return m, cmp.Or(m.FirstError, ctx.Err())
}

// Probe makes one call after another with a pause between them, at least once and while another
// returns true. A call's wait counts also if it has failed, and begins after the lead.
func Probe(pause, lead time.Duration, another func(calls int) bool, do func(i int) error) Measured {
	m := Measured{latencies: newLatencies()}
	for ; m.Units == 0 || another(int(m.Units)); m.Units++ {
		began := time.Now()
		err := do(int(m.Units))
		recordLatency(m.latencies, time.Since(began)-lead)
		if err != nil {
			m.fail(err)
		}
		time.Sleep(pause)
	}
	return m
}

// Beside calls do while background runs. The context of background ends when do has returned.
func Beside(ctx context.Context, background func(context.Context) error, do func() error) error {
	running, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- background(running) }()
	err := do()
	stop()
	return errors.Join(err, <-ended)
}

// InParallel calls do for each number below count, so many at once, and stops at the first error.
func InParallel(ctx context.Context, count, clients int, do func(ctx context.Context, i int) error) error {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(clients)
	for i := 0; i < count && running.Err() == nil; i++ {
		group.Go(func() error { return do(running, i) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// shard is what some of the clients have done.
type shard struct {
	mu sync.Mutex
	Measured
}

func (s *shard) add(events int, latency time.Duration) { s.addKind(0, events, latency) }

func (s *shard) addKind(kind, events int, latency time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Units += int64(events)
	recordLatency(s.latencies, latency)
	if s.kinds != nil {
		recordLatency(s.kinds[kind], latency)
	}
}

// omit records a call that was due and came to nothing in its time: it had
// waited so long by then.
func (s *shard) omit(kind int, waited time.Duration) {
	s.addKind(kind, 0, waited)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unmade++
}

func (s *shard) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Measured.fail(err)
}

// caller says what one client calls next, and of which kind that is.
type caller func() (kind int, do call)

// drive is [Load.Repeat] for calls that may report their events in pieces.
func drive(ctx context.Context, l Load, newCall func(client int) call) Measured {
	return driveKinds(ctx, l, 0, func(i int) caller {
		do := newCall(i)
		return func() (int, call) { return 0, do }
	})
}

// driveKinds is drive for calls of several kinds.
func driveKinds(ctx context.Context, l Load, kinds int, newClient func(i int) caller) Measured {
	shards := newShards(l.Clients)
	for i := range shards {
		for range kinds {
			shards[i].kinds = append(shards[i].kinds, newLatencies())
		}
	}
	clients := make([]caller, l.Clients)
	for i := range clients {
		clients[i] = newClient(i)
	}
	p := newPace(l)
	var wg sync.WaitGroup
	for i, next := range clients {
		wg.Go(func() { repeat(ctx, p, next, &shards[i%len(shards)]) })
	}
	wg.Wait()
	return sum(shards, time.Since(p.start))
}

// newShards returns what so many clients share.
func newShards(clients int) []shard {
	shards := make([]shard, min(clients, shardsMax))
	for i := range shards {
		shards[i].latencies = newLatencies()
	}
	return shards
}

// sum returns what all shards have, once nobody changes them any more.
func sum(shards []shard, elapsed time.Duration) Measured {
	parts := Series{{Elapsed: elapsed}}
	for i := range shards {
		parts = append(parts, shards[i].Measured)
	}
	return parts.Sum()
}

// repeat is one client.
func repeat(ctx context.Context, p *pace, next caller, s *shard) {
	var begin time.Time
	var kind int
	lap := func(events int) bool {
		now := time.Now()
		s.addKind(kind, events, now.Sub(begin))
		begin = now
		return now.Before(p.stop)
	}
	for first := true; ; first = false {
		var due dueness
		if begin, due = p.next(ctx, first); due == callNever {
			return
		}
		var do call
		kind, do = next()
		if due == callTooLate {
			s.omit(kind, p.stop.Sub(begin))
			continue
		}
		if err := do(ctx, lap); err != nil {
			s.fail(err)
			select {
			case <-time.After(errorPause):
			case <-ctx.Done():
			}
		}
	}
}
