package scenario

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/upcaster"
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
	return set.ExampleNotes(ctx, histories)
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
	dir, err := os.MkdirTemp("", "firn-test-")
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	const cacheBytes = 32 << 20
	db, err := server.Embed(dir, server.EmbedOptions{CacheBytes: cacheBytes})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	r = Result{Test: t.Name, File: t.place}
	r.Failures, err = t.runOn(ctx, db, &r.events)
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
	if err := t.define(ctx, db); err != nil {
		return nil, fmt.Errorf("cannot apply the definitions: %w", err)
	}
	failures := []Failure{}
	for i := range t.steps {
		var f *Failure
		if s := &t.steps[i]; s.kind == "append" {
			f = s.tryAppend(ctx, db, stored)
		} else {
			f = s.check(ctx, db)
		}
		if f != nil {
			failures = append(failures, *f)
		}
	}
	return failures, nil
}

// define returns once derived tags are in force and all views are built.
func (t *Test) define(ctx context.Context, db *server.Embedded) error {
	if len(t.definitions) == 0 {
		return nil
	}
	if _, err := db.Deploy(ctx, firn.Deployment{Definitions: t.definitions}); err != nil {
		return err
	}
	tagKeys := map[string]bool{}
	for _, d := range t.definitions {
		if u, err := upcaster.ParseOutline(d.Source); d.Class == firn.UpcasterDefinition && err == nil {
			for _, rule := range u.Tags {
				tagKeys[rule.Key] = true
			}
		}
	}
	for round := 1; ; round++ {
		if ready, err := isReady(ctx, db, len(tagKeys)); ready || err != nil {
			return err
		}
		if err := sleep.For(ctx, readyBackoff.Pause(round)); err != nil {
			return err
		}
	}
}

var readyBackoff = sleep.Backoff{Min: time.Millisecond, Max: 20 * time.Millisecond}

func isReady(ctx context.Context, db *server.Embedded, tagKeys int) (bool, error) {
	inForce, err := db.Definitions(ctx, firn.TagsDefinition, firn.Point{})
	if err != nil || len(inForce) < tagKeys {
		return false, err
	}
	views, err := db.Views(ctx, firn.Consistency{})
	for _, v := range views {
		if v.Trouble != "" {
			return false, fmt.Errorf("the view %s: %s", v.Name, v.Trouble)
		}
		if v.Building != nil {
			return false, nil
		}
	}
	return err == nil, err
}
