package main

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
)

// errNotOffered is what a system answers that has no such thing.
var errNotOffered = errors.New("this system does not offer that")

// adapted is a firn.Store made of a system's log, as far as package bench needs
// one: to append to one stream, to read a stream or everything, to follow
// everything.
type adapted struct{ log }

// asStore makes a firn.Store of a log.
func asStore(l log) firn.Store { return adapted{l} }

// Append takes one write, which is all that package bench sends to these systems.
func (a adapted) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if len(writes) != 1 {
		return firn.Appended{}, errNotOffered
	}
	w := &writes[0]
	next := int64(-1)
	if last, exact := w.Expect.Exact(); exact {
		next = int64(last) + 1
	} else if w.Expect == firn.None {
		next = 0
	}
	now := time.Now().UTC()
	events := make([]firn.Event, len(w.Drafts))
	ids := make([]firn.ID, len(w.Drafts))
	for i := range w.Drafts {
		d := &w.Drafts[i]
		id := d.ID
		if id.IsZero() {
			id = firn.NewID()
		}
		ids[i] = id
		events[i] = firn.Event{Stream: w.Stream, Revision: firn.Revision(max(next, 0) + int64(i)), Time: now,
			ID: id, Type: d.Type, Data: d.Data, Occurred: d.Occurred}
	}
	if err := a.append(ctx, w.Stream, next, events); err != nil {
		return firn.Appended{}, err
	}
	written := firn.Written{Stream: w.Stream, FirstRevision: events[0].Revision, LastRevision: events[len(events)-1].Revision, IDs: ids}
	return firn.Appended{Time: now, Writes: []firn.Written{written}}, nil
}

func (a adapted) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		each := func(e firn.Event) bool { return yield(e, nil) }
		var err error
		if q.Stream != "" {
			err = a.load(ctx, q.Stream, each)
		} else {
			err = a.follow(ctx, false, func() bool { return false }, each)
		}
		if err != nil {
			yield(firn.Event{}, err)
		}
	}
}

func (a adapted) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	return func(yield func(firn.Message, error) bool) {
		caughtUp := func() bool { return yield(firn.Message{Mark: &firn.Mark{Kind: firn.CaughtUp}}, nil) }
		if err := a.follow(ctx, q.From.Kind() == firn.PointEnd, caughtUp, func(e firn.Event) bool { return yield(firn.Message{Event: e}, nil) }); err != nil {
			yield(firn.Message{}, err)
		}
	}
}

// Streams yields none: package bench is told which streams there are.
func (a adapted) Streams(context.Context, firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return func(func(firn.StreamInfo, error) bool) {}
}

func (a adapted) Stream(context.Context, string, firn.Point) (firn.StreamInfo, error) {
	return firn.StreamInfo{}, errNotOffered
}

func (a adapted) Change(context.Context, string, firn.Expectation, firn.Life) (firn.Position, error) {
	return 0, errNotOffered
}

func (a adapted) Head(context.Context, firn.Consistency) (firn.Position, time.Time, error) {
	return 0, time.Time{}, errNotOffered
}
