package main

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server"
)

const examplesDefault = 3

// examplesFor returns how many examples a finding shows. They are stored values, which a pipeline's log
// would keep after an erasure.
func examplesFor(isTerminal bool) int {
	if isTerminal {
		return examplesDefault
	}
	return 0
}

// planning calls do with a store for calls that may take long and run at once. Each of its reads has
// --timeout for itself.
func (s *session) planning(do func(deploy.Target) error) error {
	s.patience.Rest()
	defer s.patience.Moved()
	return do(timedStore{s.db, s.timeout + s.timeout/timeoutMargin})
}

// timedStore gives each read its own timer.
type timedStore struct {
	store
	timeout time.Duration
}

func (t timedStore) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return patience.Timed(ctx, t.timeout, q, t.store.Read)
}

func (t timedStore) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return patience.Timed(ctx, t.timeout, q, t.store.Streams)
}

// watchEffects notes the definitions in force. Call the function that it returns once one of them is
// checked: it prints the harmful findings of firn apply's plan on standard error.
func (s *session) watchEffects(next *firn.Definition) (tell func()) {
	trial, err := deploy.NewTrial(s.ctx, s.db, server.Parsers())
	return func() {
		_ = s.print.W.Flush() // the command's last flush reports the error
		if err == nil {
			err = s.planning(func(db deploy.Target) error { return s.warnOfEffects(trial, db, next) })
		}
		if err != nil {
			fmt.Fprintf(s.err, "firn: could not find out which results this changes: %v\n", err)
		}
	}
}

func (s *session) warnOfEffects(trial deploy.Trial, db deploy.Store, next *firn.Definition) error {
	effects, err := trial.Effects(s.ctx, db, []firn.Definition{*next}, deploy.Options{Examples: examplesFor(s.terminalErr)})
	if err != nil {
		return err
	}
	for _, f := range effects.Findings {
		if f.Harmful {
			fmt.Fprint(s.err, findingText("firn: warning: ", &f))
		}
	}
	return nil
}

// findingText returns the lines of a finding.
func findingText(prefix string, f *dryrun.Finding) string {
	text := prefix + escape.Line(f.String()) + "\n"
	for _, example := range f.Examples {
		text += "    " + escape.Line(example) + "\n"
	}
	if f.RollForward != nil {
		for _, line := range f.RollForward.Instructions() {
			text += "    " + escape.Line(line) + "\n"
		}
	}
	return text
}
