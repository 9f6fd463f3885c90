package tcp

import (
	"bufio"
	"crypto/tls"
	"errors"
	"io"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/socket"
	registry "github.com/firndb/firn/server/internal/connections"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/wire"
)

// handshake reads Magic and Hello and answers with Welcome. Together with
// secure, it must finish within Options.HandshakeTimeout.
func (c *conn) handshake(state *tls.ConnectionState) error {
	o := &c.server.o
	c.in = bufio.NewReaderSize(socket.NewReader(c.nc), readBytes)
	hello, err := c.hello()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return firn.Errorf(firn.ErrTimeout, "the handshake timed out after %v", o.HandshakeTimeout)
	}
	if err != nil {
		return err
	}
	c.version = min(hello.VersionMax, wire.ProtocolVersion)
	if c.version < max(hello.VersionMin, wire.ProtocolVersionMin) {
		return firn.Errorf(firn.ErrUnsupported, "this node supports protocol versions %d to %d, but the client supports versions %d to %d",
			wire.ProtocolVersionMin, wire.ProtocolVersion, hello.VersionMin, hello.VersionMax)
	}
	if err := registry.Refusal(c.nc); err != nil && hello.Client != wire.StatusClient {
		return err
	}
	if hello.Client == wire.ClusterCheck { // no attempt to sign in, so it is not logged as one
		return c.explainRefusal(firn.Errorf(firn.ErrUnauthenticated, "the client has only asked for the cluster"), hello.Cluster)
	}
	presented := security.FromConnection(c.nc.LocalAddr(), c.nc.RemoteAddr(), state, hello.Token)
	c.ctx = c.server.backend.WithCaller(c.ctx, presented)
	if c.version == 1 {
		c.ctx = service.WithProtocol1(c.ctx)
	}
	if err := c.server.backend.Authenticate(c.ctx); err != nil {
		return c.explainRefusal(err, hello.Cluster)
	}
	c.limits = hello.Limits.Lower(o.Limits)
	if c.limits.FrameBytes < 1024 {
		return firn.Errorf(firn.ErrInvalid, "the client requested a frame limit of %d bytes; it must be at least 1,024", c.limits.FrameBytes)
	}
	c.meter, c.party = c.server.backend.Meter(c.ctx), fair.Of(c.ctx)
	who := c.server.backend.Identity()
	c.answer(0, &wire.Welcome{
		Version: c.version, Limits: c.limits,
		Node: who.Node, Cluster: who.Cluster, History: who.History,
		Leader: who.Leader, Release: who.Release, Features: c.version.Features(),
		KeepAlive: o.KeepAlive,
	})
	c.nc.SetDeadline(time.Time{})
	c.heard.Store(time.Now().UnixNano())
	c.ready.Store(true)
	o.Logger.Debug("connected", "remote", c.nc.RemoteAddr(), "client", hello.Client)
	return nil
}

// explainRefusal tells a refused client if it may have reached the wrong cluster, without giving
// away the id. Otherwise it would take its token for invalid, and give up. A client that knows
// the id learns the history, because a restored node refuses tokens that are newer than its backup.
func (c *conn) explainRefusal(refusal error, expected firn.ID) error {
	is := c.server.backend.Identity()
	switch own := firn.ID(is.Cluster); {
	case expected.IsZero():
		return refusal
	case own == expected:
		if errors.Is(refusal, firn.ErrUnauthenticated) {
			c.shownHistory = is.History
		}
		return refusal
	case own.IsZero():
		return firn.Errorf(firn.ErrUnavailable, "this node does not know its cluster id yet, and the client expects cluster %v; try again, or use another node", expected)
	}
	return firn.Errorf(firn.ErrOtherHistory, "this node does not belong to cluster %v; check the address", expected)
}

// hello reads the first bytes and the first frame of a client.
func (c *conn) hello() (*wire.Hello, error) {
	magic, err := c.in.Peek(len(wire.Magic))
	for i := range magic {
		if magic[i] != wire.Magic[i] {
			return nil, strangerSaid(magic)
		}
	}
	if err != nil {
		return nil, err
	}
	c.in.Discard(len(magic))
	h, err := wire.ReadHeader(c.in)
	if err != nil {
		return nil, err
	}
	if h.Kind != wire.KindHello || h.Call != 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "the first frame is %v on call %d; it must be Hello on call 0", h.Kind, h.Call)
	}
	limits := c.limits
	limits.FrameBytes = wire.HelloBytesMax
	if err := limits.CheckFrame(h); err != nil {
		return nil, err
	}
	body := make([]byte, h.BodyBytes)
	if _, err := io.ReadFull(c.in, body); err != nil {
		return nil, err
	}
	hello := new(wire.Hello)
	return hello, wire.ParseInto(hello, body)
}
