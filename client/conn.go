package client

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var errClosed = firn.Errorf(firn.ErrUnavailable, "the client is closed")

// lostError says that a connection was lost while it was used.
type lostError struct {
	address string
	cause   error
}

func (e *lostError) Error() string {
	return fmt.Sprintf("the connection to %s was lost: %v", e.address, e.cause)
}

func (e *lostError) Unwrap() error { return e.cause }

// receiver receives the frames that answer a call.
type receiver interface {
	// receive is called by the reading goroutine and must not block. The receiver may
	// keep the body, except that of an Appended. last says that the call is finished.
	receive(k wire.Kind, body []byte) (last bool)
	// lost ends the call without an answer.
	lost(err error)
	// overdue reports whether the call has waited too long.
	overdue(now time.Time) bool
	// leaders reports whether a caller waits for an answer that only the leader
	// can give.
	leaders() bool
}

// conn is a connection after its handshake.
type conn struct {
	// Set by open, then only read.
	client  *Client
	address string
	token   string
	nc      net.Conn
	out     *wire.Sender
	welcome wire.Welcome
	reach   int           // most bytes that the node may send ahead of a consumer
	done    chan struct{} // closed by fail

	in    *bufio.Reader         // only for the reading goroutine
	heard atomic.Int64          // when the last bytes arrived, in Unix nanoseconds
	alone atomic.Int64          // how many calls in a row began while no other was open
	store atomic.Pointer[store] // as the node last said

	hasVersionMin atomic.Bool // see checkVersion

	mu      sync.Mutex
	calls   map[uint64]receiver
	last    uint64    // the last call id that was used
	leaving bool      // the node accepts no further calls
	failed  error     // why the connection was lost
	pinged  time.Time // when the unanswered ping was sent; zero: there is none
	nudged  bool      // a ping was sent because an answer of the leader is late; see suspect.go
	looking bool      // the other nodes are being asked who leads
}

func (c *conn) takesCalls() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failed == nil && !c.leaving
}

// start registers a call and returns its id.
func (c *conn) start(r receiver) (uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failed != nil {
		return 0, c.failed
	}
	if len(c.calls) == 0 {
		c.alone.Add(1)
	} else {
		c.alone.Store(0)
	}
	c.last++
	c.calls[c.last] = r
	return c.last, nil
}

// forget ignores further frames of a call. It reports whether the call was
// still open.
func (c *conn) forget(id uint64) bool {
	c.mu.Lock()
	_, open := c.calls[id]
	delete(c.calls, id)
	leave := c.leaving && len(c.calls) == 0
	c.mu.Unlock()
	if leave {
		go c.fail(errLeft)
	}
	return open
}

// retire ends the connection once its calls are finished.
func (c *conn) retire() {
	c.mu.Lock()
	c.leaving = true
	idle := len(c.calls) == 0
	c.mu.Unlock()
	if idle {
		c.fail(errLeft)
	}
}

var errLeft = firn.Errorf(firn.ErrUnavailable, "the node is stopping")

// checkRequest returns an error if the node would ignore a part of a request, or if the request
// exceeds the node's limit. Sending that would end the connection, and all calls on it.
func (c *conn) checkRequest(k wire.Kind, body []byte) error {
	if err := c.welcome.Limits.CheckFrame(wire.Header{Kind: k, BodyBytes: len(body)}); err != nil {
		return err
	}
	return c.welcome.Version.CheckRequest(k, body)
}

// send sends a frame of a call. body is the encoded message.
func (c *conn) send(ctx context.Context, k wire.Kind, id uint64, body []byte) error {
	frame := wire.NewBuffer(wire.HeaderBytes + len(body))
	frame.B = append(wire.BeginFrame(frame.B, k, id), body...)
	wire.EndFrame(frame.B, 0)
	if c.alone.Load() > 1 { // the first call of a burst is alone too
		return c.out.SendNow(ctx, frame)
	}
	return c.out.Send(ctx, frame)
}

// notify sends a frame without waiting for an answer. If it cannot be sent, the
// connection is broken, and keepAlive will notice.
func (c *conn) notify(id uint64, m wire.Message) {
	ctx, cancel := context.WithTimeout(c.client.ctx, c.client.o.KeepAlive)
	defer cancel()
	_ = c.out.Send(ctx, c.welcome.Version.FrameOf(id, m))
}

// abandon cancels a call whose answer is no longer needed.
func (c *conn) abandon(id uint64) {
	if c.forget(id) {
		c.notify(id, &wire.Plain{Is: wire.KindCancel})
	}
}

