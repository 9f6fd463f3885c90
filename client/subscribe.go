package client

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Subscribe yields what the query selects, now and in the future; see
// [firn.Store]. If the connection is lost, or the node stops, it continues on
// another node after the last event that it yielded. The caller only notices
// more [firn.CaughtUp] marks. It ends with ErrUnavailable only if no node
// answers for [Options].Timeout; waiting for the next event does not count. It
// ends with ErrOtherHistory if the store has lost what was yielded, through a
// restore or a rollback of its disks, and with ErrProgram at an event that could not be upcast.
//
// Subscriptions go to the followers in turn, not to the leader: reading and
// sending the log costs a node much more than replicating it, and the leader
// has to handle the appends. The price is a delay, because a follower learns of
// a commit with the next message of the leader, up to 20 ms later. With a local
// consistency, subscriptions go to the same node as local reads.
//
// The events of one frame share its memory; see [Client.Read].
func (c *Client) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	q = q.Clone()
	return func(yield func(firn.Message, error) bool) {
		err := q.CheckSubscribe()
		if err == nil {
			err = wire.CheckSelection(q.Types, q.TypePrefixes, q.StreamPrefixes)
		}
		if err != nil {
			yield(firn.Message{}, err)
			return
		}
		if err := ctx.Err(); err != nil {
			yield(firn.Message{}, err)
			return
		}
		s := subscribing{query: q, from: q.From, yield: yield}
		t := c.newTries(local(q.Consistency), "")
		t.follows = true
		t.spread, t.count = !t.local, int(c.followed.Add(1))
		if t.local {
			t.count = 0
		}
		for {
			over, err := s.attempt(ctx, &t)
			if over {
				return
			}
			if !t.again(ctx, err) {
				yield(firn.Message{}, t.failure(ctx, err, &request{}))
				return
			}
			s.resume()
		}
	}
}

// subscribing is a running subscription. It may use several connections, one
// after the other.
type subscribing struct {
	query firn.Query // for the next attempt
	from  firn.Point // what the caller asked for
	yield func(firn.Message, error) bool

	began    bool          // something has come
	at       firn.Position // everything selected up to here has been yielded
	time     time.Time     // of the event at that position; zero: unknown
	history  firn.ID       // the history that at belongs to
	caughtUp bool          // on the current connection, which may be silent from then on
}

// attempt follows the log until the connection fails. over says that the
// subscription is finished.
func (s *subscribing) attempt(ctx context.Context, t *tries) (over bool, err error) {
	m := wire.Subscribe{Query: s.query, Credit: t.client.o.credit(wire.KindSubscribe), Erasures: true, Began: s.query.Began, AcceptMissed: s.query.AcceptMissed}
	f, err := t.begin(ctx, wire.KindSubscribe, wire.AppendBody(nil, &m))
	if err != nil {
		return false, err
	}
	defer f.end()
	if err := t.awaitStart(ctx, f); err != nil {
		return false, err
	}
	d := decoders.Get().(*decoder)
	defer d.release()
	s.caughtUp = false
	// Such a subscription begins with a mark for where it is. That is no progress, and may be inside an append.
	repeatsPlace := s.began && s.at < s.query.Began.Position
	for {
		deadline := t.deadline
		if s.caughtUp {
			deadline = time.Time{} // the connection's pings notice a node that hangs
		}
		got, err := f.next(ctx, deadline)
		if err != nil {
			if s.caughtUp {
				t.progress() // the silence does not count
			}
			return false, err
		}
		switch got.kind {
		case wire.KindEvents:
			over, err = s.events(ctx, d, got.body)
		case wire.KindFaults:
			err = d.fault(got.body)
		case wire.KindMarks:
			if repeatsPlace {
				repeatsPlace = false
				continue
			}
			over, err = s.marks(got.body)
		default:
			err = firn.Errorf(firn.ErrInternal, "the node responded to a subscription with %v", got.kind)
		}
		if over || err != nil {
			return over, err
		}
		if !s.began {
			s.began, s.history = true, f.conn.welcome.History
		}
		t.progress()
	}
}

// events yields the events of one frame.
func (s *subscribing) events(ctx context.Context, d *decoder, body []byte) (over bool, err error) {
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
		if e.Position <= s.at || s.tooEarly(&e) {
			continue
		}
		s.at, s.time = e.Position, e.Time
		if !s.yield(firn.Message{Event: e}, nil) {
			return true, nil
		}
	}
}

// tooEarly reports whether the event is before s.from. That happens if s.from
// was in the future when the subscription started, because the query of a later
// attempt no longer names it.
func (s *subscribing) tooEarly(e *firn.Event) bool {
	switch s.from.Kind() {
	case firn.PointRevision:
		return e.Revision < s.from.Revision()
	case firn.PointPosition:
		return e.Position < s.from.Position()
	case firn.PointMoment:
		return e.Time.Before(s.from.Moment())
	}
	return false
}

// marks yields the marks of one frame.
func (s *subscribing) marks(body []byte) (over bool, err error) {
	var m wire.Marks
	if err := wire.ParseInto(&m, body); err != nil {
		return false, err
	}
	for i := range m.Marks {
		mark := &m.Marks[i]
		if mark.Kind == firn.CaughtUp {
			s.caughtUp = true
		}
		if !mark.Began.IsZero() {
			s.query.Began = mark.Began
		}
		if s.passed(mark) {
			continue
		}
		s.at, s.time, s.history = mark.At, mark.Time, mark.History
		if !s.yield(firn.Message{Mark: mark}, nil) {
			return true, nil
		}
	}
	return false, nil
}

// passed reports whether the caller already knows what the mark says.
func (s *subscribing) passed(m *firn.Mark) bool {
	if m.Kind != firn.LifeMark && m.Kind != firn.ErasureMark {
		return m.At < s.at
	}
	return m.At <= s.at || s.from.Kind() == firn.PointPosition && m.At < s.from.Position() ||
		s.from.Kind() == firn.PointMoment && m.Time.Before(s.from.Moment())
}

// resume changes query to select what comes after the last item yielded. A node
// that lags behind that position first catches up.
func (s *subscribing) resume() {
	if !s.began || s.at == 0 && !s.query.CheckpointTime.IsZero() { // the caller's checkpoint is still the last
		return
	}
	s.query = s.query.ResumeAfter(firn.Mark{At: s.at, History: s.history, Time: s.time, Began: s.query.Began})
	if s.query.Consistency.Local || s.query.Consistency.AtLeast > 0 {
		s.query.Consistency.AtLeast = max(s.query.Consistency.AtLeast, s.at)
	}
}
