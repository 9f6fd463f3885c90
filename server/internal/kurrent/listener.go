package kurrent

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/firndb/firn/internal/sleep"
)

// gRPC and HTTP/1.1 share the port. The door does the TLS handshake, looks at a
// connection's first bytes, and hands it to one of the two servers.
const http2Start = "PRI "

func (d *Door) accept(toGRPC, toHTTP *queue) {
	var open atomic.Int64
	for d.stopping.Err() == nil {
		raw, err := d.listener.Accept()
		if err != nil { // out of file descriptors, or stopping
			sleep.For(d.stopping, 100*time.Millisecond)
			continue
		}
		c := &conn{Conn: raw, release: sync.OnceFunc(func() { open.Add(-1) })}
		if open.Add(1) > int64(d.o.MaxConnections) {
			c.Close()
			continue
		}
		d.running.Go(func() {
			switch err := d.handshake(c); {
			case err != nil:
				d.o.Logger.Debug("a connection to the KurrentDB port failed", "from", raw.RemoteAddr(), "error", err)
				c.Close()
			case string(c.unread) == http2Start:
				toGRPC.put(c)
			default:
				toHTTP.put(c)
			}
		})
	}
}

// handshake sets up TLS and reads the first bytes.
func (d *Door) handshake(c *conn) error {
	raw := c.Conn
	ctx, cancel := context.WithTimeout(d.stopping, handshakeTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	if d.o.TLS != nil {
		secure := tls.Server(raw, &tls.Config{GetConfigForClient: d.tlsFor})
		if err := secure.Handshake(); err != nil {
			return err
		}
		c.Conn, c.tls = secure, new(secure.ConnectionState())
	}
	c.unread = make([]byte, len(http2Start))
	_, err := io.ReadFull(c.Conn, c.unread)
	return err
}

// tlsFor prefers HTTP/1.1: gRPC clients offer only h2, while curl and health probes
// offer both. Unlike the other ports it accepts TLS 1.2, because the .NET client uses
// the system's TLS, which lacks 1.3 on macOS and older Windows.
func (d *Door) tlsFor(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	config, err := d.o.TLS.GetConfigForClient(hello)
	if err == nil {
		config = config.Clone()
		config.NextProtos = []string{"http/1.1", "h2"}
		config.MinVersion, config.CipherSuites = tls.VersionTLS12, tls12Ciphers
	}
	return config, err
}

// tls12Ciphers have forward secrecy and authenticated encryption, as HTTP/2 requires.
var tls12Ciphers = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
	tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
}

// conn is a connection after the handshake.
type conn struct {
	net.Conn
	tls     *tls.ConnectionState // nil: no TLS
	unread  []byte
	release func()
}

func (c *conn) Read(b []byte) (int, error) {
	if len(c.unread) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

func (c *conn) Close() error {
	c.release()
	return c.Conn.Close()
}

// NetConn returns the connection underneath.
func (c *conn) NetConn() net.Conn { return c.Conn }

// AuthType makes a conn a credentials.AuthInfo, by which calls find their connection.
func (*conn) AuthType() string { return DoorName }

// handshaken tells a gRPC server that its connections need no further handshake.
type handshaken struct {
	credentials.TransportCredentials // the other methods are for clients
}

func (handshaken) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return c, c.(*conn), nil
}

// queue is a listener that yields the connections put into it.
type queue struct {
	address net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func newQueue(address net.Addr) *queue {
	return &queue{address: address, conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (q *queue) put(c net.Conn) {
	select {
	case q.conns <- c:
	case <-q.closed:
		c.Close()
	}
}

func (q *queue) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

func (q *queue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

func (q *queue) Addr() net.Addr { return q.address }
