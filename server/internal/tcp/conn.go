package tcp

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/burst"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/usage"
	"github.com/firndb/firn/server/wire"
)

// conn is a client's connection.
type conn struct {
	// Set when the connection is accepted or during the handshake, then only read.
	server  *Server
	nc      net.Conn
	ctx     context.Context // ends with the connection; after the handshake it has the caller
	cancel  context.CancelFunc
	out     *wire.Sender
	limits  wire.Limits
	version wire.Version
	meter   *usage.Meter
	party   fair.Party

	// Only for the reading goroutine.
	in           *bufio.Reader
	shownHistory firn.ID // is sent with the refusal of the handshake

	batches chan struct{} // has an element for each batch of events in memory that is not queued yet

	ready    atomic.Bool  // the handshake has finished
	heard    atomic.Int64 // when the last frame arrived, in Unix nanoseconds
	began    atomic.Int64 // when the arriving frame began; 0: there is none
	allowed  atomic.Int64 // how much longer than FrameTimeout that frame may take, in nanoseconds
	timedOut atomic.Bool  // a frame took too long, and the connection is being closed
	holds    atomic.Int64 // bytes allocated for the arriving frame
	running  atomic.Int32 // calls in flight
	unsent   atomic.Int32 // calls that have ended and whose answers are not queued yet

	mu    sync.Mutex
	calls map[uint64]*call // calls that can be cancelled or get credit
}

// readBytes is the size of the buffer that an idle connection keeps. Longer
// bodies bypass it.
const readBytes = 4 << 10

func newConn(s *Server, nc net.Conn) *conn {
	if s.o.TLS != nil {
		nc = tls.Server(nc, s.o.TLS)
	}
	c := &conn{server: s, nc: nc, out: wire.NewCountingSender(nc, &s.sending.used), limits: s.o.Limits, batches: make(chan struct{}, batchesMax)}
	c.ctx, c.cancel = context.WithCancel(burst.WithWriter(s.ctx, c.out))
	c.heard.Store(time.Now().UnixNano())
	return c
}

// serve reads until the connection ends.
func (c *conn) serve() {
	state, err := c.secure()
	if err != nil {
		return
	}
	if err := c.handshake(state); err != nil {
		c.end("handshake", err)
		return
	}
	defer c.meter.Release()
	c.end("connection", c.read())
}

// end ends a connection. If err is an *firn.Error, it sends it to the client;
// otherwise the connection itself has failed.
func (c *conn) end(where string, err error) {
	var refusal *firn.Error
	if errors.As(err, &refusal) {
		level := slog.LevelWarn
		tooMany := refusal.Kind == firn.ErrBusy && !c.ready.Load()
		if refusal.Kind == firn.ErrUnauthenticated || tooMany {
			level = slog.LevelDebug // the node logs these refusals, at a limited rate
		}
		c.server.o.Logger.Log(c.ctx, level, "closing a connection", "remote", c.nc.RemoteAddr(), "at", where, "error", err)
		c.refuse(refusal)
		return
	}
	if err != nil && !errors.Is(err, io.EOF) && c.ctx.Err() == nil {
		c.server.o.Logger.Debug("a connection broke", "remote", c.nc.RemoteAddr(), "at", where, "error", err)
	}
}

// lingerTime and lingerBytes limit how long the server reads from a client that
// it has refused.
const (
	lingerTime  = 500 * time.Millisecond
	lingerBytes = 1 << 20
)

// refuse sends an error on call 0. Then it continues to read for a moment:
// closing a socket with unread bytes would reset the connection, and the client
// would lose the error.
func (c *conn) refuse(err *firn.Error) {
	c.nc.SetDeadline(time.Now().Add(lingerTime))
	ctx, cancel := context.WithTimeout(c.ctx, lingerTime)
	defer cancel()
	if c.out.Send(ctx, c.version.FrameOf(0, &wire.Error{Err: err, History: c.shownHistory})) != nil || c.out.Flush(ctx) != nil {
		return
	}
	linger(c.nc)
}

func linger(nc net.Conn) {
	if half, ok := nc.(interface{ CloseWrite() error }); ok {
		half.CloseWrite()
		io.CopyN(io.Discard, nc, lingerBytes)
	}
}

// cutOffTime is how long a client may take to receive the reason for being
// disconnected.
const cutOffTime = 50 * time.Millisecond

