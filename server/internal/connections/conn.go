package connections

import (
	"context"
	"crypto/x509"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// betweenNodes is the door of connections that no caller makes.
const betweenNodes = ""

// conn is a connection that is in a registry until it is closed.
type conn struct {
	net.Conn
	registry *Registry
	ends     ends
	door     string
	since    time.Time
	refusal  error  // see Refusal
	release  func() // from the limit, whose mu guards it; nil: it does not count

	user  atomic.Pointer[signedIn]            // nil: nobody yet
	users sync.Map                            // has each signedIn so far as a key; cleared at usersMax
	added atomic.Uint64                       // how many keys were added to users
	chain atomic.Pointer[[]*x509.Certificate] // nil: none
}

type signedIn struct{ name, proof string }

func (c *conn) Close() error {
	r := c.registry
	r.mu.Lock()
	if r.open[c.ends] == c {
		delete(r.open, c.ends)
	}
	r.mu.Unlock()
	defer r.limit.giveBack(c)
	return c.Conn.Close()
}

// tcpConn keeps the methods of a TCP connection, among them the unexported one by which
// net.Buffers are written in one system call.
type tcpConn struct {
	*net.TCPConn
	tracked *conn
}

func (c tcpConn) Close() error { return c.tracked.Close() }

func (r *Registry) track(door string, nc net.Conn) net.Conn {
	c := &conn{Conn: nc, registry: r, ends: ends{nc.LocalAddr().String(), nc.RemoteAddr().String()}, door: door, since: time.Now()}
	if door != betweenNodes {
		r.limit.take(c)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		r.open = map[ends]*conn{}
	}
	r.open[c.ends] = c
	if tcp, ok := nc.(*net.TCPConn); ok {
		return tcpConn{tcp, c}
	}
	return c
}

// Listener returns a listener whose connections are in the registry.
func (r *Registry) Listener(door string, l net.Listener) net.Listener { return listener{l, r, door} }

type listener struct {
	net.Listener
	registry *Registry
	door     string
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.registry.track(l.door, c), nil
}

// Network is how nodes reach each other.
type Network interface {
	Listen(addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// Peers returns a network whose connections are in the registry, but not in its list.
func (r *Registry) Peers(n Network) Network { return peers{n, r} }

type peers struct {
	network  Network
	registry *Registry
}

func (p peers) Listen(addr string) (net.Listener, error) {
	l, err := p.network.Listen(addr)
	if err != nil {
		return nil, err
	}
	return p.registry.Listener(betweenNodes, l), nil
}

func (p peers) Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := p.network.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	return p.registry.track(betweenNodes, c), nil
}
