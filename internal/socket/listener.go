package socket

import (
	"io"
	"net"
	"sync"
)

// shortBytes limits a read or write that the runtime is not told of, because it cannot be preempted.
const shortBytes = 64 << 10

// NewListener returns a listener whose connections use [NewReader] and [NewWriter], for libraries
// that take a [net.Conn].
func NewListener(l net.Listener) net.Listener { return listener{l} }

type listener struct{ net.Listener }

func (l listener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if tcp, ok := nc.(halfCloser); ok && err == nil {
		return &conn{halfCloser: tcp, in: NewReader(nc), out: NewWriter(nc)}, nil
	}
	return nc, err
}

// halfCloser keeps the method with which a server can refuse a request without resetting the connection.
type halfCloser interface {
	net.Conn
	CloseWrite() error
}

type conn struct {
	halfCloser

	reading sync.Mutex
	in      io.Reader

	writing sync.Mutex
	out     *Writer
}

// NetConn returns the wrapped connection, as that of TLS does.
func (c *conn) NetConn() net.Conn { return c.halfCloser }

func (c *conn) Read(b []byte) (int, error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	return c.in.Read(b)
}

func (c *conn) Write(b []byte) (int, error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if len(b) == 0 || len(b) > shortBytes {
		return c.halfCloser.Write(b)
	}
	n := c.out.TryWrite(b)
	if n == len(b) {
		return n, nil
	}
	rest, err := c.halfCloser.Write(b[n:])
	return n + rest, err
}
