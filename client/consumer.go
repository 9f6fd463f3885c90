package client

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// Consume joins a group; see [firn.Groups]. It returns once the group has
// accepted the consumer.
//
// If the connection or the leader is lost, the consumer continues at the new
// leader. What was delivered and not settled is delivered again, to this
// consumer or another one; answers to the old deliveries are ErrStale.
// A delivery that has waited in the client is left out if its event was hidden, or its
// lease has ended, meanwhile.
// Deliveries ends with ErrUnavailable if no leader is found within
// [Options].Timeout, unless [Options].Outage waits on.
func (c *Client) Consume(ctx context.Context, name string, inFlight uint32) (firn.Consumer, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	consumer := &consumer{client: c, group: name, tries: c.newTries(false, "")}
	consumer.tries.follows = true
	consumer.body = wire.AppendBody(nil, &wire.Consume{Group: name, InFlight: inFlight, Credit: c.o.credit(wire.KindConsume)})
	consumer.ctx, consumer.close = context.WithCancel(c.ctx)
	if err := consumer.join(ctx); err != nil {
		consumer.close()
		return nil, err
	}
	return consumer, nil
}

// consumer is a consumer of a group. It may use several connections, one after
// the other.
type consumer struct {
	client *Client // read-only
	group  string  // read-only
	body   []byte  // of the Consume message; read-only

	ctx   context.Context // ends when the consumer is closed
	close context.CancelFunc

	taking sync.Mutex // held while the next delivery is taken
	// Guarded by taking.
	tries   tries
	due     []wire.Delivery // received over flow, not yet yielded
	arrived time.Time       // when due did
	events  record.Decoder
	yielded firn.Token // the newest over flow; later deliveries have higher numbers

	confirmed confirmation
	granted   grant

	mu    sync.Mutex
	flow  *flow // the call that deliveries arrive on; nil: none
	began time.Time
}

// join joins the group at the leader, with as many attempts as necessary.
func (c *consumer) join(ctx context.Context) error {
	for {
		err := c.joinOnce(ctx)
		if err == nil {
			return nil
		}
		if !c.tries.again(ctx, err) {
			return c.tries.failure(ctx, err, &request{})
		}
	}
}

func (c *consumer) joinOnce(ctx context.Context) error {
	f, err := c.tries.begin(ctx, wire.KindConsume, c.body)
	if err != nil {
		return err
	}
	if err := c.nextFrame(ctx, f, c.tries.deadline); err != nil {
		f.end()
		return err
	}
	c.mu.Lock()
	closed := c.ctx.Err() != nil
	if !closed {
		c.flow, c.began = f, time.Now()
	}
	c.mu.Unlock()
	if closed {
		f.end()
		return errClosed
	}
	return nil
}

// nextFrame waits for the next frame of deliveries.
func (c *consumer) nextFrame(ctx context.Context, f *flow, deadline time.Time) error {
	got, err := f.next(ctx, deadline)
	if err != nil {
		return err
	}
	if got.kind == wire.KindEnd {
		return errLeft
	}
	var m wire.Deliveries
	if got.kind != wire.KindDeliveries {
		return unexpected(wire.KindConsume, &wire.Plain{Is: got.kind})
	}
	if err := wire.ParseInto(&m, got.body); err != nil {
		return err
	}
	c.due, c.arrived = m.Items, got.arrived
	return nil
}

func (c *consumer) current() *flow {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.flow
}

// lose gives up a flow that has failed. Deliveries that arrived over it and
// were not yielded are void.
func (c *consumer) lose(f *flow) {
	c.mu.Lock()
	c.flow = nil
	began := c.began
	c.mu.Unlock()
	c.due, c.yielded = nil, firn.Token{}
	f.end()
	c.tries.stood(began)
}

func (c *consumer) Deliveries(ctx context.Context) iter.Seq2[firn.Delivery, error] {
	return func(yield func(firn.Delivery, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(c.ctx, cancel)()
		for {
			d, err := c.next(ctx)
			if err != nil {
				if c.ctx.Err() == nil {
					yield(firn.Delivery{}, err)
				}
				return
			}
			if !yield(d, nil) {
				return
			}
		}
	}
}

// next waits for the next delivery, on any connection.
func (c *consumer) next(ctx context.Context) (d firn.Delivery, err error) {
	c.taking.Lock()
	defer c.taking.Unlock()
	for {
		if err := ctx.Err(); err != nil {
			return d, err
		}
		f := c.current()
		if f == nil {
			if err := c.join(ctx); err != nil {
				return d, err
			}
			continue
		}
		if len(c.due) > 0 && !f.in.isOver() {
			next := c.due[0]
			due, err := c.stillDue(ctx, next.Token, c.arrived)
			if ctx.Err() != nil {
				return d, ctx.Err() // the delivery stays, to be given back
			}
			if c.due = c.due[1:]; err != nil {
				c.lose(f) // the node delivers again what is still due
			}
			if !due {
				continue
			}
			if next.Fault != nil { // a node of 0.6 leaves this to its clients
				_ = c.Settle(ctx, firn.Settlement{Token: next.Token, Outcome: firn.Park, Reason: next.Fault.Message}) // or it comes again
				continue
			}
			c.yielded = next.Token
			d.Event, err = c.events.Event(next.Stream, next.Record)
			d.Event.StoredType, d.Event.TypesBetween = next.StoredType, next.TypesBetween
			d.Token, d.Attempt, d.Replay, d.LastAttempt = next.Token, next.Attempt, next.Replay, next.LastAttempt
			return d, err
		}
		err := c.nextFrame(ctx, f, time.Time{})
		if err == nil {
			c.tries.progress()
			continue
		}
		if ctx.Err() != nil {
			return d, ctx.Err() // the flow stays open: the caller may call again
		}
		c.lose(f)
		if !c.tries.again(ctx, err) {
			return d, c.tries.failure(ctx, err, &request{})
		}
	}
}

func (c *consumer) Settle(ctx context.Context, answers ...firn.Settlement) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	void := 0
	for rest := answers; len(rest) > 0; {
		some := rest[:min(len(rest), wire.SettlementsMax)]
		rest = rest[len(some):]
		n, err := c.settle(ctx, c.current(), some)
		if err != nil {
			return err
		}
		void += n
	}
	if void > 0 {
		return firn.Stale(void, len(answers))
	}
	return nil
}

