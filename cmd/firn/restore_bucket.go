package main

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/bucketbackup"
	"github.com/firndb/firn/internal/moment"
	"github.com/firndb/firn/server"
)

func runRestoreBucket(s *session, o *restoreOptions) error {
	if err := server.CheckRestore(o.to); err != nil {
		return err
	}
	plan, known, err := o.plan(s)
	if err != nil {
		return err
	}
	for _, fault := range plan.Faults {
		fmt.Fprintf(s.err, "warning: %s; an older base is used\n", fault)
	}
	m := plan.Base
	fmt.Fprintf(s.err, "restoring the base %s (%s) and %s of the log (%s): up to %v, to %s\n",
		m.Name, plural(uint64(m.Bytes()), "byte"), plural(uint64(plan.LogObjects), "object"), plural(uint64(plan.LogBytes), "byte"), plan.To, o.to)
	if !plan.At.IsZero() {
		fmt.Fprintf(s.err, "as of %v\n", plan.At)
	}
	if o.dryRun {
		fields := append([]output.Field{output.Bool("dry_run", true)}, manifestFields(m)...)
		return s.print.Object(append(fields, output.Number("log_objects", plan.LogObjects), output.Number("log_bytes", uint64(plan.LogBytes)),
			output.Number("log_position", plan.To.Position), output.Time("log_time", plan.To.Time), s.noteErasures(&known))...)
	}
	done, err := s.restorePlan(plan, known.all, o.to)
	if err != nil {
		return err
	}
	return s.printRestored(o.to, m.Name, &done, &known)
}

// plan finds the base and the log that lead to the point, and the erasures to make again.
func (o *restoreOptions) plan(s *session) (plan *bucketbackup.Plan, known knownErasures, err error) {
	at, err := moment.ParsePoint("--at", o.at, false, s.now())
	if err != nil {
		return nil, known, err
	}
	if known, err = o.givenErasures(s); err != nil {
		return nil, known, err
	}
	store, err := o.from.open(s)
	if err != nil {
		return nil, known, err
	}
	if plan, err = store.Plan(s.ctx, at, o.name); err != nil {
		return nil, known, err
	}
	known.all, known.until, err = store.Erasures(s.ctx, known.all)
	return plan, known, err
}

func (s *session) restorePlan(plan *bucketbackup.Plan, erasures []firn.Erasure, dir string) (server.Restored, error) {
	return server.Restore(s.ctx, server.RestoreOptions{
		Dir:      dir,
		Fill:     func(data string) error { return plan.Fill(s.ctx, data, s.progress("base", func() {})) },
		Replay:   func(e *engine.Engine) error { return plan.Replay(s.ctx, e, s.progress("log", func() {})) },
		At:       plan.At,
		Erasures: erasures,
		Progress: s.progress("verify", func() {}),
	})
}
