package isolation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
)

const (
	scaleMax   = 1
	floorCalls = 100
	probePause = 5 * time.Millisecond // keeps bolt from being a flood itself
)

// Options say what [Run] measures.
type Options struct {
	Floods   []string
	Duration time.Duration // of a flood that repeats its calls
	Scale    float64       // multiplies the floods' sizes
	Alone    bool          // bolt makes no calls

	Program string // that runs the node; "": this one
	Dir     string
}

// Check returns an error for the first option that is invalid.
func (o *Options) Check() error {
	known := strings.Join(Floods(), ", ")
	switch isInRange := o.Scale > 0 && o.Scale <= scaleMax; {
	case !isInRange:
		return firn.Errorf(firn.ErrInvalid, "--scale %g is out of range; use more than 0 and at most %d", o.Scale, scaleMax)
	case o.Duration <= 0 || o.Duration > floodTimeMax/2:
		return firn.Errorf(firn.ErrInvalid, "--duration %s is out of range; use a positive duration of at most %s", o.Duration, floodTimeMax/2)
	case len(o.Floods) == 0:
		return firn.Errorf(firn.ErrInvalid, "no flood is named; there are %s", known)
	}
	for _, name := range o.Floods {
		if !slices.Contains(Floods(), name) {
			return firn.Errorf(firn.ErrInvalid, "there is no flood %.64q; there are %s", name, known)
		}
	}
	return nil
}

// Run gives emit each flood's result. Each flood gets a new node.
func Run(ctx context.Context, o Options, emit func(Result) error) error {
	for _, f := range floods {
		if !slices.Contains(o.Floods, f.name) {
			continue
		}
		result, err := f.run(ctx, o)
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		if err := emit(result); err != nil {
			return err
		}
	}
	return nil
}

func (f flood) run(ctx context.Context, o Options) (_ Result, err error) {
	ctx, cancel := context.WithTimeout(ctx, floodTimeMax)
	defer cancel()
	n := &node{Options: o}
	if n.dir, err = os.MkdirTemp(o.Dir, "firn-bench-*"); err != nil {
		return Result{}, firn.Errorf(firn.ErrInvalid, "cannot create a store in %s: %v", o.Dir, err)
	}
	defer func() {
		if n.process != nil {
			err = errors.Join(err, n.process.Kill())
		}
		err = errors.Join(err, os.RemoveAll(n.dir))
	}()
	if err := n.create(ctx); err != nil {
		return Result{}, err
	}
	if f.prepare != nil {
		if err := f.prepare(ctx, n); err != nil {
			return Result{}, err
		}
	}
	floor := f.probeWhile(ctx, n, 0, func(calls int) bool { return calls < n.scaled(floorCalls) })
	if floor.firstErr != nil {
		return Result{}, floor.firstErr
	}
	if f.trigger != nil {
		if err := f.trigger(ctx, n); err != nil {
			return Result{}, err
		}
	}
	return f.measure(ctx, n, floor)
}

func (f flood) measure(ctx context.Context, n *node, floor waits) (Result, error) {
	var (
		done    progress
		elapsed time.Duration
		loadErr error
		peak    uint64
		running sync.WaitGroup
	)
	flooding, endFlood := context.WithCancel(ctx)
	measured := make(chan struct{})
	running.Go(func() { peak = n.peakMemory(measured) })
	running.Go(func() {
		defer endFlood()
		began := time.Now()
		loadErr = f.load(ctx, n, &done)
		elapsed = time.Since(began)
	})
	during := f.probeWhile(ctx, n, len(floor.times), func(int) bool { return flooding.Err() == nil })
	<-flooding.Done()
	close(measured)
	running.Wait()
	if err := errors.Join(loadErr, ctx.Err()); err != nil {
		return Result{}, err
	}
	r := Result{
		Flood: f.name, Calls: len(during.times), Errors: during.errors,
		FloorMicros: floor.quantile(0.5), MedianMicros: during.quantile(0.5), P99Micros: during.quantile(0.99), MaxMicros: during.quantile(1),
		Unit: f.unit, FloodErrors: done.errors.Load(), ElapsedMicros: elapsed.Microseconds(),
		MemoryBytes: peak, MemoryRatio: float64(peak*100/memoryBytes) / 100,
	}
	if f.unit != "" {
		r.Rate = float64(done.units.Load()) / elapsed.Seconds()
	}
	if during.firstErr != nil {
		r.FirstError = during.firstErr.Error()
	}
	return r, nil
}

// waits are those of bolt's calls, including the failed ones.
type waits struct {
	times    []time.Duration // sorted
	errors   int
	firstErr error
}

// probeWhile makes at least one call, unless acme is to be alone.
func (f flood) probeWhile(ctx context.Context, n *node, first int, another func(calls int) bool) (w waits) {
	for again := !n.Alone; again; again = ctx.Err() == nil && another(len(w.times)) {
		wait, err := f.probe(ctx, n, first+len(w.times))
		w.times = append(w.times, wait)
		if err != nil {
			w.errors++
		}
		if w.firstErr == nil {
			w.firstErr = err
		}
		time.Sleep(probePause)
	}
	slices.Sort(w.times)
	return w
}

// quantile returns microseconds.
func (w waits) quantile(q float64) int64 {
	if len(w.times) == 0 {
		return 0
	}
	return w.times[min(int(q*float64(len(w.times))), len(w.times)-1)].Microseconds()
}
