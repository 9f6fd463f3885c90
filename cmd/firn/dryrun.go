package main

import (
	"context"
	"runtime"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// dryRun calls run with what the reads of a dry run have in common: all processors,
// a bar on a terminal, and --timeout for each read.
func (s *session) dryRun(run func(dryrun.Events, dryrun.Options) error) error {
	return s.quietDryRun(func(db dryrun.Events, o dryrun.Options) error {
		if s.terminalErr {
			bar := output.NewBar(s.err, "check", 1)
			defer func() { _ = bar.Finish() }() // the bar is only decoration
			o.Progress = func(done, total uint64) {
				bar.ChangeMax64(int64(total))
				_ = bar.Set64(int64(done))
			}
		}
		return run(db, o)
	})
}

// quietDryRun is like dryRun, without a bar.
func (s *session) quietDryRun(run func(dryrun.Events, dryrun.Options) error) error {
	head, _, err := s.db.Head(s.ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	o := dryrun.Options{Head: head, Workers: runtime.GOMAXPROCS(0)}
	o.Definitions = func(class firn.DefinitionClass) ([]firn.Definition, error) {
		ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
		defer cancel()
		return s.db.Definitions(ctx, class, firn.Point{})
	}
	return s.planning(func(db deploy.Target) error { return run(db, o) })
}
