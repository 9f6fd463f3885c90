package dryrun

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// FoldReport is the result of [Fold].
type FoldReport struct {
	Streams  uint64
	Events   uint64
	Failed   uint64    // streams in which the fold fails
	Failures []Failure // of the first streams by name
	Notes    []string  // what looks like a mistake, and is no failure
}

// Failure is the first event of a stream at which a fold fails.
type Failure struct {
	Stream   string
	Revision firn.Revision
	Position firn.Position
	Type     string
	Reason   string
}

// foldRun is one call of [Fold].
type foldRun struct {
	Options
	store    Store
	fold     *snapshot.Declared
	total    uint64 // streams; only counted for Progress
	observer *observer
	refused  refusedEvents

	mu     sync.Mutex
	report FoldReport
}

// Fold tries a fold on every stream of its category, each up to its first failure. If there is
// none, it tries the fold on the events as erasures would leave them. The error is never a failure of a rule.
func Fold(ctx context.Context, store Store, source []byte, o Options) (*FoldReport, error) {
	fold, err := parseFold(source, &o)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	r := &foldRun{Options: o, store: store, fold: fold, observer: foldFollower(fold).observer(&o)}
	prefix := fold.Category() + "-"
	if o.Progress != nil {
		if err := r.eachStream(ctx, store, prefix, func(string) error { r.total++; return nil }); err != nil {
			return nil, err
		}
	}
	if err := r.eachStreamInParallel(ctx, store, prefix, r.try); err != nil {
		return nil, err
	}
	r.trimFailures()
	names, err := NewNames(store, o)
	if err != nil {
		return nil, err
	}
	if r.report.Notes, err = r.observer.notes(ctx, names); err != nil {
		return nil, err
	}
	r.report.Notes = append(r.report.Notes, r.refused.notes(o.NoValues, nil)...)
	if r.report.Failed > 0 {
		return &r.report, nil
	}
	erasure, err := tryFold(ctx, store, fold, o)
	if err != nil {
		return nil, err
	}
	r.report.Failed, r.report.Notes = erasure.Failed, append(r.report.Notes, erasure.Notes...)
	for _, f := range erasure.Failures {
		r.report.Failures = append(r.report.Failures, Failure{f.Event.Stream, f.Event.Revision, f.Event.Position, f.Event.Type, f.Reason()})
	}
	return &r.report, nil
}

// parseFold returns the fold with the numbers that defining it would give it.
func parseFold(source []byte, o *Options) (*snapshot.Declared, error) {
	fold, err := snapshot.Parse(source, firn.DecimalNumbers)
	if err != nil {
		return nil, err
	}
	inForce, err := o.definitions(firn.FoldDefinition)
	if err != nil {
		return nil, err
	}
	if numbers := numbersOf(inForce, fold.Name()); numbers != firn.DecimalNumbers {
		fold, err = snapshot.Parse(source, numbers)
	}
	if err != nil || !fold.Constrained() {
		return fold, err
	}
	var others []*snapshot.Declared
	for _, d := range inForce {
		if other, err := snapshot.ParseStored(&d); err == nil {
			others = append(others, other)
		}
	}
	upcasters, err := o.readUpcasters()
	if err != nil {
		return nil, err
	}
	return fold, upcaster.CheckConstrained(fold, others, upcasters)
}

// try adds one stream to the report.
func (r *foldRun) try(ctx context.Context, stream string) error {
	var last firn.Event
	var readErr error
	var events uint64
	replay := checkedReplay{fold: r.fold, refused: &r.refused}
	_, foldErr := snapshot.Compute(ctx, r.fold, nil, func(yield func(firn.Event, error) bool) {
		for e, err := range r.store.Read(ctx, r.query(firn.Query{Stream: stream})) {
			if readErr = err; err != nil {
				return
			}
			if hasBeginning := uint64(e.Revision) == events; hasBeginning && r.fold.Constrained() {
				if readErr = replay.apply(ctx, &e); readErr != nil {
					return
				}
			}
			events++
			last = e
			r.observer.watch(&last)
			if e.Fault != nil {
				err = e.Fault
			}
			if !yield(e, err) {
				return
			}
		}
	})
	switch {
	case noevents.Is(readErr):
		return nil
	case readErr != nil, ctx.Err() != nil:
		return cmp.Or(readErr, ctx.Err())
	case errors.Is(foldErr, firn.ErrUnavailable):
		return foldErr
	}
	r.add(&last, events, foldErr)
	return nil
}

func (r *foldRun) add(last *firn.Event, events uint64, foldErr error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Streams++
	r.report.Events += events
	if r.Progress != nil {
		r.Progress(r.report.Streams, max(r.total, r.report.Streams))
	}
	if foldErr == nil {
		return
	}
	r.report.Failed++
	r.report.Failures = append(r.report.Failures, Failure{last.Stream, last.Revision, last.Position, last.Type, snapshot.Reason(r.fold, last, foldErr)})
	if len(r.report.Failures) >= 2*r.Failures {
		r.trimFailures()
	}
}

// trimFailures keeps the failures that will be listed.
func (r *foldRun) trimFailures() {
	all := r.report.Failures
	slices.SortFunc(all, func(a, b Failure) int { return cmp.Compare(a.Stream, b.Stream) })
	r.report.Failures = all[:min(len(all), r.Failures)]
}
