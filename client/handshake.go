package client

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/socket"
	"github.com/firndb/firn/server/wire"
)

// openInTime is open within Options.DialTimeout.
func (c *Client) openInTime(address, name, token string) (*conn, error) {
	ctx, cancel := context.WithTimeout(c.ctx, c.o.DialTimeout)
	defer cancel()
	conn, err := open(ctx, c, address, name, token)
	if err != nil && c.ctx.Err() == nil && ctx.Err() != nil {
		err = fmt.Errorf("no response within %v: %w", c.o.DialTimeout, err)
	}
	return conn, err
}

// open dials an address and does the handshake.
func open(ctx context.Context, client *Client, address, name, token string) (*conn, error) {
	o := &client.o
	nc, err := o.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	client.node(address).hasAccepted.Store(true)
	if _, plain := nc.(*net.TCPConn); !plain {
		nc = struct{ net.Conn }{nc} // hides the socket, so that a wrapper sees every read and write
	}
	// Reads and writes know only deadlines, not contexts.
	stop := context.AfterFunc(ctx, func() { nc.SetDeadline(time.Unix(1, 0)) })
	c := &conn{
		client: client, address: address, token: token, nc: nc,
		calls: make(map[uint64]receiver), done: make(chan struct{}),
	}
	err = c.handshake(ctx, name)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		nc.Close()
		return nil, err
	}
	go c.read()
	go c.keepAlive()
	return c, nil
}

const readBytes = 64 << 10

// hearing notes when bytes arrive. A node that sends a large frame over a slow link is
// not silent.
type hearing struct {
	*conn
	from io.Reader
}

func (h hearing) Read(p []byte) (int, error) {
	n, err := h.from.Read(p)
	if n > 0 {
		h.heard.Store(time.Now().UnixNano())
	}
	return n, err
}

// refusedHello is the answer of a node that has refused the credentials, but has shown its store.
type refusedHello struct {
	error
	store store
}

func (e *refusedHello) Unwrap() error { return e.error }

func (c *conn) handshake(ctx context.Context, name string) error {
	o := &c.client.o
	if err := c.secure(ctx); err != nil {
		return err
	}
	c.out = wire.NewSender(c.nc)
	c.in = bufio.NewReaderSize(hearing{c, socket.NewReader(c.nc)}, readBytes)
	expected := c.client.likelyCluster()
	hello := wire.AppendFrame([]byte(wire.Magic), 0, &wire.Hello{
		VersionMin: wire.ProtocolVersionMin, VersionMax: wire.ProtocolVersion,
		Token: c.token, Client: name, Cluster: expected,
	})
	asked := time.Now()
	if _, err := c.nc.Write(hello); err != nil {
		return c.hungUp(err)
	}
	h, err := wire.ReadHeader(c.in)
	if limits := wire.DefaultLimits(); err == nil && h.Kind != wire.KindWelcome && h.Kind != wire.KindError {
		err = firn.Errorf(firn.ErrUnsupported, "a %v frame", h.Kind)
	} else if err == nil {
		err = limits.CheckFrame(h)
	}
	var strange *firn.Error
	if errors.As(err, &strange) {
		return firn.Errorf(firn.ErrUnsupported, "it did not respond in Firn's protocol (%v); check the port", err)
	}
	if err != nil {
		return c.hungUp(err)
	}
	body := make([]byte, h.BodyBytes)
	if _, err := io.ReadFull(c.in, body); err != nil {
		return c.hungUp(err)
	}
	m, err := wire.Parse(h.Kind, body)
	if err != nil {
		return err
	}
	switch m := m.(type) {
	case *wire.Error:
		if m.Err.Kind == firn.ErrOtherHistory {
			return &otherCluster{own: expected}
		}
		if !m.History.IsZero() {
			return &refusedHello{m.Err, store{expected, m.History}}
		}
		return m.Err
	case *wire.Welcome:
		if m.Version < wire.ProtocolVersionMin || m.Version > wire.ProtocolVersion {
			return firn.Errorf(firn.ErrUnsupported, "the node chose protocol version %d; this client supports %d to %d", m.Version, wire.ProtocolVersionMin, wire.ProtocolVersion)
		}
		c.welcome, c.reach = *m, o.reach(time.Since(asked))
		c.store.Store(&store{m.Cluster, m.History})
		c.hasVersionMin.Store(checksOwnVersion(m))
		return c.client.checkCluster(m.Cluster)
	}
	return firn.Errorf(firn.ErrUnsupported, "the node responded to the handshake with %v", h.Kind)
}

// reason returns the error of one address in few words.
func reason(err error) string {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return op.Err.Error() // without the address, which the message already has
	}
	return err.Error()
}
