package main

import (
	"cmp"
	"context"
	"iter"
	"slices"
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
	return do(s.timedStore())
}

func (s *session) timedStore() timedStore {
	return timedStore{s.db, s.timeout + s.timeout/timeoutMargin}
}

// showProgress makes a plan show how far it has read. Call the result once it is computed.
func (s *session) showProgress(o *deploy.Options) (done func()) {
	shown := false
	o.Working = func(subject string) func(done, total uint64) {
		return s.progress("checking "+subject, func() { shown = true })
	}
	return func() {
		if shown {
			s.eraseBar()
		}
	}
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

// check plans the change of one definition, with a report on it. It calls show, which returns what
// has failed, and then prints the notes and the harmful findings. It returns the error of show, or
// else what would stop a deployment.
func (s *session) check(next *firn.Definition, o deploy.Options, accepted deploy.Acceptance, show func(*dryrun.Report) error) error {
	var effects *dryrun.Effects
	err := s.planning(func(db deploy.Target) error {
		trial, err := deploy.NewTrial(s.ctx, db, server.Parsers())
		if err == nil {
			o.Examples, o.Check = examplesFor(s.terminalErr), true
			defer s.showProgress(&o)()
			effects, err = trial.Effects(s.ctx, db, []firn.Definition{*next}, o)
		}
		return err
	})
	if err != nil {
		return err
	}
	failure := show(&effects.Report)
	_ = s.print.W.Flush() // the command's last flush reports the error
	s.printNotes(effects.NotesOn(next))
	shown := slices.DeleteFunc(effects.Findings, func(f dryrun.Finding) bool { return !f.Harmful && f.Kind != dryrun.Total })
	s.printPreview(&deploy.Preview{Findings: shown})
	review := accepted.Review(shown, effects.Warnings)
	s.printUnused(review)
	return cmp.Or(failure, review.Err())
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
