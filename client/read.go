package client

import (
	"context"
	"iter"
	"runtime"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// Read yields the events that the query selects; see [firn.Store]. The events
// of one frame (about 256 KiB) share its memory. If you keep one event for
// long, copy its byte slices.
func (c *Client) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	q = q.Clone()
	return func(yield func(firn.Event, error) bool) {
		err := q.Check()
		if err == nil {
			err = wire.CheckSelection(q.Types, q.TypePrefixes, q.StreamPrefixes)
		}
		if err != nil {
			yield(firn.Event{}, err)
			return
		}
		if err := ctx.Err(); err != nil {
			yield(firn.Event{}, err)
			return
		}
		r := reading{query: q, yield: yield}
		r.run(ctx, c.newTries(local(q.Consistency), ""))
	}
}

// run makes attempts until the read ends.
func (r *reading) run(ctx context.Context, t tries) {
	for {
		over, err := r.attempt(ctx, &t)
		if over {
			return
		}
		if err == nil {
			err = errOverdue
		}
		if !t.again(ctx, err) {
			r.yield(firn.Event{}, t.failure(ctx, err, &request{}))
			return
		}
		if r.count > 0 {
			r.resume(&t)
		}
		if r.complete {
			return
		}
	}
}

func local(c firn.Consistency) bool { return c.Local || c.AtLeast > 0 }

// reading is a running read. It may use several connections, one after the
// other.
type reading struct {
	query firn.Query // what the next attempt must read
	yield func(firn.Event, error) bool

	count    uint64        // events yielded since query was last changed
	position firn.Position // of the last event yielded
	revision firn.Revision
	time     time.Time
	seen     firn.Position // events up to this one were already yielded; 0: none
	complete bool          // nothing is left to read

	overlap overlap
	load    *loadRange // nil: it is no load
}

// decoders are reused, because they keep strings that occur often.
var decoders = sync.Pool{New: func() any { return new(decoder) }}

type decoder struct {
	frame  wire.EventsReader
	event  record.Decoder
	faults map[firn.Position]*firn.Error  // of events that will follow; nil: none
	names  map[firn.Position]wire.Renamed // their former names, where they were renamed; nil: none
	events int                            // decoded so far
}

// eventsAtOnce is after how many events a reader yields the processor. A large
// read would otherwise keep it for 10 ms at a time, while other callers wait
// for answers that have already arrived. A yield wakes a thread, so there is none
// among the first shortEvents.
const (
	eventsAtOnce = 64
	shortEvents  = 128
)

// release returns a decoder to the pool.
func (d *decoder) release() {
	d.frame, d.faults, d.names = wire.EventsReader{}, nil, nil // releases the memory of the last frame
	d.events = 0
	decoders.Put(d)
}

// fault decodes a Faults frame.
func (d *decoder) fault(body []byte) error {
	var m wire.Faults
	if err := wire.ParseInto(&m, body); err != nil {
		return err
	}
	d.faults = make(map[firn.Position]*firn.Error, len(m.Faults))
	for _, f := range m.Faults {
		d.faults[f.Position] = &firn.Error{Kind: f.Kind, Message: f.Message, Positions: []firn.Position{f.Position}}
	}
	d.names = make(map[firn.Position]wire.Renamed, len(m.Renamed))
	for _, e := range m.Renamed {
		d.names[e.Position] = e
	}
	return nil
}

// decode decodes an event from a record.
func (d *decoder) decode(stream string, record []byte) (firn.Event, error) {
	if d.events++; d.events%eventsAtOnce == 0 && d.events > shortEvents {
		runtime.Gosched()
	}
	e, err := d.event.Event(stream, record)
	if d.faults != nil {
		names := d.names[e.Position]
		e.StoredType, e.TypesBetween = names.StoredType, names.TypesBetween
		if e.Fault = d.faults[e.Position]; e.Fault != nil {
			e.Fault.Stream = stream
		}
	}
	return e, err
}

// attempt reads until the end or until the connection fails. over says that the
// read is finished.
func (r *reading) attempt(ctx context.Context, t *tries) (over bool, err error) {
	m := wire.Read{Query: r.query, Credit: t.client.o.credit(wire.KindRead)}
	r.overlap.rewind(&m.Query)
	f, err := t.begin(ctx, wire.KindRead, wire.AppendBody(nil, &m))
	if err != nil {
		return false, err
	}
	defer f.end()
	return r.frames(ctx, t, f)
}

