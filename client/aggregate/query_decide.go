package aggregate

import (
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
// command is the id of the command. If it is not zero, drafts without an id get one that
// [firn.DeriveID] makes from it. If the command comes again and the query finds one of these
// events, decide gets the state before them, so that a booking is not refused because of
// itself. Decide then returns the first result, with Repeated set, or ErrIDReused if the
// decision is another one. Events that the query does not find are recognised by the store,
// if they go to the same streams again.
//
// Errors: those of decide, unchanged; those of Load and [firn.Store].Append; ErrConflict after
// the last try, or if an expectation or a condition among the writes fails.
func (q Query[S]) Decide(ctx context.Context, store firn.Store, command firn.ID, decide QueryDecision[S]) (firn.Appended, error) {
	if !q.Idempotent {
		return q.decide(ctx, store, command, decide)
	}
	return storedCommand{store, command, ""}.orElse(ctx, func() (firn.Appended, error) { return q.decide(ctx, store, command, decide) })
}

func (q Query[S]) decide(ctx context.Context, store firn.Store, command firn.ID, decide QueryDecision[S]) (firn.Appended, error) {
	f, err := q.loadFor(ctx, store, command)
	for try := 1; err == nil; try++ {
		if f.own > 0 {
			return q.repeat(ctx, store, &f, command, decide)
		}
		var writes []firn.Write
		if writes, err = decide(f.state); err != nil || len(writes) == 0 {
			break
		}
		began, read := time.Now(), f.mark
		done, refusal := store.Append(ctx, append(withIDs(writes, command), q.unchangedSince(read))...)
		if !errors.Is(refusal, firn.ErrConflict) || try >= q.tries() {
			return done, refusal
		}
		// Without a random pause, all who have lost would meet again, and only one would win.
		longest := sleep.Backoff{Min: time.Since(began), Max: racePauseMax}.Pause(min(try, 11)) // at most 1,024 times the append
		if err = sleep.For(ctx, rand.N(longest+1)); err != nil {
			break
		}
		if f, err = q.loadFor(ctx, store, command); err == nil && f.last <= read.At && !failedLast(refusal, writes) {
			err = refusal // the state is the same, so the decision would be too
		}
	}
	return firn.Appended{}, err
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
func (q Query[S]) repeat(ctx context.Context, store firn.Store, f *folded[S], command firn.ID, decide QueryDecision[S]) (firn.Appended, error) {
	if writes, err := decide(f.state); err == nil && len(writes) > 0 {
		// The command's own event fails this condition, so the append succeeds only as a retry.
		onlyRetry := firn.UnlessSince(firn.Match{{All: true}}, firn.Mark{At: f.own - 1})
		if q.unchangedSince(firn.Mark{}).Condition.Narrowed() { // the caller may be unable to read other streams
			onlyRetry = onlyRetry.InStream(f.ownStream)
		}
		done, err := store.Append(ctx, append(withIDs(writes, command), onlyRetry)...)
		if !errors.Is(err, firn.ErrConflict) {
			return done, err
		}
	}
	reused := firn.Errorf(firn.ErrIDReused, "command %s was carried out at position %d, with another decision; give a new command a new id", command, f.own)
	reused.Positions = []firn.Position{f.own}
	return firn.Appended{}, reused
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