func (c *consumer) settle(ctx context.Context, f *flow, answers []firn.Settlement) (void int, err error) {
	for i := range answers {
		if a := &answers[i]; a.Outcome < firn.Ack || a.Outcome > firn.NotNow || a.Delay < 0 {
			return 0, firn.Errorf(firn.ErrInvalid, "invalid response with outcome %d and delay %v; use firn.Ack, RetryLater, NotNow, Park, Skip or GiveBack, and a delay of 0 or more", a.Outcome, a.Delay)
		}
	}
	if f == nil || f.in.isOver() {
		return len(answers), nil // the deliveries ended with their connection
	}
	answer, err := c.exchange(ctx, f, &wire.Settle{Consume: f.id, Answers: answers})
	if err != nil {
		return 0, err
	}
	if answer == nil {
		return len(answers), nil
	}
	counted, ok := answer.(*wire.Counted)
	if !ok {
		return 0, unexpected(wire.KindSettle, answer)
	}
	return int(counted.Count), nil
}

// exchange sends a Settle and returns the answer, or nil if the connection has ended.
func (c *consumer) exchange(ctx context.Context, f *flow, m *wire.Settle) (wire.Message, error) {
	body := wire.AppendBody(nil, m)
	if err := f.conn.checkRequest(wire.KindSettle, body); err != nil {
		return nil, err
	}
	w := &waiter{answer: make(chan answer, 1), deadline: time.Now().Add(c.client.o.Timeout), leader: true}
	id, err := f.conn.start(w)
	if err != nil {
		return nil, nil
	}
	if err := f.conn.send(ctx, wire.KindSettle, id, body); err != nil {
		f.conn.forget(id)
		return nil, mayHaveCounted(ctx, err)
	}
	select {
	case a := <-w.answer:
		if a.err != nil {
			return nil, mayHaveCounted(ctx, a.err)
		}
		return a.message, nil
	case <-ctx.Done():
		f.conn.forget(id) // the node completes it nevertheless
		return nil, ctx.Err()
	}
}

// mayHaveCounted returns the error for settlements that were not answered.
func mayHaveCounted(ctx context.Context, err error) error {
	if ctx.Err() != nil || answered(err) {
		return err
	}
	return firn.Errorf(firn.ErrUnknown, "the responses may or may not have been recorded: %s; events without a recorded response are redelivered", reason(err))
}

// giveBack returns the deliveries that were never yielded, also those that are still on their way.
// If it fails, they are given back when the call ends, and the oldest counts as an attempt.
func (c *consumer) giveBack(ctx context.Context, f *flow) {
	c.taking.Lock() // next has returned or is about to, because its context has ended
	unseen, yielded := c.due, c.yielded
	c.due = nil
	c.taking.Unlock()
	for _, got := range f.in.rest() {
		var m wire.Deliveries
		if got.kind == wire.KindDeliveries && wire.ParseInto(&m, got.body) == nil {
			unseen = append(unseen, m.Items...)
		}
	}
	var answers []firn.Settlement
	for i := range unseen {
		answers = append(answers, firn.Settlement{Token: unseen[i].Token, Outcome: firn.GiveBack})
	}
	if len(answers) > 0 {
		_, _ = c.settle(ctx, f, answers) // the node then hands out no more
	}
	answer, _ := c.exchange(ctx, f, &wire.Settle{Consume: f.id, AsksDue: true})
	held, ok := answer.(*wire.StillDue)
	if !ok {
		return
	}
	answers = nil
	for _, token := range held.Tokens {
		if token.Number > yielded.Number {
			answers = append(answers, firn.Settlement{Token: token, Outcome: firn.GiveBack})
		}
	}
	if len(answers) > 0 {
		_, _ = c.settle(ctx, f, answers)
	}
}

// Close returns what is not settled. It waits until the node has done so, but
// not longer than Options.KeepAlive.
func (c *consumer) Close() error {
	c.close()
	c.mu.Lock()
	f := c.flow
	c.flow = nil
	c.mu.Unlock()
	if f == nil {
		return nil
	}
	defer f.conn.forget(f.id)
	if f.in.isOver() {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.client.ctx, c.client.o.KeepAlive)
	defer cancel()
	c.giveBack(ctx, f)
	f.conn.notify(f.id, &wire.Plain{Is: wire.KindCancel})
	select {
	case <-f.in.ended:
	case <-ctx.Done():
	}
	return nil
}
