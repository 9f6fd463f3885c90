package main

import (
	"context"
	"runtime"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// dryRun calls run with all processors, and with --timeout for each read.
func (s *session) dryRun(run func(dryrun.Events, dryrun.Options) error) error {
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
