package projection

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// saveMarks is the pause between two writes of the checkpoint while only marks
// arrive.
const saveMarks = 100 * time.Millisecond

// switchWait is how long the switch to a new set may wait for readers of the
// old one. Meanwhile all new readers wait as well, so after a failed attempt
// they are left alone for as long.
const switchWait = 2 * time.Second

// feed fills one table set while it belongs to this run. The goroutine that
// runs fill applies items; a second one reads the subscription, a third one
// shows that the run is alive.
type feed struct {
	*Runner // its fields are read-only
	shown   *state
	inbox   *inbox
	run     firn.ID
	once    bool  // return when the set serves
	start   stamp // see startRow

	// Owned by the goroutine of fill.
	set      *set          // as this run left it
	head     firn.Position // of the store, when the run started
	ahead    firn.Position // the position that marks have reached, after the set's checkpoint
	stamp    stamp         // of ahead
	saved    time.Time     // when the checkpoint was last written
	caughtUp bool
	peace    time.Time               // do not try the switch again before this time
	failures map[firn.Position]int   // failures of handlers, for items that are not applied yet
	givenUp  map[firn.Position]error // items to set aside, and why
	guarded  bool                    // a handler ignored the failure of a statement: give each statement a savepoint
}

// fill applies what the subscription sends until an error ends it. The error is
// errMoved if the set no longer belongs to this run.
func (r *Runner) fill(ctx context.Context, s *set, shown *state, once bool) error {
	f := &feed{
		Runner: r, shown: shown, set: s, once: once,
		failures: map[firn.Position]int{}, givenUp: map[firn.Position]error{},
	}
	if err := f.run.UnmarshalText([]byte(s.run)); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	var others sync.WaitGroup
	defer func() {
		stop(nil)
		others.Wait()
		f.release(ctx)
	}()
	others.Go(func() { stop(f.pulse(ctx)) })

	if err := r.patiently(ctx, func() (err error) {
		if f.stamp, err = loadStamp(ctx, r.db, s); err == nil {
			f.start, err = loadStamp(ctx, r.db, s.startRow())
		}
		return err
	}); err != nil {
		return err
	}
	f.inbox = newInbox(s.position, f.stamp, r.o.BatchEvents, r.o.BatchBytes)
	end, err := f.firstMark(ctx, firn.EndPoint())
	if err != nil {
		return err
	}
	if s.position == 0 && s.history != end.History {
		first, err := f.firstMark(ctx, firn.StartPoint())
		if err != nil {
			return err
		}
		s.history, f.start = end.History, stamp{end.At, time.UnixMicro(0)}
		if !first.Began.IsZero() {
			f.start = stamp{first.Began.Position, first.Began.Time}
		}
		if end.At == 0 { // the checkpoint stays at 0, so only the history makes the next run resume
			if err := f.commit(ctx, nil); err != nil {
				return err
			}
		}
	}
	from, head := s.history, end.At
	f.head = head
	shown.lead(head)
	others.Go(func() { f.read(ctx, from, head) })
	err = f.loop(ctx)
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	if errors.Is(err, firn.ErrMissed) {
		err = fmt.Errorf("projection %s has missed events; rebuild it, or set its Query.AcceptMissed: %w", s.name, err)
	}
	if s.state == building && (errors.Is(err, firn.ErrMissed) || errors.Is(err, ErrUnhandled)) {
		if f.start.time.IsZero() { // a set without its start also stops for what was removed before
			err = errMoved
		}
		return errors.Join(err, drop(ctx, r.db, s)) // or the next rebuild would continue it, and stop here again
	}
	return err
}

// loop applies batches, one after the other.
func (f *feed) loop(ctx context.Context) error {
	for {
		items, err := f.inbox.next(ctx, f.patience())
		if err != nil {
			return err
		}
		if err := f.batch(ctx, items); err != nil {
			return err
		}
		if last, torn := f.inbox.torn(); torn && items == nil {
			if err := f.mend(ctx, last); err != nil {
				f.shown.hinder(err)
			}
		}
		if f.set.state == building && f.caughtUp && time.Now().After(f.peace) {
			if done, err := f.serve(ctx); err != nil || done && f.once {
				return err
			}
		}
	}
}