// read reads frames until the connection ends.
func (c *conn) read() {
	for {
		h, err := wire.ReadHeader(c.in)
		if err == nil {
			err = c.welcome.Limits.CheckFrame(h)
		}
		if err != nil {
			c.fail(&lostError{c.address, err})
			return
		}
		body, err := c.body(h)
		if err != nil {
			c.fail(&lostError{c.address, err})
			return
		}
		if h.Call == 0 {
			if err := c.control(h.Kind, body); err != nil {
				c.fail(&lostError{c.address, err})
				return
			}
			continue
		}
		c.mu.Lock()
		r := c.calls[h.Call]
		c.mu.Unlock()
		if r != nil && r.receive(h.Kind, body) {
			c.forget(h.Call)
		}
	}
}

// body reads the body of a frame. Events and most messages point into their body, and
// callers keep them, so it gets memory of its own. An Appended is all numbers: it stays in
// the read buffer, where it is valid until the next read.
func (c *conn) body(h wire.Header) ([]byte, error) {
	if h.BodyBytes > c.in.Size() {
		body := make([]byte, h.BodyBytes)
		_, err := io.ReadFull(c.in, body)
		return body, err
	}
	body, err := c.in.Peek(h.BodyBytes)
	_, _ = c.in.Discard(len(body)) // cannot fail: the bytes are in the buffer
	if h.Kind != wire.KindAppended {
		body = bytes.Clone(body) // unlike make, it does not clear the memory first
	}
	return body, err
}

// control handles a frame that concerns the connection, not a call.
func (c *conn) control(k wire.Kind, body []byte) error {
	m, err := wire.Parse(k, body)
	if err != nil {
		return err
	}
	switch m := m.(type) {
	case *wire.Error:
		return m.Err
	case *wire.Plain:
		switch m.Is {
		case wire.KindPing:
			// Not in this goroutine: it must continue to read, or both sides could wait
			// for each other.
			go c.notify(0, &wire.Plain{Is: wire.KindPong})
		case wire.KindGoodbye:
			c.mu.Lock()
			c.leaving = true
			idle := len(c.calls) == 0
			c.mu.Unlock()
			c.client.leaderIsNot(c.address)
			if idle {
				return errLeft
			}
		}
	}
	return nil
}

// fail ends the connection and all its calls. Only the first reason counts.
func (c *conn) fail(err error) {
	c.mu.Lock()
	if c.failed != nil {
		c.mu.Unlock()
		return
	}
	c.failed = err
	calls := c.calls
	c.calls = nil
	c.mu.Unlock()
	close(c.done)
	c.out.Fail(err)
	c.nc.Close()
	for _, r := range calls {
		r.lost(err)
	}
	c.changed()
}

// keepAlive pings the node when it is silent, and fails calls that have waited
// too long.
func (c *conn) keepAlive() {
	o := &c.client.o
	ticker := time.NewTicker(max(min(o.KeepAlive, o.Timeout)/(2*suspectPart), time.Millisecond))
	defer ticker.Stop()
	for {
		select {
		case now := <-ticker.C:
			c.check(now)
		case <-c.done:
			return
		}
	}
}

// idlePings is how many times longer an idle connection may be silent than one
// with open calls.
const idlePings = 8

func (c *conn) check(now time.Time) {
	keepAlive := c.client.o.KeepAlive
	silent := now.Sub(time.Unix(0, c.heard.Load()))
	late := map[uint64]receiver{}
	c.mu.Lock()
	for id, r := range c.calls {
		if r.overdue(now) {
			late[id] = r
			delete(c.calls, id)
		}
	}
	if len(c.calls) == 0 {
		keepAlive *= idlePings
	}
	if silent < keepAlive {
		c.pinged = time.Time{}
	}
	ping := silent >= keepAlive && c.pinged.IsZero()
	if ping {
		c.pinged = now
	}
	dead := !c.pinged.IsZero() && now.Sub(c.pinged) >= keepAlive
	nudge, look := c.suspect(silent)
	c.mu.Unlock()
	for id, r := range late {
		r.lost(errOverdue)
		go c.notify(id, &wire.Plain{Is: wire.KindCancel})
	}
	if look {
		go c.look()
	}
	switch {
	case ping || nudge:
		go c.notify(0, &wire.Plain{Is: wire.KindPing})
	case dead:
		c.fail(&lostError{c.address, fmt.Errorf("the node has been silent for %v", silent.Round(time.Millisecond))})
	}
}

var errOverdue = fmt.Errorf("the node did not respond in time; try a longer timeout (firn --timeout)")
