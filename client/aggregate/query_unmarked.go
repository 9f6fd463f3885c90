package aggregate

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// verdict says whose events those with a command's ids are.
type verdict int

const (
	otherCommand verdict = iota
	assumedRetry
	retry
)

// evaluateUnmarked compares events that do not say which command they are of with what the decision
// returns for the state before them; see docs/internals/decisions/command-ids.md.
func (q Query[S]) evaluateUnmarked(ctx context.Context, store firn.Store, events []firn.Event, decide QueryDecision[S]) (verdict, error) {
	isWholeStream := q.Stream != "" && slices.ContainsFunc(q.Match, func(item firn.MatchItem) bool { return item.All })
	areInTarget := isWholeStream && !slices.ContainsFunc(events, func(e firn.Event) bool { return e.Stream != q.Stream })
	first, last := events[0].Position, events[len(events)-1].Position
	var calls [2][]firn.Write
	for i := range calls {
		f, err := q.fold(ctx, store, firn.ID{}, span{bound: pointBefore(first)}) // a decision may change its state
		if errors.Is(err, firn.ErrProgram) {
			break
		} else if err != nil {
			return otherCommand, err
		}
		if writes, err := decide(f.state); err == nil { // a refusal has written nothing
			calls[i] = writes
		}
	}
	selected, err := q.selectsOneOf(ctx, store, first, last)
	if err != nil {
		return otherCommand, err
	}
	decided := pairUp(calls[0], calls[1])
	same := allAmong(events, decided, decidedTwice.fits)
	mayBeSame := len(decided) == 0 || allAmong(events, decided, decidedTwice.fitsOutline)
	switch {
	case selected && len(decided) == len(events) && allAmong(events, decided, decidedTwice.fitsExactly):
		return retry, nil
	case same, areInTarget, selected && mayBeSame:
		return assumedRetry, nil
	}
	return otherCommand, nil
}

// probablyReused is the error for events without a mark. A new id could carry out a command twice.
func probablyReused(first *firn.Event) error {
	reused := firn.Errorf(firn.ErrIDReused, "the command's id was already used for events that this decision does not return, beginning with %s in stream %q at position %d; they do not say which command stored them, so read them, and use a new id only if they are another command's", first.Type, first.Stream, first.Position)
	reused.Stream, reused.Positions = first.Stream, []firn.Position{first.Position}
	return reused
}

func pointBefore(p firn.Position) firn.Point {
	if p <= 1 {
		return firn.StartPoint()
	}
	return firn.PositionPoint(p - 1)
}

// selectsOneOf reports whether the query selects an event between two positions.
func (q Query[S]) selectsOneOf(ctx context.Context, store firn.Store, first, last firn.Position) (bool, error) {
	read := q.selection()
	read.From, read.Limit = firn.PositionPoint(first), 1
	for e, err := range store.Read(ctx, read) {
		if noStream(err) {
			break
		}
		return err == nil && e.Position <= last, err
	}
	return false, nil
}
