package scenario

import (
	"context"
	"errors"
	"iter"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server"
)

// Result is the outcome of a test. Programs read its JSON.
type Result struct {
	Test     string    `json:"test"`
	File     string    `json:"file"`
	OK       bool      `json:"ok"`
	Failures []Failure `json:"failures"`

	events []dryrun.Example // as they were stored
}

// Failure is an expectation that does not hold, or an event that cannot be stored.
type Failure struct {
	File    string `json:"file"`
	Message string `json:"message"`
	Diff    string `json:"diff,omitzero"` // - is expected, + is what came
}

// Notes returns what looks like a mistake in the files, given the events of the tests that were run.
func Notes(ctx context.Context, set *deploy.Set, results []Result) ([]string, error) {
	histories := make([][]dryrun.Example, len(results))
	for i := range results {
		histories[i] = results[i].events
	}
	notes, err := set.ExampleNotes(ctx, histories)
	return append(notes, stateSchemasOf(set).notes()...), err
}

// Run runs some tests at once, and yields their results in order. An error is no test's fault.
func Run(ctx context.Context, tests []*Test, parallel int) iter.Seq2[Result, error] {
	type outcome struct {
		result Result
		err    error
	}
	return func(yield func(Result, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		var runners errgroup.Group
		runners.SetLimit(parallel + 1)
		defer func() { cancel(); _ = runners.Wait() }() // they send their errors
		outcomes := make([]chan outcome, len(tests))
		for i := range outcomes {
			outcomes[i] = make(chan outcome, 1)
		}
		runners.Go(func() error {
			for i, t := range tests {
				runners.Go(func() error {
					result, err := t.run(ctx)
					outcomes[i] <- outcome{result, err}
					return nil
				})
			}
			return nil
		})
		for _, next := range outcomes {
			if o := <-next; !yield(o.result, o.err) {
				return
			}
		}
	}
}

func (t *Test) run(ctx context.Context) (r Result, err error) {
	if err := ctx.Err(); err != nil {
		return r, err
	}
	r = Result{Test: t.Name, File: t.place}
	err = withStore(func(db *server.Embedded) (err error) {
		r.Failures, err = t.runOn(ctx, db, &r.events)
		return err
	})
	r.OK = len(r.Failures) == 0
	return r, errors.Join(err, ctx.Err())
}

func (t *Test) runOn(ctx context.Context, db *server.Embedded, stored *[]dryrun.Example) ([]Failure, error) {
	places := map[firn.Position]string{}
	for _, g := range t.given {
		appended, err := db.AppendAt(ctx, g.time, g.write)
		if err != nil {
			return []Failure{{File: g.place, Message: "the event cannot be stored: " + err.Error()}}, nil
		}
		places[appended.Position] = g.place
	}
	for e, err := range db.Read(ctx, firn.Query{All: true, Raw: true}) {
		if err != nil {
			return nil, err
		}
		*stored = append(*stored, dryrun.Example{Event: e, Place: places[e.Position]})
	}
	if err := define(ctx, db, t.definitions); err != nil {
		return nil, err
	}
	failures := []Failure{}
	checkStates := func() error {
		misfits, err := t.states.check(ctx, db, *stored)
		failures = append(failures, slices.DeleteFunc(misfits, func(f Failure) bool { return slices.Contains(failures, f) })...)
		return err
	}
	for i := range t.steps {
		var f *Failure
		s := &t.steps[i]
		if s.kind == "erase" { // which changes the earlier states too
			if err := checkStates(); err != nil {
				return nil, err
			}
		}
		if s.kind == "append" {
			f = s.tryAppend(ctx, db, stored)
		} else {
			f = s.check(ctx, db)
		}
		if f != nil {
			failures = append(failures, *f)
		}
	}
	err := checkStates()
	return failures, err
}
