package peer

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// Port is a node's peer port. All methods are safe for concurrent use.
type Port struct {
	// Set by Listen, then only read.
	opts     Options
	listener net.Listener
	ctx      context.Context // ends when the port is closed
	cancel   context.CancelFunc

	running sync.WaitGroup // the accepting goroutine and one for each connection

	notice atomic.Pointer[[]byte] // see SetNotice

	// Guarded by mu.
	mu       sync.Mutex
	closed   bool
	open     map[net.Conn]struct{} // accepted connections, including those of Raft
	greeting []net.Conn            // those in their handshake, the oldest first
	handlers map[uint8]Handler
	streams  *Streams // nil: no replica is running
	tunnels  *tunnels // nil: none are accepted
	idle     map[string][]*idleConn
}

// Listen opens a peer port.
func Listen(opts Options) (*Port, error) {
	if err := opts.setDefaults(); err != nil {
		return nil, err
	}
	listener, err := opts.Network.Listen(opts.Addr)
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "the peer port cannot listen on %s: %v", opts.Addr, err)
	}
	if opts.Advertise == "" {
		opts.Advertise = listener.Addr().String()
	}
	p := &Port{
		opts:     opts,
		listener: listener,
		open:     map[net.Conn]struct{}{},
		handlers: map[uint8]Handler{},
		idle:     map[string][]*idleConn{},
	}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.running.Go(p.accept)
	return p, nil
}

// Addr returns the address at which other nodes reach this one.
func (p *Port) Addr() string { return p.opts.Advertise }

// Handle sets the handler for calls of a kind. It replaces an earlier one.
func (p *Port) Handle(kind uint8, h Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.handlers[kind] = h
}

// Close closes the port and all connections. It ends the contexts of running
// handlers and waits until they have returned.
func (p *Port) Close() error {
	p.mu.Lock()
	if p.closed {
		p.mu.Unlock()
		return nil
	}
	p.closed = true
	streams := p.streams
	for conn := range p.open {
		_ = conn.Close()
	}
	for _, conns := range p.idle {
		for _, c := range conns {
			c.expire.Stop()
			_ = c.Close()
		}
	}
	p.idle = nil
	p.mu.Unlock()
	p.cancel()
	err := p.listener.Close()
	if streams != nil {
		_ = streams.Close()
	}
	p.running.Wait()
	return err
}

// accept accepts connections until the port is closed. After an error of the
// listener (for example too many open files) it waits and tries again.
func (p *Port) accept() {
	const pause = 50 * time.Millisecond
	for {
		conn, err := p.listener.Accept()
		if err != nil {
			if p.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			p.opts.Logger.Error("the peer port cannot accept a connection", "error", err)
			select {
			case <-time.After(pause):
			case <-p.ctx.Done():
				return
			}
			continue
		}
		if !p.admit(conn) {
			_ = conn.Close()
			continue
		}
		p.running.Go(func() { p.serve(conn) })
	}
}

// admit registers a connection, unless there are too many.
func (p *Port) admit(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	if len(p.open) >= p.opts.ConnectionsMax && !p.makeRoom() {
		p.opts.Logger.Warn("the peer port refused a connection: too many connections", "from", conn.RemoteAddr(), "limit", p.opts.ConnectionsMax)
		return false
	}
	p.open[conn], p.greeting = struct{}{}, append(p.greeting, conn)
	return true
}

// dismiss closes an accepted connection and removes its registration.
func (p *Port) dismiss(conn net.Conn) {
	_ = conn.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.open, conn)
}

// serve performs the handshake on an accepted connection and then serves it
// according to its purpose.
func (p *Port) serve(raw net.Conn) {
	conn, h, err := p.greet(raw)
	p.greeted(raw)
	if err != nil {
		level := slog.LevelWarn
		if p.ctx.Err() != nil || isRoutine(err) {
			level = slog.LevelDebug
		}
		p.opts.Logger.Log(p.ctx, level, "the peer port refused a connection", "from", raw.RemoteAddr(), "member", h.from, "error", err)
		p.dismiss(raw)
		return
	}
	if h.purpose.carriesRaft() {
		if streams := p.current(); streams == nil || !streams.hand(raw, conn, h.purpose) {
			p.dismiss(raw)
		}
		return
	}
	defer p.dismiss(raw)
	switch h.purpose {
	case purposeTunnel:
		p.serveTunnel(conn, h.from)
	case purposeNotice:
		p.serveNotice(conn)
	default:
		p.answer(conn, h)
	}
}

// isRoutine reports whether a handshake has failed only because the replica is not running yet,
// or one side has closed the connection, as a port check does.
func isRoutine(err error) bool {
	return errors.Is(err, firn.ErrUnavailable) || errors.Is(err, net.ErrClosed) || errors.Is(err, io.EOF)
}

// current returns the stream layer that gets Raft's connections, or nil.
func (p *Port) current() *Streams {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.streams
}
