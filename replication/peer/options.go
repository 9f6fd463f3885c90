package peer

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"time"

	"github.com/firndb/firn"
)

// Identity identifies the store of which a node holds a replica. A zero id
// means "none yet".
type Identity struct {
	Cluster firn.ID
	History firn.ID
}

// Options configure a port. Addr, Node and Identity must be set.
type Options struct {
	// Addr is the address to listen on. With port 0, the system chooses a free
	// port.
	Addr string

	// Advertise is the address at which other nodes reach this one, and by which
	// Raft knows it. Default: the address of the listener.
	Advertise string

	// Node is this node's id, 1 to 64 bytes.
	Node string

	// Identity is called at every handshake. So a node that gets its cluster or a
	// new history does not have to reopen the port. It must return at once.
	Identity func() Identity

	// Network is used to listen and dial. Default: [TCP].
	Network Network

	// Security protects every connection with TLS and identifies the other node.
	// Default: no TLS, and every node that reaches the port is trusted.
	Security Security

	// Member reports whether the node with an id may connect. With Security, the
	// id comes from the certificate. Without Security, Member is only called for
	// nodes that send no history. It must return at once. Default: every node may
	// connect.
	Member func(node string) bool

	// HandshakeMax is the time limit for TLS and the handshake together. Default:
	// 5 s.
	HandshakeMax time.Duration

	// StallMax is the longest time in which the receiver of a request must get its
	// next 64 KiB. Default: 10 s.
	StallMax time.Duration

	// ConnectionsMax limits the number of accepted connections that are open.
	// Default: 1024.
	ConnectionsMax int

	// Logger logs refused connections. Default: none.
	Logger *slog.Logger
}

// Security is mutual TLS between nodes. Its methods must be safe for concurrent
// use.
type Security interface {
	// Accept and Dial return the configuration for the next handshake on the
	// accepting and on the dialling side. The handshake must fail unless the other
	// side has the certificate of a node of the same cluster.
	Accept() *tls.Config
	Dial(conn net.Conn) *tls.Config

	// Node returns the id of the node on the other side of a connection, after the
	// handshake.
	Node(tls.ConnectionState) (string, error)
}

// Handler answers a call. It may run twice for one call (see the package
// comment). ctx ends when the connection or the port is closed.
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

const (
	handshakeMaxDefault   = 5 * time.Second
	stallMaxDefault       = 10 * time.Second
	connectionsMaxDefault = 1024

	nodeBytesMax = 64
)

func (o *Options) setDefaults() error {
	switch {
	case o.Addr == "":
		return firn.Errorf(firn.ErrInvalid, "the peer port has no address to listen on")
	case o.Node == "" || len(o.Node) > nodeBytesMax:
		return firn.Errorf(firn.ErrInvalid, "node id %.80q is %d bytes; it must be 1 to %d", o.Node, len(o.Node), nodeBytesMax)
	case o.Identity == nil:
		return firn.Errorf(firn.ErrInvalid, "the peer port has no Identity to show")
	}
	if o.Member == nil {
		o.Member = func(string) bool { return true }
	}
	if o.Network == nil {
		o.Network = TCP{}
	}
	if o.HandshakeMax == 0 {
		o.HandshakeMax = handshakeMaxDefault
	}
	if o.StallMax == 0 {
		o.StallMax = stallMaxDefault
	}
	if o.ConnectionsMax == 0 {
		o.ConnectionsMax = connectionsMaxDefault
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}
