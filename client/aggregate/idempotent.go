package aggregate

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// command is a command id, with what the store compares to tell a retry from another command.
type command struct {
	id   firn.ID // zero: there is none
	mark firn.Command

	input inputForms
}

func newCommand(id, target firn.ID, in input) (command, error) {
	forms, err := in.forms(id)
	if err != nil || id.IsZero() {
		return command{}, err
	}
	return command{id, firn.Command{ID: firn.DeriveID(id, 0), Target: target, Input: forms.fingerprint()}, forms}, nil
}

// unmarked returns a command that is recognised only by the content of its events.
func unmarked(id firn.ID) command { return command{id: id} }

// markFor returns what an append of the writes tells the store, or nil.
func (c command) markFor(writes []firn.Write, last *firn.Condition) *firn.Command {
	mark := c.mark
	for _, w := range writes {
		if len(w.Drafts) == 0 {
			continue
		}
		if w.Drafts[0].ID != mark.ID && mark.Input.IsZero() { // ids of their own stand for the events
			mark = firn.Command{}
		}
		break
	}
	if mark.Last = last; mark.ID.IsZero() && last == nil {
		return nil
	}
	return &mark
}

// storedCommand finds the result of a command by the ids that derive from it.
type storedCommand struct {
	command
	store firn.Store

	// evaluate is for events that have the command's ids, but do not say which command they are of.
	// nil: they are of this one.
	evaluate func(ctx context.Context, events []firn.Event) (verdict, error)
}

// orElse returns the command's first result. If there is none, it calls decide.
func (c storedCommand) orElse(ctx context.Context, decide func() (firn.Appended, error)) (firn.Appended, error) {
	done, err := c.findOrDecide(ctx, decide)
	if err != nil || !done.Repeated || c.mark.Input.IsZero() {
		return done, err
	}
	other := c.mark
	other.Input = firn.NewID()
	done.InputUnchecked = !refuses(ctx, c.store, other)
	return done, nil
}

// refuses looks a command up. A store refuses a made-up target or input only if it knows the first attempt's.
func refuses(ctx context.Context, store firn.Store, madeUp firn.Command) bool {
	_, err := store.Append(ctx, firn.Write{Command: &madeUp})
	return errors.Is(err, firn.ErrIDReused)
}

func (c storedCommand) findOrDecide(ctx context.Context, decide func() (firn.Appended, error)) (firn.Appended, error) {
	if c.id.IsZero() {
		return decide()
	}
	firsts, err := c.firstEvents(ctx)
	if err != nil {
		return firn.Appended{}, err
	}
	if len(firsts) > 0 {
		if first, err := c.result(ctx, firsts); err != nil || first.Repeated {
			return first, err
		}
	}
	done, refusal := decide()
	if done.Position > 0 {
		return done, refusal
	}
	// A copy of the command may have been faster, or the first attempt had no events.
	var first firn.Appended
	if firsts, err = c.firstEvents(ctx); err == nil {
		first, err = c.result(ctx, firsts)
	}
	if first.Repeated || refusal == nil || errors.Is(err, firn.ErrIDReused) {
		return first, err
	}
	return done, refusal
}

// firstEvents returns the visible events with the id of the command's first one.
func (c storedCommand) firstEvents(ctx context.Context) (firsts []firn.Event, _ error) {
	for e, err := range c.store.Read(ctx, firn.Query{ID: c.mark.ID, Raw: true}) {
		if err != nil {
			return nil, err
		}
		if c.mark.Stream == "" || e.Stream == c.mark.Stream {
			firsts = append(firsts, e)
		}
	}
	return firsts, nil
}

// result returns what the command has appended. Repeated is false if that is nothing, or is hidden.
func (c storedCommand) result(ctx context.Context, firsts []firn.Event) (firn.Appended, error) {
	found, err := c.store.Append(ctx, firn.Write{Command: &c.mark})
	if err != nil {
		return firn.Appended{}, err
	}
	if found.Repeated {
		events, err := c.events(ctx, found.Position)
		if len(events) == 0 && err == nil {
			return found, nil
		}
		done := resultOf(events)
		done.LastUnchecked = found.LastUnchecked
		return done, err
	}
	for _, first := range firsts {
		events, err := c.events(ctx, first.Position)
		if err != nil || len(events) == 0 || c.evaluate == nil {
			return resultOf(events), err
		}
		if v, err := c.evaluate(ctx, events); err != nil {
			return firn.Appended{}, err
		} else if v != otherCommand {
			done := resultOf(events)
			done.RetryAssumed = v == assumedRetry
			return done, nil
		}
	}
	if len(firsts) == 0 {
		return firn.Appended{}, nil
	}
	return firn.Appended{}, probablyReused(&firsts[0])
}

func (c command) reusedAt(p firn.Position) error {
	reused := firn.Errorf(firn.ErrIDReused, "command %s was already applied at position %d, with a different decision; use a new id for a new command", c.id, p)
	reused.Positions = []firn.Position{p}
	return reused
}

// events returns the events of the command's append, as far as they are visible. Other appends may have
// their ids too. The TypeScript client derives ids stream by stream, and not in order of position.
func (c storedCommand) events(ctx context.Context, first firn.Position) (events []firn.Event, _ error) {
	for i := 0; len(events) == i; i++ {
		for e, err := range c.store.Read(ctx, firn.Query{ID: firn.DeriveID(c.id, i), From: firn.PositionPoint(first), Limit: 1, Raw: true}) {
			if err != nil {
				return nil, err
			}
			if e.Position == first+firn.Position(e.Index) {
				events = append(events, e)
			}
		}
	}
	slices.SortFunc(events, func(a, b firn.Event) int { return cmp.Compare(a.Position, b.Position) })
	return events, nil
}

func resultOf(events []firn.Event) (done firn.Appended) {
	for _, e := range events {
		if n := len(done.Writes); n == 0 || done.Writes[n-1].Stream != e.Stream {
			done.Writes = append(done.Writes, firn.Written{Stream: e.Stream, FirstRevision: e.Revision, FirstPosition: e.Position})
		}
		w := &done.Writes[len(done.Writes)-1]
		w.LastRevision, w.LastPosition, w.IDs = e.Revision, e.Position, append(w.IDs, e.ID)
		done.Position, done.Time, done.Repeated = e.Position, e.Time, true
	}
	return done
}
