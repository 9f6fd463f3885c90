package dryrun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Report says where the one definition of a [Change] with Check fails, whether or not it failed before.
type Report struct {
	Streams  uint64    // of a fold
	Events   uint64    // that a fold or a schema was tried on; a fold gets none after a stream's first failure
	Failed   uint64    // streams of a fold, or events of a schema
	Failures []Failure // of a fold's first streams by name, or of a schema's first events

	Upcast  upcaster.Report
	Erasure ErasureReport
}

// Failure is an event at which a fold or a schema fails.
type Failure struct {
	Event  firn.Event // without data and metadata
	Reason string
}

// checkSampleLasts leaves time for the rest of the one request that a check is.
const checkSampleLasts = time.Second

// Check is [Compare] for the report and the notes on change.Next, beside the definitions of the options.
// It looks for no other effects, so it needs no permissions but those to read.
func Check(ctx context.Context, store Events, change Change, o Options) (*Effects, error) {
	for _, class := range append([]firn.DefinitionClass{firn.UpcasterDefinition}, readerClasses...) {
		inForce, err := o.definitions(class)
		if err != nil {
			return nil, err
		}
		change.InForce = append(change.InForce, inForce...)
	}
	change.Check, change.isBrief, o.sampleLasts = true, true, checkSampleLasts
	return Compare(ctx, store, &change, o)
}

// beginReport returns an error if the checked definition could not be deployed.
func (c *comparison) beginReport() error {
	c.Report.Upcast = upcaster.Report{FailuresMax: c.Failures, SamplesMax: c.Upcasts}
	for _, d := range c.After() {
		var err error
		switch fold := c.after.folds[d.Name]; {
		case d.Class == firn.UpcasterDefinition && !slices.ContainsFunc(c.after.upcasters, func(u *upcaster.Definition) bool { return u.Name == d.Name }):
			_, err = upcaster.ParseStored(&d)
		case d.Class != firn.FoldDefinition || !c.changes(d.Class, d.Name):
		case fold == nil:
			_, err = snapshot.ParseStored(&d)
		case fold.Constrained():
			err = upcaster.CheckConstrained(fold, slices.Collect(maps.Values(c.before.folds)), c.after.upcasters)
		}
		if err != nil && c.changes(d.Class, d.Name) {
			return err
		}
		if err != nil {
			c.Notes = append(c.Notes, fmt.Sprintf("the active upcaster %s cannot be read, and is skipped in this check: %v", d.Name, err))
		}
	}
	return nil
}

// NotesOn returns the warnings, and then the remarks. Those on the definition lose its name.
func (e *Effects) NotesOn(d *firn.Definition) []string {
	notes := slices.Concat(e.Warnings, e.Notes)
	for i := range notes {
		notes[i] = strings.TrimPrefix(notes[i], fmt.Sprintf("%s %s: ", d.Class, d.Name))
	}
	return notes
}

// AllFailures returns the count and the first ones of the failures, followed by those after an erasure.
func (r *Report) AllFailures(most int) (uint64, []Failure) {
	all := slices.Clone(r.Failures)
	for _, f := range r.Upcast.Failures {
		all = append(all, Failure{f.Event, f.Err.Error()})
	}
	for _, f := range r.Erasure.Failures {
		all = append(all, Failure{f.Event, f.Reason()})
	}
	return r.Failed + r.Upcast.Failed + r.Erasure.Failed, all[:min(len(all), most)]
}

func (r *Report) fail(e firn.Event, reason string, most int) {
	e.Data, e.Metadata = nil, nil
	if r.Failed++; len(r.Failures) < most {
		r.Failures = append(r.Failures, Failure{e, reason})
	}
}

// foldReport lets the workers of a replay add to a report.
type foldReport struct {
	mu     sync.Mutex
	report *Report
	most   int
}

// add counts an event that a fold has applied to the row of its stream. r may be nil.
func (r *foldReport) add(fold *snapshot.Declared, e *firn.Event, w *row) {
	if r == nil || w.failure != nil && w.failedAt != e.Position {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.report.Events++; w.events == 1 {
		r.report.Streams++
	}
	if w.failure != nil {
		r.report.fail(*e, snapshot.Reason(fold, e, w.failure), r.most+1)
		all := r.report.Failures
		slices.SortFunc(all, func(a, b Failure) int { return cmp.Compare(a.Event.Stream, b.Event.Stream) })
		r.report.Failures = all[:min(len(all), r.most)]
	}
}
