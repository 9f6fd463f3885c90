package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/dirwatch"
)

// startWatching deploys the files once. It then deploys each save, until stop is called.
func (d *upDeployer) startWatching(ctx context.Context) (stop func()) {
	d.watcher = dirwatch.New(d.options.apply, append(slices.Clone(definitionExtensions), ".sql"))
	d.deployLatest(ctx)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for d.watcher.Wait(ctx) == nil {
			d.deployLatest(ctx)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// deployLatest starts again whenever a save overtakes it. It prints an error instead of returning it.
func (d *upDeployer) deployLatest(ctx context.Context) {
	for d.watcher.Settle(ctx) == nil {
		err := d.deploy(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		if !errors.Is(err, errSuperseded) && !d.watcher.Changed() {
			fmt.Fprintf(d.up.err, "firn: %s\nwaiting for a change in %s\n", errorText(err), d.options.apply)
			return
		}
		fmt.Fprintf(d.up.err, "%v; making a new plan\n", errSuperseded)
	}
}

// untilSave runs a step that may take long, and cancels it when the files change.
func (d *upDeployer) untilSave(s *session, step func(*session) error) error {
	if d.watcher == nil {
		return step(s)
	}
	ctx, cancel := context.WithCancelCause(s.ctx)
	var waiting sync.WaitGroup
	waiting.Go(func() {
		if d.watcher.Wait(ctx) == nil {
			cancel(errSuperseded)
		}
	})
	inner := *s
	inner.ctx = ctx
	err := step(&inner)
	cancel(nil)
	waiting.Wait()
	if err != nil && errors.Is(context.Cause(ctx), errSuperseded) {
		return errSuperseded
	}
	return err
}

// terminalAnswers asks questions that can be withdrawn. A read of a terminal cannot be cancelled, so
// all questions share one reader.
type terminalAnswers struct {
	in    io.Reader
	lines chan string // nil before the first question; closed at the end of the input
}

// ask returns nil for a yes, and errDeclined for any other answer.
func (t *terminalAnswers) ask(ctx context.Context, out io.Writer, question string) error {
	if t.lines == nil {
		t.lines = make(chan string)
		go func() {
			defer close(t.lines)
			for lines := bufio.NewScanner(t.in); lines.Scan(); {
				t.lines <- lines.Text()
			}
		}()
	}
	t.discardTypeAhead()
	fmt.Fprintf(out, "%s [y/N] ", question)
	select {
	case line, ok := <-t.lines:
		if isYes(line) {
			return nil
		}
		if !ok {
			_, _ = fmt.Fprintln(out)
		}
		return errDeclined
	case <-ctx.Done():
		_, _ = fmt.Fprintln(out)
		return ctx.Err()
	}
}

// discardTypeAhead keeps a late answer to a withdrawn question from accepting the next plan.
func (t *terminalAnswers) discardTypeAhead() {
	const silence = 100 * time.Millisecond
	for more := true; more; {
		select {
		case _, more = <-t.lines:
		case <-time.After(silence):
			return
		}
	}
}