// frames yields the events of a call until its end.
func (r *reading) frames(ctx context.Context, t *tries, f *flow) (over bool, err error) {
	d := decoders.Get().(*decoder)
	defer d.release()
	for {
		got, err := f.next(ctx, t.deadline)
		if err != nil {
			return false, err
		}
		switch got.kind {
		case wire.KindEnd:
			err := r.checkEnd()
			return err == nil, err
		case wire.KindEvents:
			if over, err := r.events(ctx, d, got.body); over || err != nil {
				return over, err
			}
			if r.overlap.advances() {
				t.progress()
			}
		case wire.KindMarks:
			if err := r.mark(got.body); err != nil {
				return false, err
			}
		case wire.KindFaults:
			if err := d.fault(got.body); err != nil {
				return false, err
			}
		default:
			return false, firn.Errorf(firn.ErrInternal, "unexpected %v frame while reading events", got.kind)
		}
	}
}

// checkEnd returns an error if the node has ended the read too early.
func (r *reading) checkEnd() error {
	if r.overlap.pending() {
		return errChangedBetweenAttempts()
	}
	if r.load != nil {
		return r.load.checkEnd()
	}
	return nil
}

// mark stores the mark that an attempt begins with.
func (r *reading) mark(body []byte) error {
	var m wire.Marks
	if err := wire.ParseInto(&m, body); err != nil {
		return err
	}
	if len(m.Marks) != 1 || r.query.Mark == nil {
		return unexpected(wire.KindRead, &m)
	}
	// A backward read that continues does not see what was appended since its first attempt.
	if !r.query.Backwards || r.position == 0 {
		*r.query.Mark = m.Marks[0]
	}
	return nil
}

// events yields the events of one frame.
func (r *reading) events(ctx context.Context, d *decoder, body []byte) (over bool, err error) {
	d.frame.Reset(body)
	ended := ctx.Done()
	for {
		select {
		case <-ended:
			return false, ctx.Err()
		default:
		}
		stream, bytes, ok := d.frame.Next()
		if !ok {
			return false, d.frame.Err()
		}
		e, err := d.decode(stream, bytes)
		if err != nil {
			return false, err
		}
		if r.overlap.pending() {
			if err := r.overlap.compare(&r.query, &e); err != nil {
				return false, err
			}
			continue
		}
		if r.seen != 0 && (e.Position == r.seen || e.Position < r.seen != r.query.Backwards) {
			continue
		}
		if r.load != nil {
			if err := r.load.take(&e); err != nil {
				return false, err
			}
		}
		r.overlap.add(&r.query, &e)
		r.count++
		r.position, r.revision, r.time = e.Position, e.Revision, e.Time
		if q := &r.query; q.Mark != nil && !q.Backwards && r.count == q.Limit {
			q.Mark.Kind, q.Mark.At, q.Mark.Time = firn.Checkpoint, e.Position, e.Time
		}
		if !r.yield(e, nil) {
			return true, nil
		}
	}
}

// resume changes query to select the overlap, and what comes after the last event yielded.
func (r *reading) resume(t *tries) {
	q := &r.query
	if t.local && t.pinned == "" {
		t.pinned = t.address // another node may lag behind this one
	}
	if q.Mark != nil {
		q.History = q.Mark.History
	}
	if q.ByID() && !decides(q) {
		// Few events have the same id, so all are read again, and those already
		// yielded are skipped.
		r.seen = r.position
		r.complete = q.Limit > 0 && r.count >= q.Limit
		return
	}
	if q.Limit > 0 {
		q.Limit -= min(q.Limit, r.count)
		r.complete = q.Limit == 0
	}
	r.count = 0
	switch {
	case decides(q): // the overlap is all that was read
	case q.Stream != "" && q.Backwards:
		r.complete = r.complete || r.revision == 0
		q.From = firn.RevisionPoint(r.revision)
	case q.Stream != "": // the overlap has the last event's time
		q.From, q.CheckpointTime = firn.RevisionPoint(r.revision), time.Time{}
	case q.Backwards:
		r.complete = r.complete || r.position <= 1
		q.From = firn.PositionPoint(r.position - 1)
	default:
		q.From, q.CheckpointTime = firn.PositionPoint(r.position+1), r.time
	}
}