// cutOff ends a connection whose frame takes too long to arrive, to free its
// memory.
func (c *conn) cutOff() {
	ctx, cancel := context.WithTimeout(c.ctx, cutOffTime)
	defer cancel()
	why := firn.Errorf(firn.ErrBusy, "this node is at its limit of %d bytes of requests in flight, and a frame on this connection is still incomplete after %v; send it again, faster or in parts", c.server.o.MaxBytesInFlight, c.arriving(time.Now()).Round(time.Millisecond))
	if c.out.Send(ctx, c.version.FrameOf(0, &wire.Error{Err: why})) == nil {
		c.out.Flush(ctx)
	}
	c.close()
}

func (c *conn) close() {
	c.cancel()
	c.out.Fail(net.ErrClosed)
	c.nc.Close()
}

// slowestBytes is how many bytes per second a slow line transfers. A long frame
// gets that much more time than Options.FrameTimeout.
const slowestBytes = 64 << 10

// read reads frames until the connection ends or cannot be trusted.
func (c *conn) read() error {
	for {
		if _, err := c.in.Peek(1); err != nil {
			return err
		}
		now := time.Now().UnixNano()
		c.heard.Store(now)
		c.began.Store(now)
		h, err := wire.ReadHeader(c.in)
		if err != nil {
			return err
		}
		if err := c.limits.CheckFrame(h); err != nil {
			return err
		}
		c.meter.AddReceived(wire.HeaderBytes + h.BodyBytes)
		c.allowed.Store(int64(h.BodyBytes) * int64(time.Second) / slowestBytes)
		body, err := c.body(h)
		c.holds.Store(0)
		if err != nil {
			return err
		}
		c.began.Store(0)
		c.allowed.Store(0)
		if body != nil {
			c.dispatch(h, body)
		}
		if c.unsent.Load() > unsentMax && c.out.Full() {
			if err := c.awaitTaken(); err != nil {
				return err
			}
		}
	}
}

// unsentMax is how many answers may wait before the server stops reading from a
// client. Otherwise a client that sends requests and never reads would be
// answered forever.
const unsentMax = 256

// awaitTaken waits until the client has taken some of its answers.
func (c *conn) awaitTaken() error {
	if err := c.server.awaitOutgoing(c.ctx); err != nil {
		return err
	}
	return c.out.Room(c.ctx)
}

// arriving returns how long the current frame has been arriving.
func (c *conn) arriving(now time.Time) time.Duration {
	if began := c.began.Load(); began != 0 {
		return now.Sub(time.Unix(0, began))
	}
	return 0
}

// growth is the factor by which the memory for a body grows when it is full. So
// the memory in use depends on what has arrived.
const growth = 4

// body reads the body of a frame. It returns nil if the node has no memory for
// it; the call was then refused and the body skipped.
func (c *conn) body(h wire.Header) (*wire.Buffer, error) {
	body := wire.NewBuffer(min(h.BodyBytes, wire.SmallBytes))
	if !c.takeIncoming(h, cap(body.B)) {
		body.Free()
		return nil, c.passOver(h, h.BodyBytes)
	}
	for {
		c.holds.Store(int64(cap(body.B)))
		have := len(body.B)
		body.B = body.B[:min(h.BodyBytes, cap(body.B))]
		if _, err := io.ReadFull(c.in, body.B[have:]); err != nil {
			c.free(body)
			return nil, err
		}
		if len(body.B) == h.BodyBytes {
			return body, nil
		}
		grown := wire.NewBuffer(min(h.BodyBytes, growth*cap(body.B)))
		if !c.takeIncoming(h, cap(grown.B)) {
			grown.Free()
			left := h.BodyBytes - len(body.B)
			c.free(body)
			return nil, c.passOver(h, left)
		}
		grown.B = append(grown.B, body.B...)
		c.free(body)
		body = grown
	}
}

// passOver refuses a call for which there is no memory, and skips the rest of
// its body.
func (c *conn) passOver(h wire.Header, left int) error {
	c.holds.Store(0)
	c.meter.AddRequests(1)
	c.answerError(h.Call, firn.Errorf(firn.ErrBusy, "this node is at its limit of %d bytes of requests in flight; retry shortly", c.server.o.MaxBytesInFlight))
	_, err := io.CopyN(io.Discard, c.in, int64(left))
	return err
}

// answer sends a frame that ends a call.
func (c *conn) answer(id uint64, m wire.Message) {
	frame := c.version.FrameOf(id, m)
	c.meter.AddSent(len(frame.B))
	_ = c.out.Send(c.ctx, frame) // an error means that the connection is lost
}

func (c *conn) answerError(id uint64, err error) {
	c.answer(id, wire.ErrorOf(err, firn.ErrUnavailable))
}
