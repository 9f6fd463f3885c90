package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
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
	store  Store
	fold   *snapshot.Declared
	total  uint64 // streams; only counted for Progress
	doubts Doubts

	mu        sync.Mutex
	report    FoldReport
	unmet     map[string]bool // types of rules that no event has had
	rounded   string          // a computed number that is not exact
	roundedIn string          // the first stream by name that has one
}

// Fold tries a fold on every stream of its category, each up to its first failure. If there is
// none, it tries the fold on the events as erasures would leave them. The error is never a failure of a rule.
func Fold(ctx context.Context, store Store, source []byte, o Options) (*FoldReport, error) {
	fold, err := parseFold(source, &o)
	if err != nil {
		return nil, err
	}
	r := &foldRun{Options: o, store: store, fold: fold, unmet: map[string]bool{}}
	for _, typ := range fold.Types() {
		r.unmet[typ] = true
	}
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
	if r.report.Notes = r.notes(); r.report.Failed > 0 {
		return &r.report, nil
	}
	erasure, err := tryFold(ctx, store, fold, o)
	if err != nil {
		return nil, err
	}
	r.report.Failed = erasure.Failed
	for _, f := range erasure.Failures {
		r.report.Failures = append(r.report.Failures, Failure{f.Event.Stream, f.Event.Revision, f.Event.Position, f.Event.Type, f.Reason()})
	}
	return &r.report, nil
}

// parseFold returns the fold with the numbers that defining it would give it.
func parseFold(source []byte, o *Options) (*snapshot.Declared, error) {
	fold, err := snapshot.ParseWith(source, firn.DecimalNumbers)
	if err != nil {
		return nil, err
	}
	inForce, err := o.definitions(firn.FoldDefinition)
	if err != nil {
		return nil, err
	}
	return snapshot.ParseWith(source, numbersOf(inForce, fold.Name()))
}

// try adds one stream to the report.
func (r *foldRun) try(ctx context.Context, stream string) error {
	var last firn.Event
	var readErr error
	var events uint64
	met := map[string]bool{}
	watched := jq.WithRounded(r.doubts.Watch(ctx), func(number string) { r.addRounded(stream, number) })
	_, foldErr := snapshot.Compute(watched, r.fold, nil, func(yield func(firn.Event, error) bool) {
		for e, err := range r.store.Read(ctx, r.query(firn.Query{Stream: stream})) {
			if readErr = err; err != nil {
				return
			}
			events++
			last = e
			for typ := range e.Types() {
				met[typ] = true
			}
			if e.Fault != nil {
				err = e.Fault
			}
			if !yield(e, err) {
				return
			}
		}
	})
	switch {
	case isGone(readErr):
		return nil
	case readErr != nil, ctx.Err() != nil:
		return cmp.Or(readErr, ctx.Err())
	case errors.Is(foldErr, firn.ErrUnavailable):
		return foldErr
	}
	r.add(&last, events, met, foldErr)
	return nil
}

func (r *foldRun) add(last *firn.Event, events uint64, met map[string]bool, foldErr error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Streams++
	r.report.Events += events
	maps.DeleteFunc(r.unmet, func(typ string, _ bool) bool { return met[typ] })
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

func (r *foldRun) addRounded(stream, number string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.roundedIn == "" || stream < r.roundedIn {
		r.rounded, r.roundedIn = number, stream
	}
}

// trimFailures keeps the failures that will be listed.
func (r *foldRun) trimFailures() {
	all := r.report.Failures
	slices.SortFunc(all, func(a, b Failure) int { return cmp.Compare(a.Stream, b.Stream) })
	r.report.Failures = all[:min(len(all), r.Failures)]
}

func (r *foldRun) notes() (notes []string) {
	switch {
	case r.report.Events == 0:
		notes = append(notes, noEventsNote("fold", r.fold.Category()))
	case r.report.Failed == 0 && len(r.unmet) > 0: // after a failure there may be events of any type
		notes = append(notes, unmetNote(slices.Sorted(maps.Keys(r.unmet))))
	}
	if r.rounded != "" {
		note := fmt.Sprintf("the fold computes a number that is not exact: %s has %s", r.roundedIn, r.rounded)
		if r.fold.Numbers() == firn.DecimalNumbers {
			note += ". If it is an amount, round it in the rule, as in (.total / 3 | round(2))"
		}
		notes = append(notes, note)
	}
	return slices.Concat(notes, r.doubts.Notes(), ProgramNotes(firn.FoldDefinition, r.fold.Name(), r.fold.Numbers(), r.fold.Programs()))
}

// unmetNote names the types that have a rule and no events: they may be misspelt.
func unmetNote(types []string) string {
	const most = 5
	more := ""
	if len(types) > most {
		types, more = types[:most], fmt.Sprintf(" and %d more", len(types)-most)
	}
	return fmt.Sprintf("the fold has rules for types that no event has: %s%s; are they spelt like those of the events?", strings.Trim(fmt.Sprintf("%q", types), "[]"), more)
}
