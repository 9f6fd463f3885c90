package aggregate

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// QueryDecision decides on a command by the state of a [Query]. It returns the writes of one
// atomic append, none if nothing is to be appended, or an error. It may be called several
// times for one command.
type QueryDecision[S any] func(state S) ([]firn.Write, error)

const racePauseMax = time.Second

// Decide loads the state, calls decide, and appends the writes that it returns, on the
// condition that no event that matches has come in between. If one has, and only then, it
// loads and decides again, up to Tries times.
//
// id is the id of the command. If it is not zero, drafts without an id get one that
// [firn.DeriveID] makes from it. If the command comes again, decide gets the state before its
// events, so that a booking is not refused because of itself. Decide then returns the first
// result, with Repeated set, or ErrIDReused if the decision is another one. An id that was used
// for another query or stream, or with another Input, is an ErrIDReused too.
//
// Errors: those of decide, unchanged; those of Load and [firn.Store].Append; ErrConflict after
// the last try, or if an expectation or a condition among the writes fails.
func (q Query[S]) Decide(ctx context.Context, store firn.Store, id firn.ID, decide QueryDecision[S]) (firn.Appended, error) {
	c, err := newCommand(id, targetFingerprint(id, q.Match, q.Stream, q.Category, q.Prefix), inputOf(q.Input))
	if err != nil {
		return firn.Appended{}, err
	}
	decideAt := func(at firn.Point) []firn.Write {
		if f, err := q.fold(ctx, store, firn.ID{}, span{bound: at}); err == nil {
			if writes, err := decide(f.state); err == nil {
				return writes
			}
		}
		return nil
	}
	done, err := unnamedRetry{c, store, decideAt}.around(ctx, func(c command) (firn.Appended, error) {
		return q.carryOut(ctx, store, c, decide)
	})
	if done.Hidden && !id.IsZero() {
		done.RetryAssumed = !refuses(ctx, store, firn.Command{ID: c.mark.ID, Target: firn.NewID()})
	}
	return done, err
}

func (q Query[S]) carryOut(ctx context.Context, store firn.Store, c command, decide QueryDecision[S]) (firn.Appended, error) {
	if !q.Idempotent && q.Input == nil {
		return q.decideOrRepeat(ctx, store, c, decide)
	}
	evaluate := func(ctx context.Context, events []firn.Event) (verdict, error) {
		return q.evaluateUnmarked(ctx, store, events, decide)
	}
	return storedCommand{c, store, evaluate}.orElse(ctx, func() (firn.Appended, error) {
		done, _, err := q.decide(ctx, store, c, decide)
		return done, err
	})
}

// decideOrRepeat looks for events of the command that the query does not find, if it has appended nothing.
func (q Query[S]) decideOrRepeat(ctx context.Context, store firn.Store, c command, decide QueryDecision[S]) (firn.Appended, error) {
	done, foundOwn, refusal := q.decide(ctx, store, c, decide)
	if done.Position > 0 || foundOwn || c.id.IsZero() {
		return done, refusal
	}
	firsts, err := storedCommand{command: c, store: store}.firstEvents(ctx)
	if len(firsts) == 0 {
		return done, cmp.Or(refusal, err)
	}
	f, err := q.fold(ctx, store, c.id, span{bound: pointBefore(firsts[0].Position)})
	if err != nil {
		return done, cmp.Or(refusal, err)
	}
	f.own, f.ownStream = firsts[0].Position, firsts[0].Stream
	return q.repeat(ctx, store, &f, c, decide)
}

// decide also reports whether the load has found an event of the command.
func (q Query[S]) decide(ctx context.Context, store firn.Store, c command, decide QueryDecision[S]) (_ firn.Appended, foundOwn bool, _ error) {
	f, err := q.loadFor(ctx, store, c.id)
	for try := 1; err == nil; try++ {
		if f.own > 0 {
			done, err := q.repeat(ctx, store, &f, c, decide)
			return done, true, err
		}
		var writes []firn.Write
		if writes, err = decide(f.state); err != nil || len(writes) == 0 {
			break
		}
		began, read, seen := time.Now(), f.mark, f.last
		identified, unchanged := withIDs(writes, c.id), q.unchangedSince(read)
		var last *firn.Condition
		if q.Last {
			last = new(*unchanged.Condition)
			last.After = seen
		}
		unchanged.Command = c.markFor(identified, last)
		done, refusal := store.Append(ctx, append(identified, unchanged)...)
		if !errors.Is(refusal, firn.ErrConflict) || try >= q.tries() {
			return done, false, refusal
		}
		// Without a random pause, all who have lost would meet again, and only one would win.
		longest := sleep.Backoff{Min: time.Since(began), Max: racePauseMax}.Pause(min(try, 11)) // at most 1,024 times the append
		if err = sleep.For(ctx, rand.N(longest+1)); err != nil {
			break
		}
		f, err = q.loadFor(ctx, store, c.id)
		if err == nil && f.last <= seen && !failedLast(refusal, writes) {
			err = refusal // the state is the same, so the decision would be too
		}
	}
	return firn.Appended{}, false, err
}

// failedLast reports whether the condition failed that Decide has added after the writes.
func failedLast(refusal error, writes []firn.Write) bool {
	others := 0
	for _, w := range writes {
		if w.Condition != nil {
			others++
		}
	}
	failed, ok := errors.AsType[*firn.ConditionError](refusal)
	return ok && failed.Index == others
}

// repeat returns the result of a command that was carried out earlier. It appends nothing.
func (q Query[S]) repeat(ctx context.Context, store firn.Store, f *folded[S], c command, decide QueryDecision[S]) (firn.Appended, error) {
	if writes, err := decide(f.state); err == nil && len(writes) > 0 {
		// The command's own event fails this condition, so the append succeeds only as a retry.
		onlyRetry := firn.UnlessSince(firn.Match{{All: true}}, firn.Mark{At: f.own - 1})
		if q.unchangedSince(firn.Mark{}).Condition.Narrowed() { // the caller may be unable to read other streams
			onlyRetry = onlyRetry.InStream(f.ownStream)
		}
		writes = withIDs(writes, c.id)
		onlyRetry.Command = c.markFor(writes, nil)
		done, err := store.Append(ctx, append(writes, onlyRetry)...)
		if !errors.Is(err, firn.ErrConflict) {
			return done, err
		}
	}
	return firn.Appended{}, c.reusedAt(f.own)
}

// withIDs returns a copy of the writes in which all drafts have ids. Drafts are numbered over
// all writes, as Event.Index is.
func withIDs(writes []firn.Write, command firn.ID) []firn.Write {
	writes = withScheduleIDs(writes, command)
	var drafts []firn.Draft
	for _, w := range writes {
		drafts = append(drafts, w.Drafts...)
	}
	derive(drafts, command)
	copies := make([]firn.Write, len(writes), len(writes)+1)
	for i, w := range writes {
		if n := len(w.Drafts); n > 0 {
			w.Drafts, drafts = drafts[:n], drafts[n:]
		}
		copies[i] = w
	}
	return copies
}
