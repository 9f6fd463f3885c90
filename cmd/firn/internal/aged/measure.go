package aged

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
)

// manyClients share a sync, and keep the cost of waking an idle node out of short calls.
const manyClients = 16

// call makes one request, checks its answer, and returns the units of work in it.
type call func(ctx context.Context, n *node, random *rand.Rand) (units int, err error)

type workload struct {
	name, unit string
	call       call
	clients    int             // 0: one
	calls      func(*node) int // makes it a single run of so many calls, for work that cannot be repeated
	beside     bool            // another client appends meanwhile

	before, after func(context.Context, *node) error // are not measured
}

func once(*node) int { return 1 }

// sample is one run of a workload on one node.
type sample struct {
	units         int64
	elapsed       time.Duration
	firstCall     time.Duration
	longestWait   time.Duration // of the appends beside it
	before, after usage
}

// measure lets the nodes take turns, run by run.
func (r *runner) measure(ctx context.Context, w workload, nodes []*node) (results []Result, _ error) {
	warmUps, runs := 1, r.Runs
	if w.calls != nil {
		warmUps, runs = 0, 1
	}
	samples := map[*node][]sample{}
	steps := []func(context.Context, *node) error{w.before, func(ctx context.Context, n *node) error { return n.waitUntilIdle(ctx) }}
	for run := range warmUps + runs {
		steps = append(steps, func(ctx context.Context, n *node) error {
			s, err := r.runOnce(ctx, w, n, run)
			samples[n] = append(samples[n], s)
			return err
		})
	}
	for _, step := range append(steps, w.after) {
		if step == nil {
			continue
		}
		for _, n := range nodes {
			if err := step(ctx, n); err != nil {
				return nil, fmt.Errorf("%s on the store %s: %w", w.name, storeName(len(n.events), n.worn), err)
			}
		}
	}
	for _, n := range nodes {
		result := n.summarize(w.name, w.unit, samples[n][warmUps:])
		if w.unit == "call" {
			result.FirstCallMicros = samples[n][0].firstCall.Microseconds()
		}
		for _, s := range samples[n] { // with the warm-up, because the first search can be the longest
			result.LongestWaitMicros = max(result.LongestWaitMicros, s.longestWait.Microseconds())
		}
		results = append(results, result)
	}
	return results, nil
}

func (r *runner) runOnce(ctx context.Context, w workload, n *node, run int) (s sample, err error) {
	if err := r.evictIfCold(n.dir); err != nil {
		return s, err
	}
	if s.before, err = n.usage(ctx); err != nil {
		return s, err
	}
	var done atomic.Bool
	var beside errgroup.Group
	if w.beside {
		db, err := n.process.Dial(ctx)
		if err != nil {
			return s, err
		}
		defer db.Close()
		beside.Go(func() (err error) {
			s.longestWait, err = n.appendUntil(ctx, db, &done)
			return err
		})
	}
	began := time.Now()
	s.units, s.firstCall, err = r.makeCalls(ctx, w, n, run)
	s.elapsed = time.Since(began)
	done.Store(true)
	if err := errors.Join(err, beside.Wait()); err != nil {
		return s, err
	}
	s.after, err = n.usage(ctx)
	return s, err
}

// makeCalls gives every node the same random numbers in the same run.
func (r *runner) makeCalls(ctx context.Context, w workload, n *node, run int) (_ int64, firstCall time.Duration, _ error) {
	var calls, units atomic.Int64
	began := time.Now()
	noteFirstCall := sync.OnceFunc(func() { firstCall = time.Since(began) })
	another := func() bool {
		if w.calls != nil {
			return calls.Add(1) <= int64(w.calls(n))
		}
		return units.Load() == 0 || time.Since(began) < r.Duration
	}
	clients, ctx := errgroup.WithContext(ctx)
	for client := range max(w.clients, 1) {
		random := rand.New(rand.NewPCG(xxhash.Sum64String(w.name), hash(run, client)))
		clients.Go(func() error {
			for another() {
				count, err := w.call(ctx, n, random)
				if err != nil {
					return err
				}
				noteFirstCall()
				units.Add(int64(count))
			}
			return nil
		})
	}
	err := clients.Wait()
	return units.Load(), firstCall, err
}

// appendUntil returns the longest wait for an answer.
func (n *node) appendUntil(ctx context.Context, db firn.Store, done *atomic.Bool) (longest time.Duration, _ error) {
	for longest == 0 || !done.Load() {
		began := time.Now()
		if _, err := db.Append(ctx, n.newStream()); err != nil {
			return 0, err
		}
		longest = max(longest, time.Since(began))
	}
	return longest, nil
}
