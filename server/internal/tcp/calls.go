package tcp

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/wire"
)

// job is a request that is being handled.
type job struct {
	conn   *conn
	header wire.Header
	body   *wire.Buffer
	call   *call // nil if the operation ignores Cancel
}

// call is a request that can be cancelled and that can get credit.
type call struct {
	ctx    context.Context
	cancel context.CancelFunc
	credit atomic.Int64
	sent   atomic.Int64  // size of the answer so far
	wake   chan struct{} // signals new credit

	lastBatch *wire.Buffer // see [batches.finish]; only for the call's goroutine

	consumer service.GroupConsumer // of a Consume call; guarded by the connection's mu
}

// creditMax prevents an overflow of the credit.
const creditMax = math.MaxInt64 / 2

func (c *call) grant(bytes uint64) {
	for {
		now := c.credit.Load()
		next := now + int64(min(bytes, uint64(creditMax-max(now, 0))))
		if c.credit.CompareAndSwap(now, next) {
			break
		}
	}
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// wait waits until there is credit, or the server begins to close, because the
// client may never grant any. One frame may then exceed the credit.
func (c *call) wait(stopping context.Context) error {
	for c.credit.Load() <= 0 {
		select {
		case <-c.wake:
		case <-c.ctx.Done():
			return c.ctx.Err()
		case <-stopping.Done():
			return errStopping
		}
	}
	return nil
}

// dispatch passes on a frame. It runs on the reading goroutine and does not
// wait for the backend. Whoever handles the request frees its body.
func (c *conn) dispatch(h wire.Header, body *wire.Buffer) {
	switch h.Kind {
	case wire.KindPing, wire.KindPong, wire.KindCancel, wire.KindCredit:
		c.control(h, body.B)
		c.free(body)
		return
	}
	c.meter.AddRequests(1)
	if handlers[h.Kind] == nil && !isAppend(h.Kind) {
		c.answerError(h.Call, firn.Errorf(firn.ErrUnsupported, "this node does not support frames of kind %v; it uses protocol version %d", h.Kind, wire.ProtocolVersion))
		c.free(body)
		return
	}
	if int(c.running.Add(1)) > c.server.o.MaxCallsPerConnection {
		c.running.Add(-1)
		c.answerError(h.Call, firn.Errorf(firn.ErrBusy, "this connection has %d calls in flight, which is the limit; wait for some of them", c.server.o.MaxCallsPerConnection))
		c.free(body)
		return
	}
	if !c.server.begin() {
		c.running.Add(-1)
		c.answerError(h.Call, errStopping)
		c.free(body)
		return
	}
	j := job{conn: c, header: h, body: body}
	if isAppend(h.Kind) { // on this goroutine, so that the backend gets them in their order
		j.append()
		return
	}
	if !h.Kind.Operation().IgnoresCancel {
		j.call = c.register(h.Call)
	}
	c.server.workers.run(j)
}

// control handles a frame that does not start a call. It ignores a malformed
// frame, or one for a call that has ended, because such frames need no answer.
func (c *conn) control(h wire.Header, body []byte) {
	m, err := wire.Parse(h.Kind, body)
	if err != nil {
		c.answerError(h.Call, err)
		return
	}
	if h.Kind == wire.KindPing {
		c.answer(h.Call, &wire.Plain{Is: wire.KindPong})
		return
	}
	c.mu.Lock()
	call := c.calls[h.Call]
	c.mu.Unlock()
	if call == nil {
		return
	}
	switch m := m.(type) {
	case *wire.Credit:
		call.grant(m.Bytes)
	case *wire.Plain:
		if m.Is == wire.KindCancel {
			call.cancel()
		}
	}
}

func (c *conn) register(id uint64) *call {
	k := &call{wake: make(chan struct{}, 1)}
	k.ctx, k.cancel = context.WithCancel(c.ctx)
	c.mu.Lock()
	if c.calls == nil {
		c.calls = make(map[uint64]*call)
	}
	c.calls[id] = k
	c.mu.Unlock()
	return k
}

var errStopping = firn.Errorf(firn.ErrUnavailable, "this node is stopping; continue on another node")

// untilStopping makes the context of a call that may last forever end when the
// server begins to close. ended releases it, and returns err, or errStopping if
// that was the reason.
func (j job) untilStopping() (ended func(err error) error) {
	ctx, cancel := context.WithCancelCause(j.call.ctx)
	forget := context.AfterFunc(j.conn.server.stopping, func() { cancel(errStopping) })
	j.call.ctx = ctx
	return func(err error) error {
		stopped := context.Cause(ctx) == error(errStopping)
		forget()
		cancel(nil)
		if err != nil && stopped {
			return errStopping
		}
		return err
	}
}

// promptBytes is the size up to which an answer is sent before longer ones.
const promptBytes = 64 << 10

// long reports whether so much was sent that other answers may overtake the
// rest.
func (c *call) long() bool { return c.sent.Load() > promptBytes }

// frame returns a frame of the call, with the fields that the client knows.
func (j job) frame(m wire.Message) *wire.Buffer { return j.conn.version.FrameOf(j.header.Call, m) }

// put sends one of several frames of an answer.
func (j job) put(frame *wire.Buffer) error {
	j.call.sent.Add(int64(len(frame.B)))
	j.conn.meter.AddSent(len(frame.B))
	frame.Long = j.call.long()
	if j.header.Kind == wire.KindSubscribe && j.conn.running.Load() <= fewCalls {
		return j.conn.out.SendNow(j.call.ctx, frame)
	}
	return j.conn.out.Send(j.call.ctx, frame)
}

// fewCalls is the number of calls on a connection up to which a subscription writes its frames
// itself. With more, it pays to wake a goroutine that joins them with others.
const fewCalls = 2

// spend is like put, for a frame that uses credit.
func (j job) spend(frame *wire.Buffer) error {
	j.call.credit.Add(int64(-len(frame.B)))
	return j.put(frame)
}

func (c *conn) unregister(id uint64, k *call) {
	k.cancel()
	c.mu.Lock()
	if c.calls[id] == k {
		delete(c.calls, id)
	}
	c.mu.Unlock()
}

func (c *conn) free(body *wire.Buffer) {
	c.server.bytes.Return(c.party, cap(body.B))
	body.Free()
}

// manyCalls is the number of calls on a connection from which each waits for a turn before it starts.
const manyCalls = 256

// do handles the request and answers it.
func (j job) do() {
	began := j.conn.server.observed()
	if j.conn.running.Load() > manyCalls {
		_ = fair.Pass(j.ctx()) // the handler meets the error too
	}
	last, err := j.handle()
	j.end(last, err, began)
}

// end answers the request. It does not wait until the client takes its answers.
func (j job) end(last wire.Message, err error, began time.Time) {
	c := j.conn
	if err != nil {
		otherwise := firn.ErrUnavailable
		if j.header.Kind.Operation().Changes {
			otherwise = firn.ErrUnknown
		}
		last = wire.ErrorOf(err, otherwise)
	}
	if j.call != nil {
		c.unregister(j.header.Call, j.call)
	}
	// Update the counters before the answer is sent, because the client may then
	// call again.
	c.free(j.body)
	lone := c.running.Add(-1) == 0 && j.call != nil // appends are answered in bursts
	c.unsent.Add(1)
	frame := j.lastFrames(last)
	c.meter.AddSent(len(frame.B))
	if lone && c.out.Claim() { // no other answer will share the write, so no thread is woken for it
		defer c.out.Release()
	}
	if c.out.Offer(frame) {
		j.ended(err, began)
		return
	}
	go func() {
		c.out.Send(c.ctx, frame) // an error means that the connection is lost
		j.ended(err, began)
	}()
}

// lastFrames returns the frame that ends the call, after the call's last batch if it has one.
func (j job) lastFrames(last wire.Message) *wire.Buffer {
	if j.call == nil {
		return j.frame(last)
	}
	frames := j.call.lastBatch
	if frames == nil {
		frames = wire.NewBuffer(wire.SmallBytes)
	}
	j.call.sent.Add(int64(len(frames.B)))
	frames.B = j.conn.version.AppendFrame(frames.B, j.header.Call, last)
	frames.Long = j.call.long() // after the other frames of its answer
	return frames
}

// ended updates the counters for a call whose answer is queued.
func (j job) ended(err error, began time.Time) {
	s := j.conn.server
	if j.call != nil && j.call.lastBatch != nil {
		j.giveBatch()
	}
	j.conn.unsent.Add(-1)
	if s.o.Observe != nil {
		s.o.Observe(j.header.Kind, time.Since(began), err)
	}
	s.end()
}