// patience returns how long to wait for the next item before something else is
// due.
func (f *feed) patience() time.Duration {
	switch {
	case f.ahead > f.set.position:
		return max(0, saveMarks-time.Since(f.saved))
	case f.set.state == building && f.caughtUp:
		return saveMarks
	}
	return time.Minute
}

// batch applies items. If there are only marks, it notes their position until
// it is time to write the checkpoint.
func (f *feed) batch(ctx context.Context, items []item) error {
	events := uint64(0)
	for i := range items {
		if items[i].forHandler() {
			events++
		} else if items[i].mark.Kind == firn.CaughtUp {
			f.caughtUp = true
		}
	}
	if n := len(items); n > 0 {
		f.ahead, f.stamp = items[n-1].upTo(), items[n-1].stamp()
	}
	if events == 0 && (f.ahead <= f.set.position || time.Since(f.saved) < saveMarks) {
		f.note(items)
		f.shown.move(f.ahead, 0, f.caughtUp)
		return nil
	}
	if err := f.commit(ctx, items); err != nil {
		return err
	}
	f.shown.move(f.ahead, events, f.caughtUp)
	return nil
}

// note remembers the history that marks name.
func (f *feed) note(items []item) {
	for i := range items {
		if m := items[i].mark; m != nil && !m.History.IsZero() {
			f.set.history = m.History
		}
	}
}

// serve switches the views to this set, unless the set that serves is ahead of
// it.
func (f *feed) serve(ctx context.Context) (bool, error) {
	bounded, cancel := context.WithTimeout(ctx, switchWait)
	defer cancel()
	done, err := replace(bounded, f.db, f.database(), f.set, f.set.position)
	if !done && err == nil {
		done, err = f.replaceLost(bounded)
	}
	switch {
	case errors.Is(err, errMoved), ctx.Err() != nil:
		return false, err
	case sqlState(err) == refused:
		return false, fmt.Errorf("projection %s cannot switch its views to version %d: %w", f.p.Name, f.p.Version, err)
	case err != nil:
		f.shown.hinder(err)
		f.peace = time.Now().Add(switchWait)
	case done:
		f.set.state = serving
		f.shown.hinder(nil)
		f.shown.change(func(p *Progress) { p.Building = false })
	}
	return done, nil
}

// replaceLost replaces a set that is ahead of the store itself, as after a rollback of all disks.
// This set could not reach it before the store has grown as far again.
func (f *feed) replaceLost(ctx context.Context) (done bool, _ error) {
	all, err := sets(ctx, f.db, f.p.Name)
	old := oneServing(all)
	if err != nil || old == nil {
		return false, err
	}
	head, _, err := f.source.Head(ctx, firn.Consistency{}) // after the sets, so it covers a valid checkpoint
	if err != nil || old.position <= head {
		return false, err
	}
	return replace(ctx, f.db, f.database(), f.set, old.position)
}

// pulse shows others that the run is alive, and reports progress, until the
// context ends or the set belongs to another run.
func (f *feed) pulse(ctx context.Context) error {
	replaced := map[int]time.Time{} // when a set was first seen to be obsolete
	unprotected := false
	for sleep.For(ctx, f.o.beat()) == nil {
		if mine, err := update(ctx, f.db, beatSet, f.p.Name, f.set.number, f.run.String()); err == nil && !mine {
			return errMoved
		}
		if head, _, err := f.source.Head(ctx, firn.Consistency{Local: true}); err == nil {
			f.shown.lead(head)
		}
		err := f.protect(ctx)
		if sqlState(err) == refused {
			return fmt.Errorf("projection %s: %w", f.p.Name, err)
		}
		if ctx.Err() == nil && (err != nil || unprotected) {
			f.shown.hinder(err)
		}
		unprotected = err != nil
		f.shown.tick()
		f.tidy(ctx, replaced)
	}
	return nil
}

// protect makes the views obey row-level security that was enabled after they were created.
func (f *feed) protect(ctx context.Context) error {
	if shown, _ := f.shown.get(); shown.Building || f.database() != postgres {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, switchWait) // the pulse must not stop
	defer cancel()
	_, err := f.db.ExecContext(ctx, block(obeyPolicies, f.set.tables, f.set.number, "{switches}", "false"))
	return err
}
