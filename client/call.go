package client

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// request is a call, with what the caller adds to the [wire.Operation] of its kind.
type request struct {
	kind    wire.Kind
	body    []byte
	local   bool      // for any node that answers, not only for the leader
	address string    // only for the node at this address; "": any
	dryRun  bool      // it changes nothing, although its kind does
	stream  string    // for an error about an unknown outcome
	ids     []firn.ID // likewise

	scheduling *wire.Append // the message, if it has operations on schedules
}

// changes reports whether the outcome is unknown from when the request is sent until a node
// answers.
func (r *request) changes() bool { return r.kind.Operation().Changes && !r.dryRun }

// acts reports whether the call can affect the store. Consuming does, although it has no unknown outcome.
func (r *request) acts() bool { return r.changes() || r.kind == wire.KindConsume }

// lasts reports whether the node may take any time to answer.
func (r *request) lasts() bool { return r.kind.Operation().Lasts }

// waiter waits for the one frame that answers a request.
type waiter struct {
	answer   chan answer // buffered, for one answer
	deadline time.Time   // zero: none
	leader   bool        // only the leader can answer
}

type answer struct {
	message wire.Message
	err     error
}

func (w *waiter) receive(k wire.Kind, body []byte) bool {
	m, err := parseAnswer(k, body)
	if e, ok := m.(*wire.Error); ok {
		m, err = nil, e.Err
	}
	w.deliver(answer{m, err})
	return true
}

// parseAnswer parses a node's frame. The parser's own kind of error would read as a refusal of the call.
func parseAnswer(k wire.Kind, body []byte) (wire.Message, error) {
	m, err := wire.Parse(k, body)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInternal, "the node's response cannot be decoded, so the call may have succeeded: %v", err)
	}
	return m, nil
}

func (w *waiter) lost(err error) { w.deliver(answer{nil, err}) }

// deliver passes on the first answer. There can be a second one, if the
// connection or the time ends just as the node answers. deliver must not block
// on it, because nobody may be left to receive it.
func (w *waiter) deliver(a answer) {
	select {
	case w.answer <- a:
	default:
	}
}

func (w *waiter) overdue(now time.Time) bool {
	return !w.deadline.IsZero() && now.After(w.deadline)
}

func (w *waiter) leaders() bool { return w.leader }

// call sends a request until it is answered or another attempt is useless.
func (c *Client) call(ctx context.Context, r *request) (wire.Message, error) {
	t := c.newTries(r.local, r.address)
	t.follows = r.lasts()
	t.inspects = r.address != "" && (r.kind == wire.KindStatus || r.kind == wire.KindStats)
	for {
		began := time.Now()
		m, sent, err := c.once(ctx, &t, r)
		if err == nil {
			if r.changes() {
				c.leaderIs(target{t.address, t.store})
				if t.began.cluster.IsZero() { // a new cluster has its id by now
					t.conn.status(ctx)
				}
			}
			return m, nil
		}
		if r.changes() {
			t.note(err, sent)
		}
		if r.lasts() {
			t.stood(began)
		} else if t.open == nil {
			t.began = store{} // nothing has happened there
		}
		if !t.again(ctx, err) {
			return nil, t.failure(ctx, err, r)
		}
	}
}

// answered reports whether the error is a node's answer, so that it is known
// what the node did.
func answered(err error) bool {
	var e *firn.Error
	var lost *lostError
	var stranger *untrusted
	return errors.As(err, &e) && !errors.As(err, &lost) && !errors.As(err, &stranger) && e != errClosed && e != errLeft
}

// once makes one attempt. sent says that the request may have reached the node.
func (c *Client) once(ctx context.Context, t *tries, r *request) (m wire.Message, sent bool, err error) {
	if err := c.o.permit(r); err != nil {
		return nil, false, err
	}
	conn, err := t.connect(ctx)
	if err != nil {
		return nil, false, err
	}
	if err := t.checkConflict(); err != nil && r.changes() {
		return nil, false, err
	}
	if err := t.checkVersion(ctx, r); err != nil {
		return nil, false, err
	}
	// For Firn 0.6: its nodes have no number for the default catch-up, and get their own default.
	if v := conn.welcome.Version; v == 1 && r.scheduling != nil {
		r.body = v.AppendFrame(nil, 0, r.scheduling)[wire.HeaderBytes:]
	}
	if err := conn.checkRequest(r.kind, r.body); err != nil {
		return nil, false, err
	}
	w := &waiter{answer: make(chan answer, 1), deadline: t.deadline, leader: !t.local && t.pinned == ""}
	if r.lasts() {
		w.deadline = time.Time{}
	}
	return conn.roundTrip(ctx, r, w)
}

// probe asks this node a quick question, once, within Options.KeepAlive.
func (c *conn) probe(ctx context.Context, question wire.Message) (wire.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, c.client.o.KeepAlive)
	defer cancel()
	m, _, err := c.roundTrip(ctx, &request{kind: question.Kind(), body: wire.AppendBody(nil, question)}, &waiter{answer: make(chan answer, 1)})
	return m, err
}

// roundTrip sends a request and waits for its answer.
func (c *conn) roundTrip(ctx context.Context, r *request, w *waiter) (m wire.Message, sent bool, err error) {
	id, err := c.start(w)
	if err != nil {
		return nil, false, err
	}
	if err := c.send(ctx, r.kind, id, r.body); err != nil {
		c.forget(id)
		return nil, false, err
	}
	select {
	case a := <-w.answer:
		return a.message, true, a.err
	case <-ctx.Done():
		if r.changes() {
			c.forget(id) // the node completes it nevertheless
		} else {
			c.abandon(id)
		}
		return nil, true, ctx.Err()
	}
}
