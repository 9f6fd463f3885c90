package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// ErrSuperseded is returned by a runner after a higher version has replaced its
// projection.
var ErrSuperseded = errors.New("the projection was replaced by a higher version")

var errInPlace = firn.Errorf(firn.ErrUnsupported, "its tables are built in place, which only the Python and TypeScript runners do; run it there, or use a new name and new tables")

// Runner runs one projection. Its methods are safe for concurrent use.
type Runner struct {
	db     *sql.DB
	source Source
	p      Projection
	o      Options
	shown  *state // of Run

	kind atomic.Int32 // the [dialect]; not zero once the runner's own tables exist
}

// New returns a runner. It reads and writes nothing before [Runner.Run]. The
// error, an ErrInvalid, names everything that is wrong with the projection and
// the options.
func New(db *sql.DB, source Source, p Projection, o Options) (*Runner, error) {
	p, faults := p.check()
	o, more := o.check()
	if faults = append(faults, more...); len(faults) > 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "projection %s: %v", p.Name, errors.Join(faults...))
	}
	return &Runner{db: db, source: source, p: p, o: o, shown: newState(o.OnProgress)}, nil
}

// Progress returns the progress of [Runner.Run].
func (r *Runner) Progress() Progress {
	p, _ := r.shown.get()
	return p
}

// Run projects until the context ends, and returns its error. If several
// processes run the same projection, one projects and the others stand by.
//
// If tables of a lower version serve, Run first fills a new set, which replaces
// them once it has caught up. A run that was interrupted continues with that
// set. If a higher version serves, or starts to serve during the run, Run
// returns [ErrSuperseded].
//
// Other errors: firn.ErrOtherHistory if the store was restored, recovered or
// rolled back to a point before the checkpoint (call [Runner.Rebuild]);
// firn.ErrMissed if events were truncated or scavenged before the runner read them;
// [ErrUnhandled]; firn.ErrProgram at an event that could not be upcast;
// firn.ErrInvalid if it would create tables, and a type looks misspelt;
// [*HandlerError]; and errors of the source and the database that retries did not cure.
func (r *Runner) Run(ctx context.Context) error {
	for {
		s, err := r.find(ctx, false)
		if err == nil {
			err = r.project(ctx, s, r.shown, false)
		}
		if !errors.Is(err, errMoved) {
			return err
		}
	}
}

// Rebuild fills a new set of tables from the beginning. Meanwhile the old set
// serves, and a runner that projects keeps it up to date. When the new set has
// caught up, it replaces the old one in one transaction, and Rebuild returns.
// If an earlier Rebuild of this version was interrupted, its set is filled
// further.
//
// Errors are those of [Runner.Run].
func (r *Runner) Rebuild(ctx context.Context) error {
	shown := newState(r.o.OnProgress)
	for {
		s, err := r.find(ctx, true)
		if err == nil {
			err = r.project(ctx, s, shown, true)
		}
		if !errors.Is(err, errMoved) {
			return err
		}
	}
}

// project fills a set once it belongs to this runner. It starts again with a
// new set if the set was started in another history and does not serve yet.
func (r *Runner) project(ctx context.Context, s set, shown *state, once bool) error {
	err := r.claim(ctx, &s, shown)
	if err != nil {
		return err
	}
	shown.change(func(p *Progress) {
		*p = Progress{Set: s.number, Building: s.state == building, Position: s.position, Head: p.Head}
	})
	err = r.fill(ctx, &s, shown, once)
	shown.change(func(p *Progress) { p.Standby, p.Rate = true, 0 })
	if !errors.Is(err, firn.ErrOtherHistory) {
		return err
	}
	if s.state == building {
		return errors.Join(errMoved, drop(ctx, r.db, &s))
	}
	if _, failed := update(ctx, r.db, markLost, s.name, s.number, int64(s.position), s.run); failed != nil {
		err = errors.Join(err, failed)
	}
	return firn.Errorf(firn.ErrOtherHistory, "projection %s was built from history %s up to position %d, but the store was restored, recovered or rolled back, and has a different history; rebuild the projection (Runner.Rebuild, or a higher Version): %v",
		r.p.Name, s.history, s.position, err)
}

// find returns the set to fill, and creates it if there is none. That is the
// set that serves, if it has this version and no new one is wanted, else the
// one that is being built.
func (r *Runner) find(ctx context.Context, anew bool) (found set, err error) {
	err = r.patiently(ctx, func() error {
		if err := r.createTables(ctx); err != nil {
			return err
		}
		all, err := sets(ctx, r.db, r.p.Name)
		if err != nil {
			return err
		}
		state, next := building, 1
		for _, s := range all {
			next = s.number + 1
			if s.state == building && s.version == r.p.Version {
				found = s
			}
		}
		switch old := oneServing(all); {
		case old != nil && old.state == inPlace:
			return fmt.Errorf("projection %s: %w", r.p.Name, errInPlace)
		case old != nil && old.version > r.p.Version:
			return fmt.Errorf("projection %s has version %d, but version %d is already live: %w", r.p.Name, r.p.Version, old.version, ErrSuperseded)
		case old != nil && old.version == r.p.Version && !anew:
			found = *old
		case old == nil && !anew && found.number == 0:
			state = serving
		}
		if found.number > 0 {
			return nil
		}
		if err := r.checkTypes(ctx); err != nil {
			return err
		}
		found = set{name: r.p.Name, number: next, version: r.p.Version, state: state, tables: r.p.Tables}
		if err := r.p.create(ctx, r.db, r.database(), next, state); err != nil {
			found = set{}
			return err
		}
		return nil
	})
	return found, err
}

// patiently retries a failed operation, up to Options.Attempts attempts.
func (r *Runner) patiently(ctx context.Context, do func() error) error {
	for failures := 1; ; failures++ {
		err := do()
		switch {
		case err == nil, errors.Is(err, errMoved), errors.Is(err, ErrSuperseded), errors.Is(err, errInPlace), errors.Is(err, errMisspelt):
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case failures >= r.o.Attempts:
			return fmt.Errorf("projection %s: %w", r.p.Name, err)
		}
		r.shown.hinder(err)
		if err := sleep.For(ctx, r.o.backoff(failures)); err != nil {
			return err
		}
	}
}
