package main

import (
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server"
)

// planRestore chooses a base and the log after it, and says so.
func (b *backupBucket) planRestore(s *session, o *restoreOptions, at firn.Point, given knownErasures) (*restorePlan, error) {
	restore, plan, err := b.plan(s, at, o.name, given)
	if err != nil {
		return nil, err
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
	restore.fields = []output.Field{
		output.Number("log_objects", plan.LogObjects), output.Number("log_bytes", uint64(plan.LogBytes)),
		output.Number("log_position", plan.To.Position), output.Time("log_time", plan.To.Time),
	}
	restore.source.BucketURL = b.bucket.String()
	if !o.copy && !o.unarchive && !plan.IsSingle() {
		restore.serveFlags = " --bucket " + o.from.arguments(b.url)
	}
	if o.unarchive || o.copy || plan.MustUnarchive() {
		return restore, nil
	}
	restore.source.KeepArchived = func(history firn.ID, objects []server.ArchivedObject) error {
		err := plan.CheckArchive(s.ctx, objects)
		if err != nil && !errors.Is(err, firn.ErrDamaged) {
			return err
		}
		restore.lostLayers = err
		return plan.Hold(s.ctx, history, objects)
	}
	return restore, nil
}

// plan finds the base and the log that lead to a point, and the erasures to make again. The restore
// that it returns brings all archived layers back.
func (b *backupBucket) plan(s *session, at firn.Point, base string, known knownErasures) (*restorePlan, *continuous.Plan, error) {
	store, err := b.openHistory(s)
	if err != nil {
		return nil, nil, err
	}
	plan, err := store.Plan(s.ctx, at, base)
	if err != nil {
		return nil, nil, err
	}
	if err := s.warnOfDispute(store); err != nil {
		return nil, nil, err
	}
	kept, until, err := store.KeptErasures(s.ctx, known.given)
	if err != nil {
		return nil, nil, err
	}
	if err := known.choose(s, store.ID, kept, until); err != nil {
		return nil, nil, err
	}
	source := server.RestoreOptions{
		Fill:    func(dir string) error { return plan.Fill(s.ctx, dir, s.progress("base", func() {})) },
		Replay:  func(e *engine.Engine) error { return plan.Replay(s.ctx, e, s.progress("log", func() {})) },
		At:      plan.At,
		Archive: plan.Archive(),
	}
	return &restorePlan{base: plan.Base, logObjects: plan.LogObjects, erasures: known, source: source}, plan, nil
}
