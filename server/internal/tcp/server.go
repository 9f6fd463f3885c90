package tcp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// Server is a running TCP server.
type Server struct {
	// Set by Serve, then only read.
	backend  Backend
	o        Options
	listener net.Listener
	ctx      context.Context // ends when the server is closed
	cancel   context.CancelFunc
	stopping context.Context // ends when the server begins to close: for calls that may last forever
	stop     context.CancelFunc
	done     sync.WaitGroup // counts the goroutines that accept, read and check timeouts

	workers workers
	bytes   *fair.Budget // of requests in flight
	sending budget       // for answers that are being made or wait to be written

	reliefIn, reliefOut relief

	calls   atomic.Int64 // in flight
	closing atomic.Bool
	quiet   chan struct{} // signals that no calls are left while closing

	mu    sync.Mutex
	conns map[*conn]struct{} // includes connections that are still in the handshake
}

// Serve starts a server on the listener and returns at once. The server closes
// the listener in the end.
func Serve(l net.Listener, b Backend, o Options) (*Server, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("tcp listener: %w", err)
	}
	s := &Server{
		backend: b, o: o, listener: l,
		quiet: make(chan struct{}, 1), conns: make(map[*conn]struct{}),
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.stopping, s.stop = context.WithCancel(s.ctx)
	s.bytes, s.sending.max = fair.NewBudget(int(o.MaxBytesInFlight)), o.MaxBytesSending
	s.workers.init(s.ctx)
	s.done.Add(2)
	go s.accept()
	go s.lookAfter()
	return s, nil
}

// Addr returns the listener's address.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Connections returns how many connections are open.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns)
}

// Calls returns the number of calls that are being handled.
func (s *Server) Calls() int { return int(s.calls.Load()) }

// BytesInFlight returns the memory used by the requests that are being handled.
func (s *Server) BytesInFlight() int64 { return int64(s.bytes.Used()) }

// BytesSending returns the memory used by answers that clients have not taken
// yet.
func (s *Server) BytesSending() int64 { return s.sending.used.Load() }

func (s *Server) accept() {
	defer s.done.Done()
	backoff := sleep.Backoff{Min: 5 * time.Millisecond, Max: time.Second}
	for failures := 0; ; {
		nc, err := s.listener.Accept()
		if err == nil {
			failures = 0
			s.admit(nc)
			continue
		}
		if s.closing.Load() || errors.Is(err, net.ErrClosed) {
			return
		}
		// Most likely there are no file descriptors left. Existing connections
		// continue, and new ones are accepted when others have ended.
		failures++
		pause := backoff.Pause(failures)
		s.o.Logger.Error("cannot accept a connection", "error", err, "retry_in", pause)
		if sleep.For(s.ctx, pause) != nil {
			return
		}
	}
}

// admit starts a connection, or refuses it if there are too many.
func (s *Server) admit(nc net.Conn) {
	c := newConn(s, nc)
	s.mu.Lock()
	if s.closing.Load() { // Close may have listed the connections already, and would wait for this one for ever
		s.mu.Unlock()
		c.close()
		return
	}
	over := len(s.conns) >= s.o.MaxConnections
	if !over {
		s.conns[c] = struct{}{}
	}
	s.mu.Unlock()
	s.done.Add(1)
	go func() {
		defer s.done.Done()
		if over {
			c.refuse(firn.Errorf(firn.ErrBusy, "this node is at its limit of %d connections; use another node, or raise the limit", s.o.MaxConnections))
			c.close()
			return
		}
		defer s.forget(c)
		c.serve()
	}()
}

func (s *Server) forget(c *conn) {
	c.close()
	s.mu.Lock()
	delete(s.conns, c)
	s.mu.Unlock()
}

func (s *Server) snapshot() []*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]*conn, 0, len(s.conns))
	for c := range s.conns {
		all = append(all, c)
	}
	return all
}

// observed returns the time, if calls are measured.
func (s *Server) observed() time.Time {
	if s.o.Observe == nil {
		return time.Time{}
	}
	return time.Now()
}

// begin counts a new call, unless the server is closing.
func (s *Server) begin() bool {
	s.calls.Add(1)
	if s.closing.Load() {
		s.end()
		return false
	}
	return true
}

func (s *Server) end() {
	if s.calls.Add(-1) == 0 && s.closing.Load() {
		select {
		case s.quiet <- struct{}{}:
		default:
		}
	}
}

// Close accepts no further connections and calls, and tells the clients. It
// ends calls that may last forever. It waits for the other calls until ctx
// ends, except for those that wait for credit from their client. Then it closes
// the connections. If calls had to be interrupted, it returns the error of ctx.
func (s *Server) Close(ctx context.Context) error {
	if s.closing.Swap(true) {
		s.done.Wait()
		return nil
	}
	s.listener.Close()
	s.sayGoodbye(ctx)
	s.stop()
	var err error
	for err == nil && s.calls.Load() > 0 {
		select {
		case <-s.quiet:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	for _, c := range s.snapshot() {
		if err == nil {
			err = ignoreLost(ctx, c.out.Flush(ctx))
		}
		c.close()
	}
	s.cancel()
	s.done.Wait()
	return err
}

// goodbyeTime limits how long the server waits for clients that do not read.
const goodbyeTime = 100 * time.Millisecond

func (s *Server) sayGoodbye(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, goodbyeTime)
	defer cancel()
	for _, c := range s.snapshot() {
		if c.ready.Load() {
			_ = c.out.Send(ctx, c.version.FrameOf(0, &wire.Plain{Is: wire.KindGoodbye}))
		}
	}
}

// ignoreLost returns only the error of ctx: a client that has gone is no error
// in closing.
func ignoreLost(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	return ctx.Err()
}
