package main

import (
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/engine"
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
	var lacks error // a lost object is no reason to withhold all other events
	keep := func(history firn.ID, objects []server.ArchivedObject) error {
		if lacks = plan.CheckArchive(s.ctx, objects); lacks != nil && !errors.Is(lacks, firn.ErrDamaged) {
			return lacks
		}
		return plan.Hold(s.ctx, history, objects)
	}
	if o.unarchive {
		keep = nil
	}
	done, err := s.restorePlan(plan, known.all, o.to, keep)
	if err != nil {
		return err
	}
	if done.ArchivedLayers > 0 {
		fmt.Fprintf(s.err, "the bucket keeps %s for it: start its nodes with --bucket %s. If you give it up, run: firn bucket delete %[2]s %v --force\n",
			plural(uint64(done.ArchivedLayers), "archived layer"), o.from.URL, done.History)
	}
	if err := s.printRestored(o.to, m.Name, &done, &known); err != nil || lacks == nil {
		return err
	}
	return fmt.Errorf("the store is restored, but %w", lacks)
}

// plan finds the base and the log that lead to the point, and the erasures to make again.
func (o *restoreOptions) plan(s *session) (plan *continuous.Plan, known knownErasures, err error) {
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

// restorePlan restores into a directory. keep is [server.RestoreOptions.KeepArchived].
func (s *session) restorePlan(plan *continuous.Plan, erasures []firn.Erasure, dir string, keep func(firn.ID, []server.ArchivedObject) error) (server.Restored, error) {
	if plan.MustUnarchive() {
		keep = nil
	}
	return server.Restore(s.ctx, server.RestoreOptions{
		Dir:          dir,
		Fill:         func(data string) error { return plan.Fill(s.ctx, data, s.progress("base", func() {})) },
		Replay:       func(e *engine.Engine) error { return plan.Replay(s.ctx, e, s.progress("log", func() {})) },
		At:           plan.At,
		Erasures:     erasures,
		Archive:      plan.Archive(),
		KeepArchived: keep,
		Progress:     s.progress("verify", func() {}),
	})
}
