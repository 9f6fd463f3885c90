package peer

import (
	"context"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// Streams is the raft.StreamLayer of one replica on a port.
type Streams struct {
	port     *Port
	entries  EntriesHandler
	incoming chan net.Conn
	ctx      context.Context // ends when the stream layer is closed
	cancel   context.CancelFunc

	// Guarded by mu.
	mu   sync.Mutex
	open map[net.Conn]struct{}
	idle map[raft.ServerAddress]*entriesConn
}

var _ raft.StreamLayer = (*Streams)(nil)

// Raft returns a new stream layer, which gets Raft's connections from now on. entries gets what
// [Streams.SendEntries] sends. It closes the previous stream layer.
func (p *Port) Raft(entries EntriesHandler) *Streams {
	s := &Streams{port: p, entries: entries, incoming: make(chan net.Conn), open: map[net.Conn]struct{}{}, idle: map[raft.ServerAddress]*entriesConn{}}
	s.ctx, s.cancel = context.WithCancel(p.ctx)
	p.mu.Lock()
	before := p.streams
	p.streams = s
	p.mu.Unlock()
	if before != nil {
		_ = before.Close()
	}
	return s
}

// Accept returns the next connection from another node's Raft.
func (s *Streams) Accept() (net.Conn, error) {
	select {
	case conn := <-s.incoming:
		return conn, nil
	case <-s.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Addr returns the address by which Raft knows this node.
func (s *Streams) Addr() net.Addr { return address(s.port.Addr()) }

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// At returns an address for Dial that says which node should answer there.
func At(node, addr string) string { return node + "@" + addr }

// Dial connects to another node's Raft. to is a plain address, or comes from At.
func (s *Streams) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	out, err := s.dial(to, timeout, purposeRaft)
	if err != nil {
		return nil, err
	}
	return out, nil
}

func (s *Streams) dial(to raft.ServerAddress, timeout time.Duration, what purpose) (*outgoing, error) {
	ctx := s.ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	node, addr, known := strings.Cut(string(to), "@")
	if !known {
		node, addr = "", string(to)
	}
	conn, _, err := s.port.dial(ctx, node, addr, what)
	if err != nil {
		return nil, err
	}
	out := &outgoing{Conn: conn, stallMax: s.port.opts.StallMax}
	out.closed = func() { s.untrack(out) }
	if !s.track(out) {
		_ = conn.Close()
		return nil, firn.Errorf(firn.ErrUnavailable, "the replica of node %s is being closed", s.port.opts.Node)
	}
	return out, nil
}

// hand passes an accepted connection to Raft, or serves one for entries. It returns
// false if the stream layer does not take it.
func (s *Streams) hand(raw, conn net.Conn, what purpose) bool {
	in := &incoming{Conn: conn, stallMax: s.port.opts.StallMax, resting: true}
	in.closed = func() {
		s.untrack(in)
		s.port.dismiss(raw)
	}
	if !s.track(in) {
		return false
	}
	if what == purposeEntries {
		s.answerEntries(in)
		return true
	}
	select {
	case s.incoming <- in:
	case <-s.ctx.Done():
		_ = in.Close()
	}
	return true
}

// track registers a connection, so that Close closes it. It returns false if
// the stream layer is already closed.
func (s *Streams) track(conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return false
	}
	s.open[conn] = struct{}{}
	return true
}

func (s *Streams) untrack(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, conn)
}

// Close ends Accept and closes all of Raft's connections, dialled and accepted,
// because Raft's transport leaves them open. The port stays open.
func (s *Streams) Close() error {
	s.mu.Lock()
	s.cancel()
	conns := slices.Collect(maps.Keys(s.open))
	s.mu.Unlock()
	for _, conn := range conns {
		_ = conn.Close()
	}
	s.port.mu.Lock()
	defer s.port.mu.Unlock()
	if s.port.streams == s {
		s.port.streams = nil
	}
	return nil
}
