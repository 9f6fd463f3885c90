package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/firndb/firn"
)

// Runner is what every benchmark runs in. It starts servers, lets contenders take turns, and
// prints the results.
type Runner struct {
	Plan
	Dir   string // for the servers' data
	Firn  string // the executable that runs the nodes; "": this one
	Table *Table

	// Of the current scope.
	cleanUps []func() error
	fail     context.CancelCauseFunc
}

// Scope calls do with a runner that has an empty directory. Afterwards it stops whatever that
// runner has started, and removes the directory. If one of its processes exits too early, the
// context ends, so that no call waits for a dead server.
func (r *Runner) Scope(ctx context.Context, name string, do func(context.Context, *Runner) error) error {
	dir, err := os.MkdirTemp(r.Dir, "firn-bench-*")
	if err != nil {
		return firn.Errorf(firn.ErrInvalid, "cannot create a store in %s: %v", r.Dir, err)
	}
	inner := &Runner{Plan: r.Plan, Dir: dir, Firn: r.Firn, Table: r.Table}
	inner.Defer(func() error { return os.RemoveAll(dir) })
	ctx, inner.fail = context.WithCancelCause(ctx)
	defer inner.fail(nil)
	if err = os.Chmod(dir, 0o711); err == nil { // PostgreSQL may run as another user
		err = do(ctx, inner)
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	for _, cleanUp := range slices.Backward(inner.cleanUps) {
		err = errors.Join(err, cleanUp())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// Defer calls cleanUp at the end of the scope, before the ones that were deferred earlier.
func (r *Runner) Defer(cleanUp func() error) { r.cleanUps = append(r.cleanUps, cleanUp) }

// Race lets the contenders take turns, and prints a [Score] for each.
func (r *Runner) Race(ctx context.Context, workload string, contenders ...Contender) error {
	all, err := r.Compare(ctx, contenders...)
	if err != nil {
		return err
	}
	for i, runs := range all {
		if err := r.Table.Add(newScore(workload, contenders[i].Name, runs, all[0])); err != nil {
			return err
		}
	}
	return nil
}
