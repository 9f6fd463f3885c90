package aggregate

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// couldHaveWritten judges events that do not say which command they are of; see
// docs/reference/commands.md. It calls the decision with the state before them. Data is not compared,
// because it may depend on the time.
func (q Query[S]) couldHaveWritten(ctx context.Context, store firn.Store, events []firn.Event, decide QueryDecision[S]) (bool, error) {
	isWholeStream := q.Stream != "" && slices.ContainsFunc(q.Match, func(item firn.MatchItem) bool { return item.All })
	if isWholeStream && !slices.ContainsFunc(events, func(e firn.Event) bool { return e.Stream != q.Stream }) {
		return true, nil
	}
	first, last := events[0].Position, events[len(events)-1].Position
	outlines := func() ([]outline, error) {
		f, err := q.fold(ctx, store, firn.ID{}, span{bound: pointBefore(first)})
		if err != nil && !errors.Is(err, firn.ErrProgram) {
			return nil, err
		}
		var writes []firn.Write
		if err == nil {
			writes, _ = decide(f.state) // a refusal has written nothing
		}
		return outlinesOf(writes), nil
	}
	decided, err := outlines()
	if err != nil {
		return false, err
	}
	isDecided := func(e firn.Event) bool {
		return slices.ContainsFunc(decided, func(o outline) bool { return o.fits(&e) })
	}
	if !slices.ContainsFunc(events, func(e firn.Event) bool { return !isDecided(e) }) {
		return true, nil
	}
	if selected, err := q.selectsOneOf(ctx, store, first, last); err != nil || !selected {
		return false, err
	}
	// The events belong to the query. Only a decision that always returns others speaks against them.
	again, err := outlines()
	return len(decided) == 0 || !slices.EqualFunc(decided, again, outline.equal), err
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

// outline is a decided event without its content.
type outline struct {
	stream, typ string
	tags        []string
}

func outlinesOf(writes []firn.Write) (all []outline) {
	for _, w := range writes {
		for _, d := range w.Drafts {
			all = append(all, outline{w.Stream, d.Type, d.Tags})
		}
	}
	return all
}

func (o outline) equal(other outline) bool {
	return o.stream == other.stream && o.typ == other.typ && slices.Equal(o.tags, other.tags)
}

// fits allows fewer tags, because an erasure drops some.
func (o outline) fits(e *firn.Event) bool {
	isOther := func(tag string) bool { return !slices.Contains(o.tags, tag) }
	return o.stream == e.Stream && o.typ == e.Type && !slices.ContainsFunc(e.Tags, isOther)
}
