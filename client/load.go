package client

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Snapshots = (*Client)(nil)

// SaveSnapshot stores a snapshot; see [firn.Snapshots]. Retries are safe: the
// same snapshot is stored only once.
func (c *Client) SaveSnapshot(ctx context.Context, s firn.Snapshot) error {
	if err := s.Check(); err != nil {
		return err
	}
	return c.do(ctx, &request{stream: s.Stream}, &wire.SaveSnapshot{Snapshot: s})
}

// Load returns the newest snapshot that fits and the events after it, in one
// round trip; see [firn.Snapshots]. If the connection is lost, the remaining
// events are read again, as of the same position. If some are gone or erased by then, the
// events end with an ErrConflict.
func (c *Client) Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error) {
	if err := firn.CheckStreamName(q.Stream); err != nil {
		return firn.Loaded{}, err
	}
	if err := ctx.Err(); err != nil {
		return firn.Loaded{}, err
	}
	t := c.newTries(local(q.Consistency), "")
	for {
		f, found, err := c.beginLoad(ctx, &t, &q)
		if err == nil {
			return c.loaded(ctx, &q, &t, f, found), nil
		}
		if !t.again(ctx, err) {
			return firn.Loaded{}, t.failure(ctx, err, &request{})
		}
	}
}

func (c *Client) beginLoad(ctx context.Context, t *tries, q *firn.LoadQuery) (*flow, *wire.Loaded, error) {
	m := wire.Load{Query: *q, Credit: c.o.credit(wire.KindLoad)}
	f, err := t.begin(ctx, wire.KindLoad, wire.AppendBody(nil, &m))
	if err != nil {
		return nil, nil, err
	}
	got, err := f.next(ctx, t.deadline)
	if err == nil && got.kind != wire.KindLoaded {
		err = firn.Errorf(firn.ErrInternal, "the node responded to a load with %v", got.kind)
	}
	found := new(wire.Loaded)
	if err == nil {
		err = wire.ParseInto(found, got.body)
	}
	if err != nil {
		f.end()
		return nil, nil, err
	}
	return f, found, nil
}

// loaded returns the result of a load. Its events arrive later.
func (c *Client) loaded(ctx context.Context, q *firn.LoadQuery, t *tries, f *flow, found *wire.Loaded) firn.Loaded {
	stop := context.AfterFunc(ctx, f.end) // in case nobody iterates over the events
	if s := found.Snapshot; s != nil {
		s.Stream, s.Version = q.Stream, found.Version
	}
	return firn.Loaded{
		Snapshot: found.Snapshot, Version: found.Version, Revision: found.Revision, Position: found.Position, Open: found.Open, Partial: found.Partial,
		Events: func(yield func(firn.Event, error) bool) {
			defer f.end()
			defer stop()
			c.tail(ctx, q, t, f, found)(yield)
		},
	}
}

// tail yields the events of a load.
func (c *Client) tail(ctx context.Context, q *firn.LoadQuery, t *tries, f *flow, found *wire.Loaded) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		r := reading{yield: yield, query: firn.Query{
			Stream: q.Stream, Bound: firn.PositionPoint(found.Position), Raw: q.Raw,
			Consistency: firn.Consistency{AtLeast: found.Position}, // from any node that has applied this position
		}}
		r.load = &loadRange{stream: q.Stream, last: found.Revision, mayBeEmpty: found.Partial}
		if found.Snapshot != nil {
			r.load.next = found.Snapshot.Revision + 1
			r.query.From = firn.RevisionPoint(r.load.next)
		}
		over, err := r.frames(ctx, t, f)
		if over {
			return
		}
		if !t.again(ctx, err) {
			yield(firn.Event{}, t.failure(ctx, err, &request{}))
			return
		}
		if err := c.checkResumable(ctx, *q, found, r.load.next > 0); err != nil {
			yield(firn.Event{}, err)
			return
		}
		if r.count > 0 {
			r.query.From = firn.RevisionPoint(r.revision)
		}
		r.count, r.load.resumed = 0, true
		r.run(ctx, c.newTries(true, ""))
	}
}

// checkResumable returns an error if what a load has announced no longer describes the events
// that a read would yield. begun says that the caller has a snapshot or an event.
func (c *Client) checkResumable(ctx context.Context, q firn.LoadQuery, found *wire.Loaded, begun bool) error {
	ctx, cancel := context.WithCancel(ctx) // the events are not needed
	defer cancel()
	q.Bound, q.Consistency = firn.PositionPoint(found.Position), firn.Consistency{AtLeast: found.Position}
	again, err := c.Load(ctx, q)
	if err != nil {
		return err
	}
	lostBeginning := !begun && again.Partial && !found.Partial
	if lostBeginning || again.Version != found.Version {
		return firn.Errorf(firn.ErrConflict, "the load of stream %q was interrupted, and its first events or its upcasters changed before it could continue; load again", q.Stream)
	}
	return nil
}

// loadRange is the revisions that a load has yet to yield. A resumed load leaves out events that
// are removed meanwhile.
type loadRange struct {
	stream     string
	next, last firn.Revision // next is 0 until a snapshot or an event says where the load begins
	mayBeEmpty bool
	resumed    bool
}

func (l *loadRange) take(e *firn.Event) error {
	if l.next > 0 && e.Revision != l.next {
		return l.lost()
	}
	if l.resumed && e.Erased { // an event does not say when it was erased
		return firn.Errorf(firn.ErrConflict, "the load of stream %q was interrupted, and its events may have been erased before it could continue; load again", l.stream)
	}
	l.next = e.Revision + 1
	return nil
}

func (l *loadRange) checkEnd() error {
	allHidden := l.next == 0 && l.mayBeEmpty
	if l.next <= l.last && !allHidden {
		return l.lost()
	}
	return nil
}

func (l *loadRange) lost() error {
	e := firn.Errorf(firn.ErrConflict, "events of stream %q from revision %d on were removed during this load; load again", l.stream, l.next)
	e.Stream = l.stream
	return e
}
